// `tidemark check` tests connectivity and permissions, and explains the impact of each failure.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <iostream>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/lookup.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "daemon/cli/options.h"
#include "daemon/cli/run_blocking.h"
#include "daemon/commands/check_report.h"
#include "daemon/commands/commands.h"
#include "daemon/commands/unmatched_selectors.h"
#include "daemon/server/web_config_watcher.h"
#include "monitor/access_text.h"
#include "monitor/cluster_monitor.h"
#include "monitor/from_settings.h"

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;
using pulsar::Endpoint;

struct EndpointInfo {
  Endpoint endpoint;
  const char* title;
  const char* impact;  // What stops working if the endpoint is unavailable.
};

// The admin API endpoints to report on, in output order.
constexpr std::array<EndpointInfo, 17> kEndpoints{{
    {Endpoint::kVersion, "broker version", "the newest Pulsar version is assumed"},
    {Endpoint::kRuntimeConfiguration, "broker configuration",
     "the default retention, TTL and subscription expiration are unknown"},
    {Endpoint::kClusters, "cluster list", "the cluster's name is taken from the URL"},
    {Endpoint::kBrokers, "broker list", "only the broker in the URL is monitored"},
    {Endpoint::kBrokerStats, "broker stats", "consumers are unknown, so the state of every subscription is unknown"},
    {Endpoint::kTenants, "tenant list", "unloaded topics are not found"},
    {Endpoint::kNamespaces, "namespace list", "unloaded topics are not found"},
    {Endpoint::kPolicies, "namespace policies", "retention is unknown, so reclaimable bytes are not reported"},
    {Endpoint::kTopics, "topic list", "unloaded topics are not found"},
    {Endpoint::kPartitionedTopics, "list of partitioned topics", "stale_topic_metadata cannot compare the topic lists"},
    {Endpoint::kScalableTopics, "list of scalable topics", "unloaded scalable topics are not found"},
    {Endpoint::kSegmentLayout, "scalable topic layout", "no subscription of a scalable topic can be removed"},
    {Endpoint::kSegmentStats, "segment stats", "the subscriptions of scalable topics are unknown"},
    {Endpoint::kPartitions, "partitioned topic metadata",
     "missing partitions with the highest indexes are not detected"},
    {Endpoint::kInternalInfo, "topic internal info",
     "cursor creation times and the cursors of unloaded topics are unknown"},
    {Endpoint::kInternalStats, "topic internal stats",
     "cursor positions are unknown, so abandoned subscriptions and pinned bytes are not reported"},
    {Endpoint::kStats, "topic stats",
     "last-activity times are unknown, so a single scan cannot find abandoned subscriptions"},
}};

// Records the HTTP statuses and errors of each admin API endpoint during the poll that `tidemark check` runs.
class EndpointObserver final : public collect::Observer {
 public:
  struct Responses {
    // 200 if any request to this endpoint succeeded, otherwise the HTTP status of its first response.
    std::optional<int> status;
    int denials = 0;  // Number of 401 and 403 responses. Permissions can differ per namespace.
    int denial_status = 0;
    std::string error;          // why a response could not be decoded
    std::string network_error;  // why an attempt got no response, escaped; a retry may have succeeded
    // The first error that no retry resolved, escaped, by server.
    std::map<std::string, std::string> final_errors;

    bool succeeded() const { return status == 200 && error.empty(); }
  };

  void on_response(Endpoint endpoint, int status, Duration) override {
    auto& responses = responses_[endpoint];
    if (!responses.status || status == 200) responses.status = status;
    if (status != 401 && status != 403) return;
    ++responses.denials;
    responses.denial_status = status;
  }
  void on_failure(Endpoint endpoint, const Error& error, Duration) override {
    responses_[endpoint].network_error = formats::escape_for_log(error.text());
  }
  void on_final_error(Endpoint endpoint, const std::string& server, const Error& error) override {
    responses_[endpoint].final_errors.try_emplace(server, formats::escape_for_log(error.text()));
  }
  void on_decode_error(Endpoint endpoint, const Error& error, std::int64_t) override {
    responses_[endpoint].error = error.text();
  }

  const Responses* find(Endpoint endpoint) const { return find_value(responses_, endpoint); }
  // Unlike find(), returns empty Responses for an endpoint that was not requested.
  Responses responses_or_empty(Endpoint endpoint) const { return value_or_default(responses_, endpoint); }
  bool any_responded() const {
    return std::ranges::any_of(
        kEndpoints, [this](const auto& info) { return responses_or_empty(info.endpoint).status.has_value(); });
  }
  bool any_succeeded() const {
    return std::ranges::any_of(kEndpoints,
                               [this](const auto& info) { return responses_or_empty(info.endpoint).succeeded(); });
  }

 private:
  std::map<Endpoint, Responses> responses_;
};

// Returns why an endpoint failed the check. `problem` is the poll's error message for that endpoint, or empty.
std::string describe_failure(const EndpointObserver::Responses& responses, const std::string& problem) {
  if (!responses.error.empty()) return responses.error;
  if (!responses.status) return problem.empty() ? responses.network_error : problem;
  if (responses.denials > 0 && responses.status == 200) {
    return fmt::format("{}: access to some resources was denied ({})", responses.denial_status,
                       counted(responses.denials, "request"));
  }
  if (*responses.status == 401) return "401: the token is missing, invalid or not authorized";
  if (*responses.status == 403) return "403: the role lacks permission for this endpoint";
  return problem.empty() ? std::to_string(*responses.status) : problem;
}

// Returns the error of the first request to `endpoint` that failed despite retries, or an empty string.
std::string first_error_of_endpoint(Endpoint endpoint, const EndpointObserver& observer,
                                    const collect::Problems& problems) {
  const auto responses = observer.responses_or_empty(endpoint);
  for (const auto& [server, text] : responses.final_errors) {
    // `problems` omits the errors that are expected in the access mode, and lists network errors without an endpoint.
    if (problems.contains({server, endpoint}) || problems.contains({server, std::nullopt})) return text;
  }
  return {};
}

using ItemKind = CheckItem::Kind;
using ItemStatus = CheckItem::Status;

CheckItem check_endpoint(const EndpointInfo& info, const EndpointObserver& observer,
                         const collect::Problems& problems) {
  const auto* responses = observer.find(info.endpoint);
  if (responses == nullptr)
    return {ItemKind::kEndpoint, ItemStatus::kSkipped, info.title,
            "not tested; the check sent no request to this endpoint"};
  const auto problem = first_error_of_endpoint(info.endpoint, observer, problems);
  if (responses->succeeded() && responses->denials == 0 && problem.empty())
    return {ItemKind::kEndpoint, ItemStatus::kOk, info.title};
  const char* extent = responses->status == 200 ? " (only for the resources whose request failed)" : "";
  return {ItemKind::kEndpoint, ItemStatus::kFailed, info.title, describe_failure(*responses, problem),
          std::string(info.impact) + extent};
}

std::string first_denial(const monitor::PollResult& result, const EndpointObserver& observer) {
  for (const auto& info : kEndpoints) {
    std::string problem = first_error_of_endpoint(info.endpoint, observer, result.problems);
    if (observer.responses_or_empty(info.endpoint).denials > 0 && !problem.empty()) return problem;
  }
  return {};
}

void check_prometheus(const monitor::ClusterMonitor& monitor, const monitor::PollResult& result,
                      std::vector<CheckItem>& items) {
  if (const auto problem = result.problems.find(monitor::kPrometheusHistoryProblem); problem != result.problems.end()) {
    items.push_back({ItemKind::kPrometheus, ItemStatus::kFailed, "Prometheus history", problem->second,
                     "inactivity and trends are not read from Prometheus"});
  } else if (const auto cursors = monitor.cursor_count_in_prometheus()) {
    items.push_back(
        {ItemKind::kPrometheus, ItemStatus::kOk, "Tidemark's own metrics in Prometheus", counted(*cursors, "cursor")});
    if (const auto labels = monitor.broker_metric_labels(); labels.empty()) {
      items.push_back(
          {ItemKind::kPrometheus, ItemStatus::kSkipped, "", "Prometheus has no broker metrics for this cluster"});
    } else {
      items.push_back(
          {ItemKind::kPrometheus, ItemStatus::kOk, "broker metrics in Prometheus", fmt::format("{{{}}}", labels)});
    }
  }
}

void check_bookies(const config::Cluster& cluster, const monitor::PollResult& result, std::vector<CheckItem>& items) {
  if (result.snapshot->is_standalone)
    items.push_back({ItemKind::kBookie, ItemStatus::kSkipped, "", "bookies: Pulsar standalone reports no disk usage"});
  for (const auto& bookie : result.snapshot->bookies) {
    if (bookie.reachable) {
      items.push_back({ItemKind::kBookie, ItemStatus::kOk, bookie.name, "metrics readable"});
    } else if (bookie.down || !cluster.bookies.urls.empty()) {
      items.push_back({ItemKind::kBookie, ItemStatus::kFailed, bookie.name, bookie.problem});
    } else {
      items.push_back({ItemKind::kBookie, ItemStatus::kSkipped, bookie.name,
                       bookie.problem + "; set bookies.urls or bookies.metrics_port if its HTTP port is elsewhere"});
    }
  }
  const auto problem = result.problems.find(monitor::kUnmonitoredBookiesProblem);
  if (problem == result.problems.end()) return;
  const bool is_misconfigured = result.snapshot->omitted_bookies > 0;
  items.push_back(
      {ItemKind::kBookie, is_misconfigured ? ItemStatus::kFailed : ItemStatus::kSkipped, "", problem->second});
}

// Adds a failure if the cluster has an outage, or too few writable bookies to create ledgers.
void check_for_outage(const monitor::PollResult& result, std::vector<CheckItem>& items) {
  const auto& evaluation = *result.evaluation;
  const auto shortage =
      std::ranges::find(evaluation.findings, model::RuleId::kWritableBookiesLow, &model::Finding::rule);
  const bool is_critical = shortage != evaluation.findings.end() && shortage->severity == model::Severity::kCritical;
  if (!is_critical && !evaluation.outage) return;
  items.push_back(
      {ItemKind::kOutage, ItemStatus::kFailed, "", is_critical ? shortage->summary : evaluation.outage->cause});
}

// The monitor and event loop used to check one cluster.
struct ClusterCheck {
  asio::io_context io{1};
  asio::thread_pool pool{1};
  exporter::SelfMetrics metrics{TIDEMARK_VERSION};
  EndpointObserver observer;
  std::unique_ptr<monitor::ClusterMonitor> monitor;
};

// Creates the monitor that checks one cluster. Fails if a configured token file or TLS file cannot be used.
Result<std::unique_ptr<ClusterCheck>> create_cluster_check(const config::Settings& settings,
                                                           const config::Cluster& cluster) {
  auto check = std::make_unique<ClusterCheck>();
  monitor::MonitorOptions options;
  options.observer = &check->observer;
  options.is_awaited = true;
  // poll.interval also limits how long a poll runs. Limit the poll to 10 seconds, so that `check` finishes quickly.
  auto short_poll = settings;
  short_poll.poll.interval = std::min(settings.poll.interval, Duration{10000});
  // Retries get the rest of the interval, so that `check` does not fail on an error that the daemon would recover from.
  options.retry_time = settings.poll.interval - short_poll.poll.interval;
  auto monitor = monitor::ClusterMonitor::create(check->io.get_executor(), check->pool, short_poll, cluster,
                                                 check->metrics, options);
  if (!monitor) return monitor.error();
  check->monitor = std::move(*monitor);
  return check;
}

// Returns kCancelled if the user interrupts the poll.
Result<ClusterCheckReport> check_cluster(const config::Settings& settings, const config::Cluster& cluster,
                                         ClusterCheck& check) {
  auto* running = check.monitor.get();
  bool interrupted = false;
  const auto result = run_blocking(check.io, running->poll(SystemClock{}.now()), [&] {
    interrupted = true;
    running->stop();
  });
  if (interrupted) return Error{Errc::kCancelled, "check interrupted"};
  ClusterCheckReport report;
  report.url = cluster.url;
  report.version = result.snapshot->version;
  const auto& state = running->inventory().state();
  if (result.any_broker_responded()) {
    report.access_mode = inventory::name_of(state.access.mode());
    report.access_description = monitor::describe_access(state);
    for (const auto& limit : monitor::list_unavailable_data(state)) report.cannot_see.emplace_back(limit);
    for (const auto& gap : result.snapshot->missing_data_notes) report.notes.emplace_back(gap);
    if (const auto& note = result.snapshot->selection_note; !note.empty()) report.notes.push_back(note);
    if (const auto warning = monitor::version_warning(result.snapshot->version)) report.notes.push_back(*warning);
  }
  if (!report.version.empty()) report.cluster = result.snapshot->cluster;
  // List the endpoints only if a request succeeded. Otherwise all failures share one cause, such as a wrong CA, which
  // is printed with the broker below.
  const bool lists_endpoints = check.observer.any_succeeded();
  for (const auto& info : kEndpoints) {
    // Do not report missing endpoints for scalable topics. They exist only from Pulsar 5 on, and can be disabled.
    const auto* responses = check.observer.find(info.endpoint);
    const bool optional =
        equals_any(info.endpoint, {Endpoint::kScalableTopics, Endpoint::kSegmentLayout, Endpoint::kSegmentStats});
    if (optional && (responses == nullptr || responses->status == 404)) continue;
    if (lists_endpoints && !state.access.is_failure_expected(info.endpoint))
      report.items.push_back(check_endpoint(info, check.observer, result.problems));
  }
  for (const auto& broker : result.snapshot->brokers) {
    if (state.access.is_per_topic() && broker.reachable && !broker.partial) continue;
    report.items.push_back({ItemKind::kBroker, broker.partial ? ItemStatus::kFailed : ItemStatus::kOk, broker.name,
                            broker.problem.empty() ? counted(broker.topics, "topic") + " loaded" : broker.problem});
  }
  check_bookies(cluster, result, report.items);
  check_for_outage(result, report.items);
  check_prometheus(*running, result, report.items);
  if (lists_endpoints) {
    report.first_denial = first_denial(result, check.observer);
    report.warnings = unmatched_selector_warnings(settings, cluster.name, *result.snapshot, *result.evaluation);
    std::ranges::move(model::keep_warnings(*result.snapshot), std::back_inserter(report.warnings));
  }
  const bool has_failure = std::ranges::count(report.items, ItemStatus::kFailed, &CheckItem::status) > 0;
  report.exit_status = has_failure || !lists_endpoints ? kFindings : kClean;
  if (!check.observer.any_responded()) report.exit_status = kUnreachable;
  return report;
}

// Validates the configuration without a request, and without opening the files that it names.
int check_offline(ConfigArguments arguments, bool is_json) {
  arguments.is_for_other_host = true;
  const Result<config::Settings> settings = load_settings(arguments);
  if (!settings) return fail(settings.error());
  const auto patterns = detector::Patterns::compile(monitor::thresholds_from_settings(*settings));
  if (!patterns) return fail(patterns.error());
  std::cout << (is_json ? check_reports_json({})
                        : "configuration ok; the cluster and the files that the configuration names were not checked")
            << "\n";
  return kClean;
}

}  // namespace

int run(const CheckArguments& arguments) {
  const bool is_json = arguments.format == "json";
  if (arguments.offline) return check_offline(with_default_config(arguments.common), is_json);
  auto settings = load_settings(with_default_config(arguments.common));
  if (!settings) return fail(settings.error());
  if (const auto& path = settings->web.config_file; !path.empty()) {
    if (const auto loaded = WebConfigWatcher(path).load(); !loaded) return fail(loaded.error());
  }
  std::vector<std::unique_ptr<ClusterCheck>> checks;
  for (const auto& cluster : settings->clusters) {
    auto check = create_cluster_check(*settings, cluster);
    if (!check) return fail(check.error());
    checks.push_back(std::move(*check));
  }
  if (!is_json) std::cout << "configuration ok\n";
  std::vector<ClusterCheckReport> reports;
  int worst = kClean;
  for (std::size_t i = 0; i < checks.size(); ++i) {
    Result<ClusterCheckReport> report = check_cluster(*settings, settings->clusters[i], *checks[i]);
    if (!report) return fail(report.error());
    if (!is_json) std::cout << check_report_text(*report) << std::flush;
    worst = std::max(worst, report->exit_status);
    reports.push_back(std::move(*report));
  }
  if (is_json) std::cout << check_reports_json(reports) << "\n";
  return worst;
}

}  // namespace tidemark::daemon
