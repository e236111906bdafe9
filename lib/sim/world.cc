#include "sim/world.h"

#include <algorithm>
#include <utility>

#include "model/names.h"
#include "sim/random.h"
#include "sim/responses/responses.h"

namespace tidemark::sim {
namespace {

constexpr TimeMs kDayMs = 86'400'000;

// Returns the daily traffic curve: a triangle wave from -1 at midnight to 1 at noon.
double daily_traffic_level_at(TimeMs now) {
  const TimeMs from_noon = std::abs(now % kDayMs - kDayMs / 2);
  return 1 - static_cast<double>(from_noon) * 4 / static_cast<double>(kDayMs);
}

TimeMs floor_to(TimeMs at, Duration step) { return at / step.count() * step.count(); }

}  // namespace

World::World(const WorldOptions& options)
    : options_(options),
      now_(options.start_ms),
      last_step_ms_(floor_to(options.start_ms, options.step)),
      storage_(options.bookies.size(), options.settings.write_quorum),
      bookies_(options.bookies, options.bookie_settings, options.start_ms) {
  storage_.stripes_ledgers = options.stripes_ledgers;
  storage_.entry_header_bytes = options.entry_header_bytes;
  for (int i = 0; i < options.brokers; ++i) {
    // Stagger the start times so that brokers refresh their stats at different moments.
    const auto phase = static_cast<TimeMs>(mix(options.seed + static_cast<std::uint64_t>(i)) % 50'000);
    brokers_.emplace_back("broker-" + std::to_string(i) + ":8080", options.start_ms - 3'600'000 - phase);
  }
}

Topic& World::create_topic(const std::string& name) {
  if (auto* existing = find(name)) return *existing;
  cache_current_stats();
  TopicSlot slot;
  const TimeMs at = now_ - static_cast<TimeMs>(mix(hash_string(name) ^ options_.seed) % 1000);
  const auto parts = model::parse_topic(name);
  const auto write_quorum = parts ? ns(std::string(parts->ns)).write_quorum : std::nullopt;
  slot.topic = std::make_unique<Topic>(name, storage_, options_.settings, at, write_quorum);
  slot.simulated_until_ms = at;
  slot.policies = &ns(slot.topic->ns());
  auto& created = *slot.topic;
  topics_.emplace(name, std::move(slot));
  return created;
}

void World::create_partitioned(const std::string& parent, int partitions) {
  partition_counts_[parent] = partitions;
  for (int i = 0; i < partitions; ++i) create_topic(parent + "-partition-" + std::to_string(i));
}

void World::delete_topic(const std::string& name) {
  cache_current_stats();
  topics_.erase(name);
}

Topic* World::find(std::string_view name) const {
  const auto at = topics_.find(name);
  return at == topics_.end() ? nullptr : at->second.topic.get();
}

std::vector<const Topic*> World::topics() const {
  std::vector<const Topic*> list;
  list.reserve(topics_.size());
  for (const auto& [name, slot] : topics_) list.push_back(slot.topic.get());
  return list;
}

EffectivePolicies World::effective_topic_policies(const Topic& topic) const {
  return apply_broker_defaults(options_.settings, namespaces_.at(topic.ns()));
}

TimeMs World::operation_time(const Topic& topic) const { return operation_time(topics_.find(topic.name())->second); }

TimeMs World::operation_time(const TopicSlot& slot) const {
  const auto spread = static_cast<std::uint64_t>(options_.step.count() / 4 + 1);
  const auto early = mix(slot.topic->seed() ^ static_cast<std::uint64_t>(now_) ^ options_.seed) % spread;
  return std::max(now_ - static_cast<TimeMs>(early), slot.simulated_until_ms + 1);
}

std::size_t World::owner_of(const Topic& topic) { return ownership_.owner_of(topic.ns(), topic.bundle(), brokers_); }

void World::stop_broker(std::size_t broker, bool graceful) {
  cache_current_stats();
  for (auto& [name, slot] : topics_) {
    if (slot.topic->loaded() && owner_of(*slot.topic) == broker)
      slot.topic->unload(operation_time(*slot.topic), graceful);
  }
  ownership_.drop_broker(broker);
  brokers_.at(broker).stop();
}

void World::start_broker(std::size_t broker) {
  cache_current_stats();
  brokers_.at(broker).start(now_);
}

void World::unload(Topic& topic) {
  cache_current_stats();
  topic.unload(operation_time(topic));
}

void World::unsubscribe_and_trim(Topic& topic, std::string_view subscription) {
  topic.unsubscribe(subscription, now_);
  topic.trim(effective_topic_policies(topic), now_);
  bookies_.step(storage_, now_);
}

void World::move_bundle(const Topic& topic, std::size_t broker) {
  cache_current_stats();
  const std::string& bundle = topic.bundle();
  for (auto& [name, slot] : topics_) {
    const bool inside = slot.topic->ns() == topic.ns() && slot.topic->bundle() == bundle;
    if (inside) slot.topic->unload(operation_time(*slot.topic));
  }
  ownership_.assign(topic.ns(), bundle, broker);
}

void World::load_for_get(Topic& topic, TimeMs now) {
  if (topic.loaded()) return;
  cache_current_stats();
  auto& slot = topics_.at(topic.name());
  slot.simulated_until_ms = std::max(slot.simulated_until_ms, now);
  topic.load(now);
  topic.trim(effective_topic_policies(topic), now);
  ++loads_by_get_;
  if (now - topic.unloaded_ms() > options_.settings.stats_period.count()) ++avoidable_topic_loads_;
}

void World::add_client(Client client) {
  clients_.push_back(std::move(client));
  scheduled_runs_.push({now_, clients_.size() - 1});
}

void World::advance_to(TimeMs target) {
  const auto length = options_.step.count();
  while (last_step_ms_ + length <= target) {
    cache_stats_before_step(target, last_step_ms_ + length);
    last_step_ms_ += length;
    now_ = std::max(now_, last_step_ms_);
    step();
  }
  now_ = std::max(now_, target);
}

void World::step() {
  run_due_clients();
  const double shape = daily_traffic_level_at(now_);
  for (auto& [name, slot] : topics_) step_topic(slot, shape);
  bookies_.step(storage_, now_);
}

void World::run_due_clients() {
  while (!scheduled_runs_.empty() && scheduled_runs_.top().at <= now_) {
    const auto due = scheduled_runs_.top();
    scheduled_runs_.pop();
    const TimeMs next = clients_[due.client](*this);
    if (next != kNever) scheduled_runs_.push({std::max(next, now_ + 1), due.client});
  }
}

void World::step_topic(TopicSlot& slot, double daily_traffic_level) {
  auto& topic = *slot.topic;
  if (!topic.loaded()) {
    if (!topic.has_clients() || !brokers_[owner_of(topic)].up()) return;
    slot.simulated_until_ms = operation_time(slot);
    topic.load(slot.simulated_until_ms);
    topic.trim(apply_broker_defaults(options_.settings, *slot.policies), slot.simulated_until_ms);
    return;
  }
  const TimeMs now = operation_time(slot);
  // If a client loaded the topic since the last step, publishing starts at the load time.
  const TimeMs from = std::clamp(topic.loaded_ms(), slot.simulated_until_ms, now - 1);
  topic.step(apply_broker_defaults(options_.settings, *slot.policies), from, now, daily_traffic_level);
  slot.simulated_until_ms = now;
}

void World::cache_stats(std::size_t broker, TimeMs refreshed_ms) {
  auto& node = brokers_[broker];
  if (options_.cache_broker_stats && node.up() && refreshed_ms != 0 && refreshed_ms != node.cached_stats.refreshed_ms)
    node.cached_stats = {broker_stats_response(*this, broker), refreshed_ms};
}

// Call before the simulation step at time `before`, while advancing to `target`. If a broker's last stats refresh up to
// `target` falls between the previous step and this step, caches the broker's stats now. A request at `target` then
// sees the cluster as it was at that refresh, as with a real broker.
void World::cache_stats_before_step(TimeMs target, TimeMs before) {
  for (std::size_t i = 0; i < brokers_.size(); ++i) {
    const TimeMs refreshed_ms = brokers_[i].last_stats_refresh(options_.settings, target);
    // Skip a stats refresh that is older than the previous simulation step, because those stats are already cached.
    if (refreshed_ms >= last_step_ms_ && refreshed_ms < before) cache_stats(i, refreshed_ms);
  }
}

// Caches the current broker stats. Call before changing the cluster, so that the stats show the change only after their
// next refresh.
void World::cache_current_stats() {
  for (std::size_t i = 0; i < brokers_.size(); ++i)
    cache_stats(i, brokers_[i].last_stats_refresh(options_.settings, now_));
}

std::string World::broker_stats(std::size_t broker) {
  auto& node = brokers_.at(broker);
  const TimeMs refreshed_ms = node.last_stats_refresh(options_.settings, now_);
  if (refreshed_ms == 0) return "{}";
  if (!options_.cache_broker_stats || !node.up()) return broker_stats_response(*this, broker);
  cache_stats(broker, refreshed_ms);
  return node.cached_stats.response;
}

}  // namespace tidemark::sim
