// The `stalled` state: the broker should be advancing the cursor but is not. Covers replication, compaction,
// deduplication snapshots, and dispatch to consumers that have available permits.
#include <algorithm>

#include "detect/cursor/states.h"
#include "model/policies.h"

namespace tidemark::detect::states {
namespace {

constexpr Duration kReplicatorStallTime{15LL * 60000};
constexpr std::int64_t kDefaultDedupInterval = 1000;  // default of brokerDeduplicationEntriesInterval
constexpr std::int64_t kOverdueFactor = 2;

// True if the cursor has had a backlog for `length` and its position was read during that time.
bool had_backlog_for(const CursorContext& c, Duration length) {
  const auto start = c.history.backlog.samples.before(c.cursor.backlog_at_ms - length.count());
  return start && c.cursor.position_at_ms >= start->at;
}

// The broker does not report when a replicator disconnected. If it already was disconnected when Tidemark first read
// its position, use the time for which it has replicated nothing. A topic load disconnects it briefly, so count only
// the time since the load.
bool was_stopped_before_first_poll(const CursorContext& c, Duration length) {
  if (!is_at_or_before(c.history.dispatch.disconnected_since_ms, c.history.position.first_read_ms)) return false;
  const auto waiting_ms = c.oldest ? not_before(c.topic.epoch_started_ms, c.oldest->published_ms) : std::nullopt;
  return is_at_or_before(waiting_ms + length, c.cursor.position_at_ms) || c.stationary_for(length);
}

bool replicator_stalled(const CursorContext& c) {
  if (c.cursor.backlog_entries.value_or(0) <= 0 || !c.backlog_fresh) return false;
  const auto length = std::min(kReplicatorStallTime, c.thresholds.stuck_after);
  const bool stays_disconnected = is_at_or_before(c.history.dispatch.disconnected_since_ms + length, c.now);
  const bool falls_behind = has_growing_backlog(c) && c.stationary_for(length) && had_backlog_for(c, length);
  return stays_disconnected || falls_behind || was_stopped_before_first_poll(c, length);
}

bool stuck_for_long(const CursorContext& c) {
  return c.pins == true && c.stationary_for(c.thresholds.internal_stuck_after) && !c.within_usual_gap();
}

// Without a compaction threshold, compaction is triggered manually, so only a time limit applies.
bool compaction_stalled(const CursorContext& c) {
  const auto threshold = model::compaction_threshold_of(c.snapshot, c.topic).value.value_or(0);
  if (threshold <= 0) return stuck_for_long(c);
  return c.pin.bytes.value_or(0) > kOverdueFactor * threshold && c.stationary_for(c.thresholds.stuck_after);
}

// Deduplication snapshots are triggered by entry count, so on a quiet topic the cursor may not move for months.
bool dedup_stalled(const CursorContext& c) {
  const auto interval = c.snapshot.defaults.dedup_interval_entries.value_or(kDefaultDedupInterval);
  return c.pin.entries.value_or(0) > kOverdueFactor * interval && c.stationary_for(c.thresholds.stuck_after);
}

bool has_permits(const model::Consumer& consumer) { return consumer.available_permits > 0; }

bool has_undispatched_entries(const CursorContext& c) {
  return history::has_unread_entries(c.topic, c.cursor) && c.cursor.backlog_entries.value_or(0) > c.delayed_entries();
}

// True if a consumer is ready for entries that the broker has not dispatched, and has been from `since` for `length`.
bool awaits_dispatch(const CursorContext& c, OptionalTime since, Duration length) {
  if (!c.details_fresh || !c.position_fresh || c.cursor.rate_out > 0) return false;
  return is_at_or_before(since + length, c.history.dispatch.read_ms) && has_undispatched_entries(c) &&
         has_available_permits(c.cursor);
}

bool dispatch_stalled(const CursorContext& c) {
  // On a quiet topic, a transaction that has just begun looks like a long stall, so only its own time counts.
  if (c.topic.open_transactions > 0 && c.history.verdict.state != model::State::kStalled)
    return waits_for_transaction(c, c.thresholds.stuck_after);
  return awaits_dispatch(c, c.history.dispatch.unchanged_since_ms, c.thresholds.stuck_after);
}

}  // namespace

bool has_growing_backlog(const CursorContext& c) {
  const auto entries = c.cursor.backlog_entries.value_or(0);
  return entries > c.history.backlog.at_stop.value_or(entries);
}

bool is_shared(const model::CursorView& cursor) { return cursor.type.ends_with("Shared"); }

bool waits_for_transaction(const CursorContext& c, Duration length) {
  return awaits_dispatch(c, c.history.dispatch.transaction_wait_since_ms, length);
}

bool has_available_permits(const model::CursorView& cursor) {
  const auto& list = cursor.consumer_list;
  if (list.empty()) return false;
  if (is_shared(cursor)) return std::any_of(list.begin(), list.end(), has_permits);
  const auto active = std::ranges::find(list, cursor.active_consumer, &model::Consumer::name);
  if (active != list.end()) return has_permits(*active);
  return std::all_of(list.begin(), list.end(), has_permits);
}

bool is_stalled(const CursorContext& c) {
  switch (c.cursor.kind) {
    case model::CursorKind::kSubscription:
      return dispatch_stalled(c);
    case model::CursorKind::kReplicator:
      return replicator_stalled(c);
    case model::CursorKind::kCompaction:
      return compaction_stalled(c);
    case model::CursorKind::kDedup:
      return dedup_stalled(c);
    case model::CursorKind::kSystem:
      return stuck_for_long(c);
    case model::CursorKind::kReader:
      break;
  }
  return false;
}

}  // namespace tidemark::detect::states
