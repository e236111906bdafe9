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
  const auto start = c.history.backlog.before(c.cursor.backlog_at_ms - length.count());
  return start && c.cursor.position_at_ms >= start->at;
}

// The broker does not report when a replicator disconnected. If it already was disconnected when Tidemark first read
// its position, use the time for which it has replicated nothing. A topic load disconnects it briefly, so count only
// the time since the load.
bool was_stopped_before_first_poll(const CursorContext& c, Duration length) {
  if (!c.position_fresh || c.history.disconnected_since_ms > c.history.first_position_ms) return false;
  const auto limit = c.cursor.position_at_ms - length.count();
  const bool old_backlog = c.oldest && c.oldest->at <= limit && c.topic.epoch_started_ms.value_or(c.now) <= limit;
  return old_backlog || c.stationary_for(length);
}

bool replicator_stalled(const CursorContext& c) {
  if (c.cursor.backlog_entries.value_or(0) <= 0 || !c.backlog_fresh) return false;
  const auto length = std::min(kReplicatorStallTime, c.thresholds.stuck_after);
  const auto disconnected = c.history.disconnected_since_ms;
  if (disconnected && (c.now - *disconnected >= length.count() || was_stopped_before_first_poll(c, length)))
    return true;
  const bool grew = c.history.backlog_at_stop && *c.cursor.backlog_entries > *c.history.backlog_at_stop;
  return grew && c.position_fresh && c.stationary_for(length) && had_backlog_for(c, length);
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
  const auto& read = c.cursor.read_position;
  if (!read || !c.topic.last_confirmed) return false;
  const bool unread = *read <= *c.topic.last_confirmed;
  return unread && c.cursor.backlog_entries.value_or(0) > c.history.delayed_entries.value_or(0);
}

// True if a consumer is ready for entries that the broker has not dispatched, and has been from `since` for `length`.
bool awaits_dispatch(const CursorContext& c, TimeMs since, Duration length) {
  if (!c.consumers_fresh || !c.details_fresh || !c.position_fresh || c.cursor.rate_out > 0) return false;
  return since != 0 && c.history.dispatch_ms - since >= length.count() && has_undispatched_entries(c) &&
         has_available_permits(c.cursor);
}

bool dispatch_stalled(const CursorContext& c) {
  // On a quiet topic, a transaction that has just begun looks like a long stall, so only its own time counts.
  if (c.topic.open_transactions > 0 && c.history.state != model::State::kStalled)
    return waits_for_transaction(c, c.thresholds.stuck_after);
  return awaits_dispatch(c, c.history.dispatch_unchanged_since_ms, c.thresholds.stuck_after);
}

}  // namespace

bool waits_for_transaction(const CursorContext& c, Duration length) {
  return awaits_dispatch(c, c.history.transaction_wait_since_ms, length);
}

bool has_available_permits(const model::CursorView& cursor) {
  const auto& list = cursor.consumer_list;
  if (list.empty()) return false;
  if (cursor.type == "Shared" || cursor.type == "Key_Shared") return std::any_of(list.begin(), list.end(), has_permits);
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
      return c.position_fresh && compaction_stalled(c);
    case model::CursorKind::kDedup:
      return c.position_fresh && dedup_stalled(c);
    case model::CursorKind::kSystem:
      return c.position_fresh && stuck_for_long(c);
    case model::CursorKind::kReader:
      break;
  }
  return false;
}

}  // namespace tidemark::detect::states
