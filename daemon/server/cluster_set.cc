#include "daemon/server/cluster_set.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/log.h"
#include "base/units.h"
#include "config/keys.h"
#include "daemon/server/free_memory.h"

namespace tidemark::daemon {

ClusterSet::ClusterSet(ServiceContext& context, config::Settings settings)
    : context_(context), settings_(std::move(settings)), timers_(context.io), tasks_(context.io) {}

Result<std::unique_ptr<ClusterSet>> ClusterSet::create(ServiceContext& context, config::Settings settings) {
  std::unique_ptr<ClusterSet> set(new ClusterSet(context, std::move(settings)));
  context.states.resize(set->settings_.clusters.size());
  for (const auto& configured : set->settings_.clusters) {
    auto monitor = set->create_monitor(configured);
    if (!monitor) return monitor.error();
    auto& cluster = set->clusters_[configured.url];
    cluster.monitor = std::move(*monitor);
    cluster.state.emplace(context, set->settings_, set->clusters_.size() - 1);
    cluster.clock_offset = Duration{context.clock.now() - context.clock.steady()};
    if (!context.state_folder) continue;
    cluster.checkpointer =
        std::make_shared<Checkpointer>(context, set->settings_, cluster.monitor->name(), !configured.name.empty());
  }
  return set;
}

Result<std::unique_ptr<monitor::ClusterMonitor>> ClusterSet::create_monitor(const config::Cluster& configured) {
  monitor::MonitorOptions options;
  options.time_scale = context_.options.time_scale;
  options.invocation = context_.options.invocation;
  if (settings_.clusters.size() > 1)
    options.invocation.select_cluster(configured.name.empty() ? configured.url : configured.name);
  options.serving = true;
  return monitor::ClusterMonitor::create(context_.io, context_.worker, settings_, configured, context_.metrics,
                                         options);
}

void ClusterSet::start() {
  tasks_.spawn("publish", context_.supervise(publish()));
  for (auto& [url, cluster] : clusters_) tasks_.spawn("poll", context_.supervise(poll_loop(url, &cluster)));
}

Result<ClusterSet::Reload> ClusterSet::prepare_reload(config::Settings settings) const {
  if (auto reloadable = config::check_reloadable(settings_, settings); !reloadable) return reloadable.error();
  Reload prepared;
  for (std::size_t position = 0; position < settings.clusters.size(); ++position) {
    const config::Cluster& configured = settings.clusters[position];
    auto configuration = monitor::ClusterMonitor::Configuration::load(context_.io, settings, configured);
    if (!configuration) return configuration.error();
    if (auto readable = configuration->check_credentials(); !readable) return readable.error();
    prepared.by_url[configured.url] = {
        .configuration = std::make_shared<monitor::ClusterMonitor::Configuration>(std::move(*configuration)),
        .rules = StatePublisher::compile_rules(settings, position)};
  }
  prepared.settings = std::move(settings);
  return prepared;
}

ClusterSet::Reload ClusterSet::reload(Reload prepared) {
  for (auto& [url, cluster] : clusters_) {
    Reload::ForCluster& next = prepared.by_url.at(url);
    cluster.reloaded.swap(next.configuration);
    cluster.state->swap_rules(next.rules);
  }
  std::swap(settings_, prepared.settings);
  return prepared;
}

void ClusterSet::stop() {
  stopped_ = true;
  timers_.close();
  for (auto& [url, cluster] : clusters_) cluster.monitor->stop();
}

bool ClusterSet::has_large_history() const {
  for (const auto& [url, cluster] : clusters_) {
    if (cluster.checkpointer && cluster.checkpointer->has_large_history()) return true;
  }
  return false;
}

boost::asio::awaitable<void> ClusterSet::restart_monitor(std::string url, Cluster* cluster) {
  const config::Cluster& configured = *std::ranges::find(settings_.clusters, url, &config::Cluster::url);
  auto monitor = create_monitor(configured);
  if (!monitor) {
    log::error("serve", fmt::format("Cannot restart the poll loop; keeping the running one. cluster={} error=\"{}\"",
                                    cluster->monitor->name(), monitor.error().text()));
    co_return;
  }
  cluster->monitor->stop();
  (*monitor)->take_history_from(*cluster->monitor);
  cluster->monitor = std::move(*monitor);
  co_await cluster->monitor->restore_inventory_from_history();
}

boost::asio::awaitable<void> ClusterSet::poll_loop(std::string url, Cluster* cluster) {
  auto* checkpointer = cluster->checkpointer.get();
  const auto& options = context_.options;
  if (checkpointer != nullptr) co_await checkpointer->restore(cluster->monitor.get());
  co_await cluster->monitor->restore_inventory_from_history();
  monitor::PollResult interrupted;
  while (!stopped_) {
    if (cluster->reloaded) co_await cluster->monitor->reconfigure(std::move(cluster->reloaded));
    if (stopped_) break;
    bool history_replaced = false;
    if (checkpointer != nullptr)
      history_replaced = co_await checkpointer->apply_restored_history(cluster->monitor.get());
    const bool clock_stepped = detect_clock_step(*cluster);
    if (history_replaced || clock_stepped) co_await restart_monitor(url, cluster);
    co_await limit_growth(cluster);
    if (stopped_) break;
    monitor::ClusterMonitor& monitor = *cluster->monitor;
    const auto next_poll = std::chrono::steady_clock::now() + settings_.poll.interval;
    auto result = co_await monitor.poll(context_.clock.now());
    if (stopped_) {
      interrupted = std::move(result);
      break;
    }
    Checkpointer::Snapshot state = co_await publish_state(cluster, &result);
    record_poll(*cluster, std::move(result));
    co_await publish();
    if (options.on_poll) options.on_poll(monitor.name(), cluster->published.result);
    if (checkpointer != nullptr) co_await checkpoint(cluster, state);
    state.reset();
    auto delay = std::chrono::ceil<Duration>(next_poll - std::chrono::steady_clock::now());
    if (options.pause) delay = options.pause(delay);
    if (delay.count() > 0) co_await timers_.sleep_for(delay);
  }
  const monitor::PollResult* last_poll = interrupted.snapshot ? &interrupted : &cluster->published.result;
  if (checkpointer == nullptr || !last_poll->snapshot) co_return;
  // A late restore or a reload may have changed the state since that poll.
  const Checkpointer::Snapshot last_state = co_await publish_state(cluster, last_poll);
  co_await checkpointer->save_at_shutdown(last_state);
}

boost::asio::awaitable<Checkpointer::Snapshot> ClusterSet::publish_state(Cluster* cluster,
                                                                         const monitor::PollResult* result) {
  Checkpointer* checkpointer = cluster->checkpointer.get();
  if (checkpointer != nullptr) {
    if (const auto restored = checkpointer->take_restored_profile()) cluster->state->restore(*restored);
  }
  return cluster->state->publish(cluster->monitor.get(), checkpointer, result);
}

boost::asio::awaitable<void> ClusterSet::limit_growth(Cluster* cluster) {
  const auto max_bytes = static_cast<std::size_t>(settings_.memory.max_bytes);
  std::optional<std::size_t> free_bytes;
  const std::function<void()> job = [&] { free_bytes = measure_free_memory(max_bytes); };
  co_await async::offload(context_.worker.get_executor(), job);
  if (free_bytes) cluster->monitor->inventory().set_free_memory(*free_bytes / clusters_.size());
}

boost::asio::awaitable<void> ClusterSet::checkpoint(Cluster* cluster, Checkpointer::Snapshot snapshot) {
  co_await cluster->checkpointer->save(snapshot);
  auto problem = cluster->checkpointer->write_error_message();
  auto& published = cluster->published;
  if (problem == published.state_file_error) co_return;
  published.state_file_error = std::move(problem);
  published.state_file_error_since_ms = snapshot->poll_ms;
  co_await publish();
}

void ClusterSet::record_poll(Cluster& cluster, monitor::PollResult result) {
  const auto& name = cluster.monitor->name();
  context_.metrics.record_completed_poll(name, result.took, result.any_broker_responded());
  const model::Untracked& untracked = result.snapshot->untracked;
  context_.metrics.record_memory_usage(name, {.history_bytes = static_cast<std::int64_t>(result.history_bytes),
                                              .untracked_topics = untracked.topics,
                                              .untracked_subscriptions = untracked.subscriptions});
  cluster.log.update(*cluster.monitor, result);
  cluster.published.result = std::move(result);
  if (cluster.checkpointer) cluster.published.state_damage = cluster.checkpointer->recent_damage();
  cluster.published.poll_end_ms = context_.clock.steady();
}

boost::asio::awaitable<void> ClusterSet::publish() {
  std::set<std::string> names;
  std::vector<web::PublishedCluster> results;
  std::vector<std::string> pending;
  for (const config::Cluster& configured : settings_.clusters) {
    const Cluster& cluster = clusters_.at(configured.url);
    names.insert(cluster.monitor->name());
    if (!cluster.published.result.snapshot) {
      pending.push_back(cluster.monitor->name());
      continue;
    }
    // Also keep the metrics labeled with the cluster name from the last poll. After restart_monitor(), the new
    // monitor does not know a broker-reported name until its first poll.
    names.insert(cluster.published.result.snapshot->cluster);
    results.push_back(cluster.published);
    results.back().pending_before = pending.size();
    results.back().has_configured_name = !configured.name.empty();
  }
  context_.metrics.retain_clusters(names);
  return context_.cache.publish(std::move(results), std::move(pending),
                                monitor::metric_limits_from_settings(settings_));
}

// Returns true if the system clock has jumped by a minute or more. The monitor must then restart, because request
// schedules and cached responses hold system clock timestamps.
bool ClusterSet::detect_clock_step(Cluster& cluster) {
  const auto step = Duration{context_.clock.now() - context_.clock.steady()} - cluster.clock_offset;
  if (std::chrono::abs(step) < std::chrono::minutes{1}) return false;
  cluster.clock_offset += step;
  log::warning("clock", fmt::format("System clock was set {} by {}; restarting the poll loop. cluster={}",
                                    step.count() > 0 ? "forward" : "back", format_duration(std::chrono::abs(step)),
                                    cluster.monitor->name()));
  return true;
}

}  // namespace tidemark::daemon
