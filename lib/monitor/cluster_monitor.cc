#include "monitor/cluster_monitor.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "config/cluster_rules.h"
#include "detector/bookie/status.h"
#include "http/spawn.h"
#include "monitor/credential_paths.h"
#include "poller/prometheus_reader/trend_queries.h"

namespace tidemark::monitor {
namespace {

namespace asio = boost::asio;

// True if a Prometheus query failed for any reason other than being cancelled by stop().
bool failed_without_cancellation(const std::optional<Error>& problem) {
  return problem && problem->code() != Errc::kCancelled;
}

inventory::Options apply_monitor_options(inventory::Options options, const config::Settings& settings,
                                         const MonitorOptions& overrides) {
  if (!overrides.serving) options.memory = inventory::MemoryBudget::for_command(settings.memory.max_bytes);
  options.single_scan = overrides.single_scan;
  options.is_awaited = overrides.single_scan || overrides.is_awaited;
  // This command becomes part of findings, which the daemon serves to everyone.
  const advice::Invocation shown =
      overrides.serving ? without_credential_paths(overrides.invocation) : overrides.invocation;
  options.compact_command = shown.compact(advice::DryRun::kNo).text();
  if (overrides.filter.has_place()) {
    options.filter.only_tenants = overrides.filter.only_tenants;
    options.filter.only_namespaces = overrides.filter.only_namespaces;
    options.filter.only_topics = overrides.filter.only_topics;
  }
  options.filter.current_consumers = overrides.filter.current_consumers;
  const auto scale = [&](Duration length) {
    return Duration{static_cast<std::int64_t>(static_cast<double>(length.count()) * overrides.time_scale)};
  };
  options.interval = scale(options.interval);
  options.topology_interval = scale(options.topology_interval);
  return options;
}

}  // namespace

bool PollResult::any_broker_responded() const {
  return std::ranges::any_of(snapshot->brokers, &model::BrokerView::reachable);
}

bool PollResult::partial() const {
  for (const auto& broker : snapshot->brokers) {
    if (broker.partial || !broker.reachable) return true;
  }
  return evaluation->coverage.unknown > 0;
}

std::vector<std::string> PollResult::problem_lines() const {
  std::vector<std::string> lines;
  for (const auto& [key, text] : problems) lines.push_back(text);
  for (const auto& broker : snapshot->brokers) {
    if (broker.reachable && broker.partial && !broker.problem.empty() &&
        !problems.contains({broker.name, pulsar::Endpoint::kBrokerStats})) {
      lines.push_back(broker.name + ": " + broker.problem);
    }
  }
  return lines;
}

Result<ClusterMonitor::Configuration> ClusterMonitor::Configuration::load(const asio::any_io_executor& io,
                                                                          const config::Settings& settings,
                                                                          const config::Cluster& cluster) {
  auto connection = connection_from_settings(settings, cluster);
  if (!connection) return connection.error();
  auto client = http::Client::create(io, connection->tls, connection->proxy);
  if (!client) return client.error();
  auto prometheus = make_prometheus_history_client(io, settings.restore);
  if (!prometheus) return prometheus.error();
  detector::Thresholds thresholds = thresholds_from_settings(config::with_rules_for_cluster(settings, cluster.name));
  auto patterns = detector::Patterns::compile(thresholds);
  if (!patterns) return patterns.error();
  return Configuration{.connection = std::move(*connection),
                       .client = std::move(*client),
                       .prometheus = std::move(*prometheus),
                       .thresholds = std::move(thresholds),
                       .patterns = std::move(*patterns),
                       .history_options = history_options_from_settings(settings),
                       .namespaces = cluster.namespaces};
}

Result<void> ClusterMonitor::Configuration::check_credentials() {
  if (auto readable = connection.credentials.check(); !readable) return readable;
  if (prometheus) return prometheus->check_credentials();
  return {};
}

Result<std::unique_ptr<ClusterMonitor>> ClusterMonitor::create(const asio::any_io_executor& io, asio::thread_pool& pool,
                                                               const config::Settings& settings,
                                                               const config::Cluster& cluster,
                                                               exporter::SelfMetrics& metrics,
                                                               const MonitorOptions& options) {
  auto configuration = Configuration::load(io, settings, cluster);
  if (!configuration) return configuration.error();
  if (!options.serving) {  // Only one-time commands fail here. The daemon retries the token file in each poll.
    if (auto readable = configuration->connection.credentials.check(); !readable) return readable.error();
  }
  return std::unique_ptr<ClusterMonitor>(
      new ClusterMonitor(io, pool, settings, cluster, metrics, options, std::move(*configuration)));
}

ClusterMonitor::ClusterMonitor(const asio::any_io_executor& io, asio::thread_pool& pool,
                               const config::Settings& settings, const config::Cluster& cluster,
                               exporter::SelfMetrics& metrics, const MonitorOptions& options,
                               Configuration configuration)
    : pool_(pool),
      is_daemon_(options.serving),
      omits_state_details_(options.omits_state_details),
      address_(configuration.connection.identity()),
      invocation_(options.invocation),
      thresholds_(std::move(configuration.thresholds)),
      history_options_(configuration.history_options),
      patterns_(std::move(configuration.patterns)),
      history_(history_options_),
      client_(std::move(configuration.client)),
      prometheus_(std::move(configuration.prometheus)),
      restore_interval_(settings.restore.interval),
      fetcher_(io, *client_, configuration.connection.credentials, configuration.connection.seed,
               configuration.connection.broker_hosts, configuration.connection.bookies, settings.poll),
      inventory_(apply_monitor_options(inventory_options_from_settings(settings, cluster, configuration.connection),
                                       settings, options),
                 history_.table()),
      observer_(metrics),
      poller_(io, fetcher_, inventory_, options.observer != nullptr ? *options.observer : observer_,
              {.time_budget = settings.poll.interval * 9 / 10,
               .retry_time = options.retry_time,
               .time_scale = options.time_scale,
               .worker = options.serving ? pool.get_executor() : asio::any_io_executor{}}) {
  if (!cluster.name.empty()) observer_.set_cluster(cluster.name);
  if (prometheus_)
    backfill_.emplace(*prometheus_, cluster.prometheus_selector, inventory_.options().filter, thresholds_,
                      inventory_.options().is_awaited);
}

void ClusterMonitor::add_unmonitored_bookies_problem(const model::Snapshot& snapshot,
                                                     collect::Problems& problems) const {
  if (snapshot.omitted_bookies > 0) {
    const std::int64_t configured = std::ssize(snapshot.bookies);
    problems[kUnmonitoredBookiesProblem] =
        fmt::format("the cluster has {} bookies, but clusters[].bookies.urls lists {}; add the others",
                    configured + snapshot.omitted_bookies, configured);
  }
  const auto& host = inventory_.state().topology.shared_bookie_host();
  if (host.empty()) return;
  problems[kUnmonitoredBookiesProblem] = fmt::format(
      "several bookies run on {}, but only the one with metrics port {} is monitored; list all bookies in "
      "clusters[].bookies.urls",
      host, inventory_.options().bookie_metrics_port);
}

asio::awaitable<void> ClusterMonitor::restore_cursors_from_prometheus(std::shared_ptr<const model::Snapshot> snapshot,
                                                                      prometheus_reader::Deadline deadline) {
  const auto at = snapshot->at_ms;
  const bool due = !last_restore_ms_ || at - *last_restore_ms_ >= restore_interval_.count();
  if (restore_needed_ && due) {
    auto response = co_await prometheus_->fetch(observer_.cluster(), at + snapshot->clock_offset.count(), deadline);
    // The next Prometheus query normally waits for restore.interval. Skip that wait while the cluster has no topics, so
    // that the history of its first topics is restored immediately.
    if (!response || inventory_.topics().size() > 0) last_restore_ms_ = at;
    const auto problem = response ? response->problem : response.error();
    restore_error_ =
        failed_without_cancellation(problem) ? "cannot read history from Prometheus: " + problem->text() : "";
    // If the Prometheus query failed, retry it even if no new cursors appear.
    restore_needed_ = problem.has_value();
    if (response) {
      cursor_count_in_prometheus_ = response->exported.cursors();
      response->exported.shift(-snapshot->clock_offset);
      history_.queue_exported_cursors(std::move(response->exported));
    }
  }
}

asio::awaitable<std::shared_ptr<const model::Snapshot>> ClusterMonitor::backfill_from_prometheus(
    std::shared_ptr<const model::Snapshot> snapshot, prometheus_reader::Deadline deadline) {
  const bool due = !last_backfill_ms_ || snapshot->at_ms - *last_backfill_ms_ >= restore_interval_.count();
  // Query Prometheus only once a broker has returned data, because the past samples are joined to this poll's values.
  const auto has_data = [](const auto& broker) { return broker.reachable && (!broker.partial || broker.topics > 0); };
  if (!due || std::ranges::none_of(snapshot->brokers, has_data)) co_return snapshot;
  last_backfill_ms_ = snapshot->at_ms;
  model::TopicViewList idle_topics;
  const std::function<void()> job = [&] {
    constexpr std::size_t kMaxTopics = 5000;  // the daemon continues with the others in later polls
    idle_topics = inventory_.topics().next_idle_topics(is_daemon_ ? kMaxTopics : SIZE_MAX);
  };
  co_await async::offload(pool_.get_executor(), job);
  auto response = co_await backfill_->read(snapshot, std::move(idle_topics),
                                           inventory_.state().topology.pulsar_cluster_name(), deadline);
  // Missing broker metrics are not an error if Prometheus has Tidemark's own series: it may scrape only Tidemark.
  const bool expected = response.no_metrics && cursor_count_in_prometheus_.value_or(0) > 0;
  backfill_error_ = failed_without_cancellation(response.problem) && !expected ? response.problem->text() : "";
  if (response.backfill.trends && inventory_.options().single_scan) {
    snapshot = std::make_shared<const model::Snapshot>(
        prometheus_reader::with_disk_usage_from_prometheus(*snapshot, *response.backfill.trends));
  }
  history_.set_backfill(std::move(response.backfill));
  co_return snapshot;
}

asio::awaitable<void> ClusterMonitor::restore_inventory_from_history() {
  const std::function<void()> job = [this] { inventory_.restore_topics(); };
  co_await async::offload(pool_.get_executor(), job);
  for (const auto& bookie : detector::known_bookies(history_.series())) {
    inventory_.restore_bookie(bookie);
  }
}

asio::awaitable<void> ClusterMonitor::reconfigure(std::shared_ptr<Configuration> configuration) {
  assert(!polling_);
  client_->swap(*configuration->client);
  configuration->client->close();
  fetcher_.set_credentials(configuration->connection.credentials);
  if (prometheus_) prometheus_->take_credentials_from(std::move(configuration->prometheus));
  // A list that the old credentials could not read would otherwise wait for poll.topology_interval.
  if (!poller_.problems().empty()) inventory_.refresh_topology_soon();

  thresholds_ = std::move(configuration->thresholds);
  patterns_ = std::move(configuration->patterns);
  history_options_ = configuration->history_options;
  history_.set_options(history_options_);
  if (backfill_) backfill_->set_thresholds(thresholds_);

  const std::function<void()> job = [&] { reconfigure_topics(configuration->namespaces); };
  co_await async::offload(pool_.get_executor(), job);
}

void ClusterMonitor::reconfigure_topics(const NamespaceSelection& namespaces) {
  previous_snapshot_ = nullptr;  // The verdicts rest on the old settings, so the next poll must not keep any.
  inventory_.reconfigure(thresholds_, namespaces, history_options_.metadata_keys);
}

void ClusterMonitor::evaluate(PollResult& result) {
  assert(polling_ && pool_.get_executor().running_in_this_thread());
  const detector::EvaluateOptions options{.previous_snapshot = previous_snapshot_.get(),
                                          .omits_state_details = omits_state_details_};
  result.evaluation = std::make_shared<const results::Evaluation>(
      detector::evaluate(*result.snapshot, inventory_.topics(), history_, patterns_, thresholds_, options));
  if (is_daemon_) {
    auto details = std::make_shared<PollDetails>(*details_, result, history_, inventory_.state());
    details->invocation = invocation_;
    result.details = details_ = std::move(details);
  }
  previous_snapshot_ = result.snapshot;
  history_.evict_expired(result.evaluation->at_ms);
  result.history_bytes = history_.size().bytes + history_.series().bytes();
}

asio::awaitable<PollResult> ClusterMonitor::poll(TimeMs at) {
  assert(!polling_);
  polling_ = true;
  const auto before = std::chrono::steady_clock::now();
  PollResult result;
  result.snapshot = co_await poller_.poll(at);
  observer_.set_cluster(result.snapshot->cluster);
  // Apply the queued updates of the request metrics in batches, so that they do not block the I/O thread. The first
  // poll of a large cluster queues about 100,000.
  const auto io = co_await asio::this_coro::executor;
  while (observer_.apply_queued_updates()) co_await asio::post(io, asio::use_awaitable);
  result.problems = poller_.problems();
  result.access = inventory_.state().access.mode();
  add_unmonitored_bookies_problem(*result.snapshot, result.problems);
  if (inventory_.take_new_topic_count() > 0) restore_needed_ = true;
  if (prometheus_) {
    const auto deadline = prometheus_->new_deadline();
    co_await restore_cursors_from_prometheus(result.snapshot, deadline);
    result.snapshot = co_await backfill_from_prometheus(result.snapshot, deadline);
  }
  if (!backfill_error_.empty()) result.problems[kPrometheusHistoryProblem] = backfill_error_;
  if (!restore_error_.empty()) result.problems[kPrometheusHistoryProblem] = restore_error_;
  const std::function<void()> job = [&] { evaluate(result); };
  co_await async::offload(pool_.get_executor(), job);
  polling_ = false;
  if (history_.take_unrestored_count() > 0) restore_needed_ = true;
  result.reached_series_limit = history_.series().take_rejected_count() > 0;
  result.clock_shift = history_.take_clock_shift();
  result.took = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - before);
  co_return result;
}

void ClusterMonitor::stop() {
  poller_.stop();
  client_->close();
  if (prometheus_) prometheus_->stop();
}

}  // namespace tidemark::monitor
