#include "daemon/cli/single_scan.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

#include "daemon/cli/options.h"
#include "daemon/cli/progress_bar.h"
#include "daemon/cli/run_blocking.h"
#include "monitor/access_text.h"

namespace tidemark::daemon {
namespace {

Result<void> restore_history(ScanSources& sources, monitor::ClusterMonitor& monitor) {
  Result<std::optional<history::StateSnapshot>> state = sources.read_history(monitor.inventory().options().filter);
  if (!state) return state.error();
  if (!*state) return {};
  monitor.restore_history(std::move((*state)->history));
  monitor.set_resolved_owners(std::move((*state)->owners));
  return {};
}

// Returns the error message of the first failed request that was needed to discover topics.
std::optional<std::string> discovery_error(const monitor::PollResult& result) {
  using pulsar::Endpoint;
  for (const auto& [key, text] : result.problems) {
    for (const auto list : {Endpoint::kTenants, Endpoint::kNamespaces, Endpoint::kTopics, Endpoint::kBrokerStats}) {
      if (!key.endpoint || key.endpoint == list) return text;
    }
  }
  return std::nullopt;
}

// Returns an error for the first tenant, namespace or topic of the filter that the scan has not found.
std::optional<Error> unknown_place_error(const inventory::Filter& filter, const monitor::PollResult& result,
                                         bool has_topics) {
  const auto unknown = [](const std::string& kind, const std::string& name) {
    return Error{Errc::kConfig, kind + " '" + name + "' was not found in this cluster"};
  };
  const results::Evaluation& evaluation = *result.evaluation;
  for (const std::string& topic : filter.only_topics) {
    const bool is_found =
        !evaluation.partitions_of(topic).empty() || evaluation.find_topic(model::to_scalable_topic_name(topic));
    if (!has_topics || !is_found) return unknown("topic", topic);
  }
  const auto has_namespace_in = [&namespaces = result.snapshot->namespaces](const std::string& parent) {
    const auto next = namespaces.lower_bound(parent + "/");
    return next != namespaces.end() && next->first.starts_with(parent + "/");
  };
  for (const std::string& ns : filter.only_namespaces) {
    if (!result.snapshot->namespaces.contains(ns) && !has_namespace_in(ns)) return unknown("namespace", ns);
  }
  for (const std::string& tenant : filter.only_tenants) {
    if (!has_namespace_in(tenant)) return unknown("tenant", tenant);
  }
  return std::nullopt;
}

// Returns an error if the scan found no topics because listing them failed, or if the filter names something that does
// not exist. A cluster that is really empty is not an error.
std::optional<Error> empty_scan_error(const inventory::Filter& filter, const monitor::PollResult& result) {
  const auto& snapshot = *result.snapshot;
  // A topic that is known only from the state file does not count as existing.
  const auto& topics = result.evaluation->totals().topics;
  const bool has_topics = topics.listed > 0 || topics.loaded > 0;
  if (const auto error = discovery_error(result))
    return has_topics ? std::nullopt : std::optional(Error{Errc::kNetwork, "cannot list topics: " + *error});
  // The cluster is not empty if it has topics of a kind that Tidemark lists but cannot analyze.
  if (result.evaluation->coverage.listed > topics.topics) return std::nullopt;
  if (!has_topics && snapshot.namespaces.empty() && !snapshot.selection_note.empty())
    return Error{Errc::kConfig, "no namespace is selected. " + snapshot.selection_note};
  return unknown_place_error(filter, result, has_topics);
}

boost::asio::awaitable<monitor::PollResult> restore_inventory_and_poll(monitor::ClusterMonitor* monitor) {
  co_await monitor->restore_inventory_from_history();
  auto result = co_await monitor->poll(SystemClock{}.now());
  co_return result;
}

}  // namespace

std::string unreachable_cluster_reason(const monitor::PollResult& result) {
  // Prefer an error from listing namespaces, which reveals a wrong tenant name. A tenant admin is always denied the
  // broker stats, so that error would not help.
  for (const auto& [key, text] : result.problems) {
    if (key.endpoint == pulsar::Endpoint::kNamespaces) return text;
  }
  for (const auto& broker : result.snapshot->brokers) {
    if (!broker.problem.empty()) return broker.problem;
  }
  return "no broker responded";
}

std::optional<std::string> partial_coverage_note(const ScanSources& sources, const results::Evaluation& evaluation) {
  const auto is_current = [&](const Source& source) { return source.is_current(evaluation.at_ms); };
  if (std::ranges::none_of(sources.sources().found, is_current)) return std::nullopt;
  const auto namespaces = std::views::keys(evaluation.namespaces());
  return sources.coverage_note({namespaces.begin(), namespaces.end()});
}

void drop_bookie_problems(monitor::PollResult& result) {
  std::erase_if(result.problems, [&](const auto& problem) {
    const auto& key = problem.first;
    const auto is_host = [&](const auto& server) { return server.name == key.server; };
    return key == monitor::kUnmonitoredBookiesProblem || key.endpoint == pulsar::Endpoint::kBookies ||
           (std::ranges::any_of(result.snapshot->bookies, is_host) &&
            std::ranges::none_of(result.snapshot->brokers, is_host));
  });
}

Result<monitor::PollResult> scan_once(ScanSources& sources, const inventory::Filter& filter, const ScanOptions& scan) {
  const ClusterSettings& given = sources.settings();
  const config::Settings& settings = given.all;
  boost::asio::io_context io(1);
  boost::asio::thread_pool pool(1);
  exporter::SelfMetrics metrics(TIDEMARK_VERSION);
  ProgressLabels labels;
  if (!settings.restore.prometheus_url.empty()) labels.after = "Reading history from Prometheus";
  ProgressBar progress(io, std::move(labels));
  monitor::MonitorOptions options;
  options.single_scan = true;
  options.filter = filter;
  options.invocation = scan.invocation;
  options.omits_state_details = scan.omits_state_details;
  options.observer = &progress;
  auto monitor = monitor::ClusterMonitor::create(io.get_executor(), pool, settings, given.cluster, metrics, options);
  if (!monitor) return monitor.error();
  auto* running = monitor->get();
  if (const Result<void> restored = restore_history(sources, *running); !restored) return restored.error();
  progress.show();
  bool interrupted = false;
  auto result = run_blocking(io, restore_inventory_and_poll(running), [running, &interrupted] {
    interrupted = true;
    running->stop();
  });
  progress.hide();
  result.interrupted = interrupted;
  if (interrupted && scan.on_interrupt == OnInterrupt::kReturnPartial && result.any_broker_responded() &&
      result.evaluation->coverage.listed > 0)
    return result;
  if (interrupted) return Error{Errc::kCancelled, "scan interrupted; no results"};
  const auto& cluster_state = running->inventory().state();
  const auto with_cause = [&outage = result.evaluation->outage](const Error& error) {
    return outage ? Error{error.code(), error.text() + ". " + outage->cause} : error;
  };
  if (!result.any_broker_responded()) return with_cause({Errc::kNetwork, unreachable_cluster_reason(result)});
  for (const auto& notice : monitor::access_notices(cluster_state)) print_note(notice);
  if (auto error = empty_scan_error(cluster_state.options.filter, result)) {
    const bool was_deleted = error->code() == Errc::kConfig && !result.evaluation->removed.empty();
    if (!was_deleted || !scan.accepts_deleted_topic) return with_cause(*error);
  }
  return result;
}

}  // namespace tidemark::daemon
