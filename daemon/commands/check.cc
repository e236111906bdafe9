// `tidemark check` tests connectivity and permissions, and explains the impact of each failure.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/lookup.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "daemon/cli/options.h"
#include "daemon/cli/run_blocking.h"
#include "daemon/commands/commands.h"
#include "daemon/commands/unmatched_selectors.h"
#include "daemon/server/web_config_watcher.h"
#include "monitor/access_text.h"
#include "monitor/cluster_monitor.h"
#include "monitor/from_settings.h"
#include "report/text/display_text.h"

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
  if (!responses.error.empty()) return report::escape_unprintable(responses.error);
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

void print_endpoint(const EndpointInfo& info, const EndpointObserver& observer, const collect::Problems& problems,
                    int& failures) {
  const auto* responses = observer.find(info.endpoint);
  if (responses == nullptr) {
    std::cout << fmt::format("  -     {:<30} not tested; the check sent no request to this endpoint\n", info.title);
    return;
  }
  const auto problem = first_error_of_endpoint(info.endpoint, observer, problems);
  if (responses->succeeded() && responses->denials == 0 && problem.empty()) {
    std::cout << fmt::format("  ok    {}\n", info.title);
    return;
  }
  ++failures;
  const char* extent = responses->status == 200 ? " (only for the resources whose request failed)" : "";
  std::cout << fmt::format("  FAIL  {:<30} {}\n        impact: {}{}\n", info.title,
                           describe_failure(*responses, problem), info.impact, extent);
}

// Prints the first denied request, whose error names the cause and the fix.
void print_first_denial(const monitor::PollResult& result, const EndpointObserver& observer) {
  for (const auto& info : kEndpoints) {
    const auto problem = first_error_of_endpoint(info.endpoint, observer, result.problems);
    if (observer.responses_or_empty(info.endpoint).denials == 0 || problem.empty()) continue;
    std::cout << "  first denial: " << problem << "\n";
    return;
  }
}

void print_prometheus_check(const monitor::ClusterMonitor& monitor, const monitor::PollResult& result, int& failures) {
  if (const auto problem = result.problems.find(monitor::kPrometheusHistoryProblem); problem != result.problems.end()) {
    ++failures;
    std::cout << fmt::format("  FAIL  {:<30} {}\n        impact: inactivity and trends are not read from Prometheus\n",
                             "Prometheus history", problem->second);
  } else if (const auto cursors = monitor.cursor_count_in_prometheus()) {
    std::cout << fmt::format("  ok    Tidemark's own metrics in Prometheus: {}\n", counted(*cursors, "cursor"));
    const auto labels = monitor.broker_metric_labels();
    std::cout << (labels.empty() ? "  -     Prometheus has no broker metrics for this cluster\n"
                                 : fmt::format("  ok    broker metrics in Prometheus: {{{}}}\n", labels));
  }
}

void print_bookies(const config::Cluster& cluster, const monitor::PollResult& result, int& failures) {
  if (result.snapshot->is_standalone) std::cout << "  -     bookies: Pulsar standalone reports no disk usage\n";
  for (const auto& bookie : result.snapshot->bookies) {
    const auto problem = report::escape_unprintable(bookie.problem);
    if (bookie.reachable) {
      std::cout << fmt::format("  ok    bookie {}: metrics readable\n", bookie.name);
    } else if (bookie.down || !cluster.bookies.urls.empty()) {
      ++failures;
      std::cout << fmt::format("  FAIL  bookie {}: {}\n", bookie.name, problem);
    } else {
      std::cout << fmt::format(
          "  -     bookie {}: {}; set bookies.urls or bookies.metrics_port if its HTTP port is elsewhere\n",
          bookie.name, problem);
    }
  }
  const auto problem = result.problems.find(monitor::kUnmonitoredBookiesProblem);
  if (problem == result.problems.end()) return;
  const bool is_misconfigured = result.snapshot->omitted_bookies > 0;
  if (is_misconfigured) ++failures;
  std::cout << fmt::format("  {:<6}{}\n", is_misconfigured ? "FAIL" : "-", problem->second);
}

// Prints and counts a failure if the cluster has an outage, or too few writable bookies to create ledgers.
void print_outage(const monitor::PollResult& result, int& failures) {
  const auto& evaluation = *result.evaluation;
  const auto shortage =
      std::ranges::find(evaluation.findings, model::RuleId::kWritableBookiesLow, &model::Finding::rule);
  const bool is_critical = shortage != evaluation.findings.end() && shortage->severity == model::Severity::kCritical;
  if (!is_critical && !evaluation.outage) return;
  ++failures;
  std::cout << "  FAIL  critical: "
            << report::escape_unprintable(is_critical ? shortage->summary : evaluation.outage->cause) << "\n";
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

// Prints the results for one cluster and returns its exit status, or kCancelled if the user interrupts the poll.
Result<int> check_cluster(const config::Settings& settings, const config::Cluster& cluster, ClusterCheck& check) {
  auto* running = check.monitor.get();
  bool interrupted = false;
  const auto result = run_blocking(check.io, running->poll(SystemClock{}.now()), [&] {
    interrupted = true;
    running->stop();
  });
  if (interrupted) return Error{Errc::kCancelled, "check interrupted"};
  std::cout << cluster.url;
  if (const auto& version = result.snapshot->version; !version.empty())
    std::cout << " is cluster " << result.snapshot->cluster << ", Pulsar " << version;
  std::cout << "\n";
  const auto& state = running->inventory().state();
  if (result.any_broker_responded()) {
    std::cout << "  access mode: " << monitor::describe_access(state) << "\n";
    for (const auto& limit : monitor::list_unavailable_data(state)) std::cout << "  cannot see: " << limit << "\n";
    for (const auto& gap : result.snapshot->missing_data_notes)
      std::cout << "  " << report::escape_unprintable(gap) << "\n";
    if (const auto& note = result.snapshot->selection_note; !note.empty())
      std::cout << "  " << report::escape_unprintable(note) << "\n";
    if (const auto warning = monitor::version_warning(result.snapshot->version)) std::cout << "  " << *warning << "\n";
  }
  int failures = 0;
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
      print_endpoint(info, check.observer, result.problems, failures);
  }
  for (const auto& broker : result.snapshot->brokers) {
    if (broker.partial) ++failures;
    if (state.access.is_per_topic() && broker.reachable) continue;
    std::cout << fmt::format("  {}  broker {}: {}\n", broker.partial ? "FAIL" : "ok  ", broker.name,
                             broker.problem.empty() ? counted(broker.topics, "topic") + " loaded"
                                                    : report::escape_unprintable(broker.problem));
  }
  print_bookies(cluster, result, failures);
  print_outage(result, failures);
  print_prometheus_check(*running, result, failures);
  if (lists_endpoints) {
    print_first_denial(result, check.observer);
    for (const std::string& warning :
         unmatched_selector_warnings(settings, cluster.name, *result.snapshot, *result.evaluation))
      std::cout << "  warning: " << report::escape_unprintable(warning) << "\n";
    for (const std::string& warning : model::keep_warnings(*result.snapshot))
      std::cout << "  warning: " << report::escape_unprintable(warning) << "\n";
  }
  std::cout << std::flush;
  if (!check.observer.any_responded()) return kUnreachable;
  return failures > 0 || !lists_endpoints ? kFindings : kClean;
}

// Validates the configuration without a request, and without opening the files that it names.
int check_offline(ConfigArguments arguments) {
  arguments.is_for_other_host = true;
  const Result<config::Settings> settings = load_settings(arguments);
  if (!settings) return fail(settings.error());
  const auto patterns = detector::Patterns::compile(monitor::thresholds_from_settings(*settings));
  if (!patterns) return fail(patterns.error());
  std::cout << "configuration ok; the cluster and the files that the configuration names were not checked\n";
  return kClean;
}

}  // namespace

int run(const CheckArguments& arguments) {
  if (arguments.offline) return check_offline(with_default_config(arguments.common));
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
  std::cout << "configuration ok\n";
  int worst = kClean;
  for (std::size_t i = 0; i < checks.size(); ++i) {
    const auto status = check_cluster(*settings, settings->clusters[i], *checks[i]);
    if (!status) return fail(status.error());
    worst = std::max(worst, *status);
  }
  return worst;
}

}  // namespace tidemark::daemon
