#include "daemon/server/cluster_set.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>
#include <vector>

#include "base/log.h"
#include "base/units.h"

namespace tidemark::daemon {

ClusterSet::ClusterSet(ServiceContext& context, settings::Settings settings)
    : context_(context),
      settings_(std::move(settings)),
      clock_offset_(context.clock.now() - context.clock.steady()),
      timers_(context.io),
      tasks_(context.io) {}

Result<std::unique_ptr<ClusterSet>> ClusterSet::create(ServiceContext& context, settings::Settings settings) {
  std::unique_ptr<ClusterSet> set(new ClusterSet(context, std::move(settings)));
  MonitorOptions options;
  options.time_scale = context.options.time_scale;
  options.invocation = context.options.invocation;
  options.serving = true;
  for (const auto& configured : set->settings_.clusters) {
    auto monitor =
        ClusterMonitor::create(context.io, context.worker, set->settings_, configured, context.metrics, options);
    if (!monitor) return monitor.error();
    auto& cluster = set->clusters_[configured.url];
    cluster.monitor = std::move(*monitor);
    if (!context.state_folder) continue;
    cluster.checkpointer =
        std::make_shared<Checkpointer>(context, set->settings_, cluster.monitor->name(), !configured.name.empty());
  }
  return set;
}

void ClusterSet::take_over_state_from(ClusterSet& previous) {
  auto& old_clusters = previous.clusters_;
  const auto transfer = [&](Cluster& cluster, auto old) {
    if (old == old_clusters.end()) return false;
    cluster.monitor->set_history(old->second.monitor->release_history());
    cluster.monitor->inherit_charts_and_errors(*old->second.monitor);
    if (cluster.checkpointer) cluster.checkpointer->take_over_state_from(*old->second.checkpointer);
    cluster.published = std::move(old->second.published);
    cluster.log = std::move(old->second.log);
    old_clusters.erase(old);
    return true;
  };
  const auto monitor_name = [](const auto& entry) { return entry.second.monitor->name(); };
  std::vector<std::string> unmatched;
  for (auto& [url, cluster] : clusters_) {
    if (!transfer(cluster, std::ranges::find(old_clusters, cluster.monitor->name(), monitor_name)))
      unmatched.push_back(url);
  }
  for (const auto& url : unmatched) transfer(clusters_.at(url), old_clusters.find(url));
  if (context_.state_folder) return;
  for (const auto& [url, old] : old_clusters) {
    log::warning("reload", fmt::format("Cluster is no longer configured; discarding its history. cluster={} url={}",
                                       old.monitor->name(), url));
  }
}

void ClusterSet::start(std::function<void()> restart) {
  restart_ = std::move(restart);
  tasks_.spawn("publish", context_.supervise(publish()));
  for (auto& [url, cluster] : clusters_) tasks_.spawn("poll", context_.supervise(poll_loop(&cluster)));
}

void ClusterSet::stop(bool save_state) {
  stopped_ = true;
  save_on_stop_ = save_state;
  timers_.close();
  for (auto& [url, cluster] : clusters_) cluster.monitor->stop();
}

boost::asio::awaitable<void> ClusterSet::poll_loop(Cluster* cluster) {
  auto& monitor = *cluster->monitor;
  auto* checkpointer = cluster->checkpointer.get();
  const auto& options = context_.options;
  if (checkpointer != nullptr) co_await checkpointer->restore(&monitor);
  co_await monitor.restore_inventory_from_history();
  TimeMs poll_ms = 0;
  while (!stopped_) {
    const bool history_replaced = checkpointer != nullptr && checkpointer->apply_restored_history(monitor);
    if (history_replaced || detect_clock_step()) restart_();
    if (stopped_) break;
    const auto next_poll = std::chrono::steady_clock::now() + settings_.poll.interval;
    auto result = co_await monitor.poll(context_.clock.now());
    poll_ms = result.snapshot->at_ms;
    if (stopped_) break;
    record_poll(*cluster, std::move(result));
    co_await publish();
    if (options.on_poll) options.on_poll(monitor.name(), cluster->published.result);
    if (checkpointer != nullptr) co_await checkpoint(cluster, poll_ms);
    auto delay = std::chrono::ceil<Duration>(next_poll - std::chrono::steady_clock::now());
    if (options.pause) delay = options.pause(delay);
    if (delay.count() > 0) co_await timers_.sleep_for(delay);
  }
  if (save_on_stop_ && checkpointer != nullptr && poll_ms != 0)
    co_await checkpointer->save_at_shutdown(&monitor, poll_ms);
}

boost::asio::awaitable<void> ClusterSet::checkpoint(Cluster* cluster, TimeMs poll_ms) {
  co_await cluster->checkpointer->save(cluster->monitor.get(), poll_ms);
  auto problem = cluster->checkpointer->write_error_message();
  auto& published = cluster->published;
  if (problem == published.state_file_error) co_return;
  published.state_file_error = std::move(problem);
  published.state_file_error_since_ms = poll_ms;
  co_await publish();
}

void ClusterSet::record_poll(Cluster& cluster, PollResult result) {
  const auto& name = cluster.monitor->name();
  context_.metrics.record_completed_poll(name, result.took, result.any_broker_responded());
  context_.metrics.record_history_usage(name, cluster.monitor->history_memory_usage());
  cluster.log.update(*cluster.monitor, result);
  cluster.published.result = std::move(result);
  cluster.published.poll_end_ms = context_.clock.steady();
}

boost::asio::awaitable<void> ClusterSet::publish() {
  std::set<std::string> names;
  std::vector<PublishedCluster> results;
  std::vector<std::string> pending;
  for (const auto& [url, cluster] : clusters_) {
    names.insert(cluster.monitor->name());
    if (!cluster.published.result.snapshot) {
      pending.push_back(cluster.monitor->name());
      continue;
    }
    // Also keep the metrics labeled with the cluster name from the last poll. After a configuration reload, the new
    // monitor does not know a broker-reported name until its first poll.
    names.insert(cluster.published.result.snapshot->cluster);
    results.push_back(cluster.published);
  }
  context_.metrics.retain_clusters(names);
  return context_.cache.publish(std::move(results), std::move(pending), metric_limits_from_settings(settings_));
}

// Returns true if the system clock has jumped by a minute or more. The poll loops must then restart, because request
// schedules and cached responses hold system clock timestamps.
bool ClusterSet::detect_clock_step() {
  const auto step = Duration{context_.clock.now() - context_.clock.steady()} - clock_offset_;
  if (std::chrono::abs(step) < std::chrono::minutes{1}) return false;
  clock_offset_ += step;
  log::warning("clock", fmt::format("System clock was set {} by {}; restarting the poll loops.",
                                    step.count() > 0 ? "forward" : "back", format_duration(std::chrono::abs(step))));
  return true;
}

}  // namespace tidemark::daemon
