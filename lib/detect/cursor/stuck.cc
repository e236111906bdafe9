// The `unacked_blocked` and `ack_hole` states: unacknowledged messages keep the mark-delete position from advancing.
#include <algorithm>

#include "detect/cursor/states.h"

namespace tidemark::detect::states {
namespace {

bool holds_unacked(const model::Consumer& consumer) {
  return consumer.unacked_messages > 0 && (consumer.blocked || consumer.available_permits <= 0);
}

// In a Key_Shared subscription one blocked consumer is enough, because no other consumer receives its keys.
bool consumers_are_blocked(const model::CursorView& cursor) {
  const auto& list = cursor.consumer_list;
  if (list.empty()) return false;
  if (cursor.type == "Key_Shared") return std::any_of(list.begin(), list.end(), holds_unacked);
  const auto stopped = [](const auto& consumer) { return consumer.blocked || consumer.available_permits <= 0; };
  return std::all_of(list.begin(), list.end(), stopped) && std::any_of(list.begin(), list.end(), holds_unacked);
}

bool can_be_stuck(const CursorContext& c) {
  const bool frozen = c.position_fresh && c.pins == true && c.stationary_for(c.thresholds.stuck_after);
  return frozen &&
         (c.cursor.kind == model::CursorKind::kSubscription || c.cursor.kind == model::CursorKind::kReplicator);
}

// A long transaction may hold the missing acknowledgments. Short ones cannot explain a lasting hole, even if they
// overlap so that one is always open.
bool has_long_transaction(const CursorContext& c) {
  return c.topic.open_transactions > 0 &&
         (c.topic.ended_transactions == 0 || waits_for_transaction(c, c.thresholds.stuck_after));
}

}  // namespace

bool is_unacked_blocked(const CursorContext& c) {
  const bool flagged = c.cursor.blocked_on_unacked && c.cursor.unacked_messages > 0;
  return can_be_stuck(c) && (flagged || (c.details_fresh && consumers_are_blocked(c.cursor)));
}

bool is_ack_hole(const CursorContext& c) {
  if (!can_be_stuck(c) || !c.hole || has_long_transaction(c)) return false;
  // Two kinds of holes are expected: delayed messages, and those left when Pulsar 2.x acknowledges replication markers.
  const bool delayed = c.history.delayed_entries.value_or(0) >= c.hole->entries;
  const bool markers = c.cursor.replicated && c.snapshot.version.starts_with("2.");
  return !delayed && !markers;
}

}  // namespace tidemark::detect::states
