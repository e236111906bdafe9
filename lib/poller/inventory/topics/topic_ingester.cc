#include "poller/inventory/topics/topic_ingester.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/sorted.h"
#include "history/cursor/exported.h"
#include "model/names.h"

namespace tidemark::inventory {
namespace {

// The smallest offset between a broker's clock and the local clock that can be measured.
constexpr TimeMs kClockToleranceMs = 2000;

// Returns when the topic was last loaded, on the broker's clock: the earliest time at which one of its cursors was
// opened. Returns nullopt if a cursor ledger rollover has overwritten an opening time.
OptionalTime last_load_ms(const topics::TopicRecord& entry) {
  if (!entry.broker_stats.response) return std::nullopt;
  OptionalTime oldest;
  const topics::TopicResponses responses(entry);
  for (const auto& cursor : responses.internal->cursors) {
    if (find_named(responses.broker_stats->subscriptions, cursor.name) == nullptr) continue;
    const OptionalTime opened_ms = pulsar::opened_ms(cursor);
    if (!opened_ms) return std::nullopt;
    oldest = earlier_of(oldest, opened_ms);
  }
  return oldest;
}

// Estimates the time of the last topic load when broker stats are unavailable. Returns nullopt unless the topic has
// opened a ledger since its internal-info was read.
OptionalTime last_load_ms_without_broker_stats(const topics::TopicRecord& entry) {
  if (!entry.info.response) return std::nullopt;
  const auto info = entry.info.response.unpack();
  const auto internal = entry.internal.response.unpack();
  if (info.ledgers.empty() || internal.ledgers.empty() || internal.cursors.empty()) return std::nullopt;
  if (internal.ledgers.back().id == info.ledgers.back().id) return std::nullopt;
  return pulsar::opened_ms(*std::ranges::max_element(internal.cursors, is_newer, pulsar::opened_ms));
}

bool has_durable_consumer(const pulsar::TopicStats& stats) {
  return std::ranges::any_of(stats.subscriptions,
                             [](const auto& item) { return item.durable && !item.consumers.empty(); });
}

// Schedules the next internal-info request after a failure. If a loaded topic's cached internal-info is known to be
// outdated, the request is repeated until it succeeds.
void schedule_after_failed_info(topics::TopicRecord& entry, TimeMs now, const RefreshIntervals& intervals,
                                bool is_outage) {
  const bool is_outdated = entry.info.response && entry.rare().info_schedule.forced && !entry.missing_since_ms;
  schedule_after_info(entry, now, intervals);
  auto& schedule = entry.mutable_rare().info_schedule;
  schedule.forced = is_outdated;
  // Retry soon, so that the topic's state does not stay unknown for long after an outage has ended.
  if (is_outage || is_outdated) schedule.interval = std::min(intervals.info, intervals.anomaly);
}

// Returns the result for a response that did not fit in memory. That is no error if the topic does not need it.
Result<void> result_of_refusal(const TopicCache& cache, const topics::TopicRecord& entry) {
  if (cache.is_inspection_optional(entry)) return {};
  return Error{Errc::kTooLarge, "the response exceeds memory.max_bytes"};
}

// Reserves memory for the subscriptions in a topic's stats. If they do not fit, keeps only the topic's size, which the
// disk forecast needs, and returns false.
bool reserve_or_keep_size(TopicCache& cache, topics::TopicRecord& entry, const auto& stats) {
  entry.has_too_large_stats = false;
  const bool fits = cache.reserve(entry, stats);
  if (!fits) {
    entry.mutable_rare().untracked_size = {stats.storage_bytes, stats.backlog_bytes};
  } else if (entry.rare().untracked_size) {
    entry.mutable_rare().untracked_size.reset();
  }
  return fits;
}

// One report of a topic's storage size.
struct StorageSample {
  OptionalTime measured_after_ms;  // empty if there is no report
  std::uint64_t epoch = 0;
  std::int64_t bytes = 0;
  std::int64_t messages_in = 0;
};

std::int64_t ensemble_size_of(const Topology& topology, const std::string& ns) {
  const std::int64_t by_default = topology.defaults().ensemble.value_or(1);
  const auto found = topology.namespaces().find(ns);
  if (found == topology.namespaces().end()) return by_default;
  return found->second.ensemble.value_or(by_default);
}

// Records that the bookies have accepted a write, if the topic has grown without a reload. The publish counters cannot
// show that, because a broker also counts the messages that it fails to store. If only they rise, writes have failed.
void note_writes(ClusterState& state, const std::string& ns, const StorageSample& before, const StorageSample& now) {
  if (!before.measured_after_ms || before.epoch != now.epoch) return;
  const bool has_stored = now.bytes > before.bytes;
  const bool has_failed = now.bytes == before.bytes && now.messages_in > before.messages_in;
  if (!has_stored && !has_failed) return;

  model::WriteActivity& writes = state.writes_by_ensemble[ensemble_size_of(state.topology, ns)];
  OptionalTime& latest_ms = has_stored ? writes.stored_after_ms : writes.failed_after_ms;
  latest_ms = later_of(latest_ms, before.measured_after_ms);
}

StorageSample storage_in_broker_stats(const topics::TopicRecord& entry, Duration stats_period) {
  if (!entry.broker_stats.response) return {};
  return {entry.broker_stats.at_ms - stats_period, entry.epoch, entry.storage_bytes, entry.messages_in};
}

StorageSample storage_in_topic_stats(const topics::TopicRecord& entry) {
  if (!entry.stats.response) return {};
  const pulsar::TopicStats stats = entry.stats.response.unpack();
  return {entry.stats.at_ms, entry.epoch, stats.storage_bytes, stats.messages_in};
}

}  // namespace

void TopicIngester::update_refresh_intervals() {
  intervals_ = IntervalsByTopic(state_.options);
  for (topics::TopicRecord* entry : state_.topics.entries()) {
    topics::Schedule& schedule = entry->schedule;
    const RefreshIntervals& intervals = intervals_.for_topic(*entry);
    if (schedule.reason == topics::InspectionReason::kNoConsumer)
      schedule.interval = std::min(schedule.interval, intervals.no_consumer);
    if (schedule.reason == topics::InspectionReason::kUnconsumedBacklog)
      schedule.interval = std::min(schedule.interval, intervals.max_for_idle_backlog);
    if (entry->is_large()) schedule.interval = std::min(schedule.interval, intervals.large);
  }
}

void TopicIngester::ingest_broker_stats_topic(const std::string& broker, pulsar::BrokerStatsTopic&& topic,
                                              std::string_view json) {
  state_.brokers.count_topic(broker);
  state_.namespace_loads.on_topic_loaded(topic.name, broker);
  auto* entry = state_.topics.find_or_add_topic(topic.name, TopicCache::Source::kBrokerStats);
  if (entry == nullptr) return count_if_unsupported(topic.name);
  if (!entry->may_be_stale_owner(broker, state_.previous_poll_ms))
    return store_broker_stats_topic(*entry, broker, std::move(topic), json);
  previous_owner_reports_.push_back({entry, broker, std::move(topic), std::string(json)});
}

void TopicIngester::count_if_unsupported(const std::string& topic) {
  const auto& options = state_.options;
  if (TopicCache::is_supported(topic) || !options.filter.matches_topic(topic)) return;
  const std::string ns(model::namespace_of(model::to_scalable_topic_name(topic)));
  if (!options.shard.owns(ns)) return;
  // Count the topic under "" if its namespace name is very long or there are too many namespaces, so that a malicious
  // response cannot exhaust the memory.
  ++state_.unanalyzed_topics[ns.size() < 256 && state_.unanalyzed_topics.size() < 1000 ? ns : ""];
  state_.unanalyzed_example = topic;
}

// Whether an unhealthy topic has gone unmonitored for so long that its stats must be requested again. It may have been
// consumed and reloaded in that time, without a visible change in its counters.
bool TopicIngester::needs_stats_after_gap(const topics::TopicRecord& entry) const {
  const Duration max_gap = history::max_monitoring_gap(state_.options.interval);
  return entry.looks_unhealthy() && is_newer(state_.now, entry.broker_stats.at_ms + max_gap);
}

std::size_t TopicIngester::ingest_unchanged(const std::string& broker, std::string_view topic, std::string_view text) {
  topics::TopicRecord* entry = state_.topics.find(topic);
  if (entry == nullptr) return 0;
  if (!entry->fingerprint.matches_start_of(text) || entry->owner != broker || entry->must_read_consumers) return 0;
  // Make the caller decode the unchanged JSON anyway in three cases: the topic did not fit in the cache, a newer
  // internal-info response may have changed its subscription count, or monitoring was interrupted.
  const bool did_not_fit = entry->is_oversized() || entry->has_too_large_stats;
  if (did_not_fit || !is_newer(entry->broker_stats.at_ms, entry->info.at_ms) || needs_stats_after_gap(*entry)) return 0;
  // A backlog can become an anomaly while the JSON stays the same. TopicCache::reserve() must then charge its finding.
  const bool may_be_stuck = entry->backlog_since_ms && entry->schedule.reason == topics::InspectionReason::kAnomaly;
  if (may_be_stuck && entry->size.possible_findings == 0) return 0;
  state_.brokers.count_topic(broker);
  state_.namespace_loads.on_topic_loaded(topic, broker);
  entry->confirm_broker_stats(broker, state_.now);
  if (!state_.options.replay)
    schedule_after_broker_stats(*entry, /*force=*/false, state_.now, intervals_.for_topic(*entry));
  return entry->fingerprint.bytes;
}

void TopicIngester::resolve_owners() {
  // If the current owner no longer reports the topic, the topic has moved back to its previous owner.
  for (auto& [entry, broker, topic, json] : std::exchange(previous_owner_reports_, {})) {
    if (entry->broker_stats.at_ms != state_.now) store_broker_stats_topic(*entry, broker, std::move(topic), json);
  }
}

void TopicIngester::schedule_largest_topics() {
  constexpr double kMinShare = 0.02;
  constexpr double kMinPartitionShare = 0.005;
  constexpr double kMinBytes = 1 << 20;
  const auto entries = state_.topics.entries();
  const auto is_loaded = [&](const auto* entry) { return entry->broker_stats.at_ms == state_.now; };
  const auto acknowledged = [&](const auto* entry) {
    return is_loaded(entry) ? std::max(0.0, static_cast<double>(entry->storage_bytes - entry->backlog_bytes)) : 0;
  };
  double total = 0;
  for (const auto* entry : entries) total += is_loaded(entry) ? static_cast<double>(entry->storage_bytes) : 0;
  const auto threshold = std::max(kMinBytes, kMinShare * total);
  for (auto begin = entries.begin(), end = begin; begin != entries.end(); begin = end) {
    const bool is_partition = (*begin)->is_partition;
    const auto topic = is_partition ? model::without_partition((*begin)->name) : std::string_view((*begin)->name);
    double sum = acknowledged(*end++);
    while (is_partition && end != entries.end() && model::without_partition((*end)->name) == topic)
      sum += acknowledged(*end++);
    const auto* largest = sum >= threshold ? *std::ranges::max_element(begin, end, {}, acknowledged) : nullptr;
    for (auto* entry : std::ranges::subrange(begin, end)) {
      const bool large = entry == largest || (largest != nullptr && acknowledged(entry) >= kMinPartitionShare * total);
      if (is_loaded(entry) && std::exchange(entry->among_largest_topics, large) != large)
        schedule_after_broker_stats(*entry, /*force=*/false, state_.now, intervals_.for_topic(*entry));
    }
  }
}

void TopicIngester::store_broker_stats_topic(topics::TopicRecord& entry, const std::string& broker,
                                             pulsar::BrokerStatsTopic&& topic, std::string_view json) {
  const auto now = state_.now;
  if (!reserve_or_keep_size(state_.topics, entry, topic)) return entry.mark_loaded(broker, now);
  const auto epoch = entry.epoch;
  const bool is_new = !entry.broker_stats.response && !entry.restored.unpack().seen_ms;
  const bool after_gap = needs_stats_after_gap(entry);
  if (!state_.options.remember_consumers) json = {};  // skips decoding the consumer identities
  const Duration stats_period = state_.topology.stats_period();
  const StorageSample storage_before = storage_in_broker_stats(entry, stats_period);
  const bool changed =
      entry.ingest_broker_stats(std::move(topic), broker, now, stats_period, json, state_.options.metadata_keys);
  note_writes(state_, entry.ns, storage_before, storage_in_broker_stats(entry, stats_period));
  if (state_.options.replay) return;
  if (entry.epoch != epoch) state_.brokers.count_reload(broker);
  schedule_after_broker_stats(entry, changed || after_gap, now, intervals_.for_topic(entry));
  // Count the new topics whose history should be restored from Prometheus.
  if (is_new && entry.looks_unhealthy()) ++state_.new_topics;
}

Result<void> TopicIngester::ingest(const model::Exchange& exchange, const pulsar::Route& route) {
  const bool is_info = route.endpoint == pulsar::Endpoint::kInternalInfo;
  // The ledger scan also requests internal-info for unlisted topics. That must not add them to the cache.
  const bool unlisted = is_info && !state_.options.replay && state_.topics.find(route.topic) == nullptr;
  auto* entry = unlisted ? nullptr : state_.topics.find_or_add_topic(route.topic);
  if (entry == nullptr) {
    // Use the internal-info of __change_events even if a filter excludes that topic, because it shows whether the
    // namespace has loaded topics.
    const bool is_events =
        is_info && exchange.status == 200 && route.topic == state_.namespace_loads.change_events_topic(route.ns);
    return is_events ? ingest_info(nullptr, exchange, route) : Result<void>{};
  }
  entry->note_request();
  if (exchange.status != 200) {
    ingest_failure(*entry, exchange, route.endpoint);
    return {};
  }
  if (route.endpoint == pulsar::Endpoint::kStats) return ingest_stats(*entry, exchange);
  return is_info ? ingest_info(entry, exchange, route) : ingest_internal_stats(*entry, exchange);
}

Result<void> TopicIngester::ingest_stats(topics::TopicRecord& entry, const model::Exchange& exchange) {
  auto stats = pulsar::decode_topic_stats(exchange.body);
  if (!stats) ++entry.schedule.failures;
  // Update the schedule even in a replay, because the refresh interval determines how long a response counts as fresh.
  // Skip a second stats response in the same poll, which only adds the age of the backlog.
  if (entry.stats.at_ms != state_.now) schedule_after_inspection(entry, state_.now, intervals_.for_topic(entry));
  if (!stats) return stats.error();
  // Without broker stats, only this response shows which subscriptions have consumers.
  if (state_.access.is_per_topic() && !reserve_or_keep_size(state_.topics, entry, *stats)) return {};
  if (!state_.topics.charge(entry, *stats)) return result_of_refusal(state_.topics, entry);
  if (pulsar::requests_backlog_age(exchange.path)) entry.mutable_rare().backlog_age_read_ms = state_.now;
  if (state_.options.remember_consumers && has_durable_consumer(*stats)) {
    // Merge with the consumer identities that were read earlier, so that a subscription whose consumer has just
    // disconnected keeps that consumer's identity.
    auto consumers = pulsar::decode_consumers(exchange.body, state_.options.metadata_keys);
    consumers.merge(entry.new_consumers.unpack());
    entry.new_consumers = consumers;
  }
  const StorageSample storage_before = storage_in_topic_stats(entry);
  const std::int64_t storage_bytes = stats->storage_bytes;
  const std::int64_t messages_in = stats->messages_in;
  entry.ingest_stats(std::move(*stats), state_.now);
  note_writes(state_, entry.ns, storage_before, {state_.now, entry.epoch, storage_bytes, messages_in});
  entry.load_hint = pulsar::LoadHint::kLoaded;
  entry.schedule_info_for_new_subscriptions(state_.clocks.broker_offset(exchange.name));
  return {};
}

Result<void> TopicIngester::ingest_internal_stats(topics::TopicRecord& entry, const model::Exchange& exchange) {
  auto internal = pulsar::decode_internal_stats(exchange.body);
  const bool fits = internal && state_.topics.charge(entry, *internal);
  // A refusal counts as a failure, so that the request is repeated once healthy topics have made room.
  const bool is_settled = fits || (internal && state_.topics.is_inspection_optional(entry));
  entry.schedule.failures = is_settled ? 0 : entry.schedule.failures + 1;
  if (!internal) return internal.error();
  if (!fits) return result_of_refusal(state_.topics, entry);
  const bool per_topic = state_.access.is_per_topic();
  entry.may_need_protection |=
      !pulsar::shadow_topics(*internal, state_.topology.defaults().cursor_names.replicator_prefix).empty();
  entry.ingest_internal_stats(std::move(*internal), state_.now);
  if (state_.options.replay || (!per_topic && entry.broker_stats.at_ms != state_.now)) return {};

  // If the topic was loaded after the request was sent, the request caused the load. Count each load once.
  const OptionalTime sent_ms = later_of(state_.now, entry.inspection_sent_ms - Duration{kClockToleranceMs});
  const auto load_ms = per_topic ? last_load_ms_without_broker_stats(entry) : last_load_ms(entry);
  if (is_at_or_before(sent_ms + state_.clocks.broker_offset(exchange.name), load_ms) &&
      is_newer(load_ms, entry.rare().triggered_load_ms)) {
    entry.mutable_rare().triggered_load_ms = load_ms;
    ++state_.triggered_topic_loads;
  }
  return {};
}

Result<void> TopicIngester::ingest_info(topics::TopicRecord* entry, const model::Exchange& exchange,
                                        const pulsar::Route& route) {
  auto info = pulsar::decode_internal_info(exchange.body);
  if (!info) {
    if (entry != nullptr)
      schedule_after_failed_info(*entry, state_.now, intervals_.for_topic(*entry), /*is_outage=*/false);
    return info.error();
  }
  if (entry != nullptr) schedule_after_info(*entry, state_.now, intervals_.for_topic(*entry));
  state_.metadata_read_ms = state_.now;
  state_.namespace_loads.on_internal_info(route.ns, route.topic, *info);
  if (entry == nullptr) return {};
  bool is_unloaded = entry->missing_since_ms.has_value();
  if (state_.access.is_per_topic()) is_unloaded = pulsar::infer_load_state(*info) != pulsar::LoadHint::kLoaded;
  if (!state_.topics.reserve(*entry, *info, is_unloaded)) return {};
  if (!state_.topics.charge(*entry, *info)) {
    topics::Schedule& schedule = entry->mutable_rare().info_schedule;
    schedule.forced = true;
    schedule.interval = std::min(schedule.interval, intervals_.for_topic(*entry).anomaly);
    return result_of_refusal(state_.topics, *entry);
  }
  if (state_.access.is_per_topic()) update_load_hint(*entry, *info);
  if (entry->missing_since_ms) entry->mutable_rare().info_schedule.interval = intervals_.for_topic(*entry).unloaded;
  entry->ingest_info(std::move(*info), state_.now);
  return {};
}

void TopicIngester::update_load_hint(topics::TopicRecord& entry, const pulsar::InternalInfo& info) {
  using pulsar::LoadHint;
  // Measure how long it takes to read every topic once. Leave out system topics, because __change_events is read more
  // often than the others.
  if (!entry.system) state_.sweep_timer.on_topic_read(state_.now, state_.previous_poll_ms, entry.info.at_ms);
  entry.load_hint = pulsar::infer_load_state(info);
  // Updating subscription properties can make a loaded topic look unloaded in its metadata. Treat a topic that had
  // consumers as still loaded, so that an active subscription is not reported as inactive. At worst, the next stats
  // request loads the topic once.
  if (entry.load_hint == LoadHint::kUnloaded && entry.stats.response &&
      has_durable_consumer(entry.stats.response.unpack()))
    entry.load_hint = LoadHint::kLoaded;
  if (entry.load_hint != LoadHint::kUnknown || state_.options.load_topics) return;
  // The topic may be unloaded, so its stats will not be requested again. Drop the cached stats. Otherwise Tidemark
  // would keep reporting outdated counters and readers that have disconnected.
  entry.has_delayed_messages = false;
  entry.stats = {};
  entry.internal = {};
}

void TopicIngester::ingest_failure(topics::TopicRecord& entry, const model::Exchange& exchange,
                                   pulsar::Endpoint endpoint) {
  using pulsar::Endpoint;
  // Without writable bookies, internal-info also returns HTTP 500 for a topic that exists.
  const bool may_be_deleted = endpoint == Endpoint::kInternalInfo &&
                              may_mean_topic_not_found(exchange.status, exchange.reason) &&
                              (exchange.status == 404 || !state_.bookies.has_unwritable_bookie());
  if (may_be_deleted) {  // A new topic list can confirm the deletion.
    state_.topology.list_topics_soon(entry.ns);
    if (!entry.rare().not_found_since_ms) entry.mutable_rare().not_found_since_ms = state_.now;
    entry.mutable_rare().not_found_ms = state_.now;
  }
  const bool is_only_source = endpoint == Endpoint::kStats && state_.access.is_per_topic();
  if (is_only_source && exchange.too_large) entry.has_too_large_stats = true;
  if (state_.options.replay) return;
  if (endpoint == Endpoint::kInternalInfo)
    return schedule_after_failed_info(entry, state_.now, intervals_.for_topic(entry), /*is_outage=*/!may_be_deleted);
  // Ignore the failure of a second stats request in this poll. It only asked for the age of the backlog.
  if (endpoint == Endpoint::kStats && entry.stats.at_ms == state_.now) return;
  const bool may_be_temporary = exchange.status == 0 || exchange.status == 429 || exchange.status >= 500;
  const auto& intervals = intervals_.for_topic(entry);
  if (endpoint == Endpoint::kStats) {
    schedule_after_inspection(entry, state_.now, intervals);
    if (may_be_temporary) entry.schedule.interval = std::min(entry.schedule.interval, intervals.anomaly);
    return;
  }
  if (!may_be_temporary) return;
  ++entry.schedule.failures;
  // Reschedule the topic here, because the stats request that normally does so may be skipped after this failure.
  schedule_after_inspection(entry, state_.now, intervals);
}

}  // namespace tidemark::inventory
