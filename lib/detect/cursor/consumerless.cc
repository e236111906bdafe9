// States of a subscription that has no consumers: abandoned, idle and unused.
#include <algorithm>

#include "detect/cursor/message_age.h"
#include "detect/cursor/states.h"
#include "history/cursor/advance_cause.h"

namespace tidemark::detect::states {
namespace {

bool candidate(const CursorContext& c) { return c.cursor.kind == model::CursorKind::kSubscription && c.consumerless(); }

// Returns the latest time at which a client is known to have used the cursor. A topic load is not a use.
std::optional<TimeMs> last_known_use(const CursorContext& c) {
  const auto& cursor = c.cursor;
  auto used = c.activity.earliest;
  if (c.history.activity) used = std::max(used, std::optional(c.history.activity->latest));
  // An individually acknowledged entry was published, and therefore used, after the ledger before it was closed.
  if (!cursor.acked.empty())
    used = std::max(used, history::previous_ledger_close(c.topic.ledgers, cursor.acked.back().through));
  // An admin reset sets no timestamp, but it writes to the cursor ledger. A rollover writes only entry 0.
  const bool drained = cursor.expired_ms || c.history.expiry_moved_ms || c.history.eviction_moved_ms;
  if (cursor.cursor_state == "Open" && cursor.cursor_ledger_last_entry > 0 && !drained)
    used = std::max(used, cursor.ledger_switched_ms);
  return used;
}

bool has_no_recent_use(const CursorContext& c) {
  return last_known_use(c) <= c.now - c.thresholds.abandoned_after.count() && !c.within_usual_gap();
}

}  // namespace

bool is_abandoned(const CursorContext& c) {
  if (c.is_leftover_of_unknown_size()) return c.cursor.position_is_lower_bound || c.has_backlog() == true;
  return candidate(c) && c.pins_fresh && c.pins == true && c.inactive_for(c.thresholds.abandoned_after) &&
         !c.within_usual_gap();
}

bool is_idle(const CursorContext& c) { return candidate(c) && c.has_backlog() == true; }

bool is_suspect(const CursorContext& c) {
  return backlog_age(c, model::State::kIdle) >= c.thresholds.abandoned_after && has_no_recent_use(c);
}

std::optional<TimeMs> no_consumer_since(const CursorContext& c) {
  if (!candidate(c)) return std::nullopt;
  auto since = c.activity.confirmed.value_or(c.now);
  // The broker does not record when a consumer leaves. One that acknowledges nothing may have stayed until polling
  // began.
  if (c.cursor.flow_ms) since = std::max(since, c.history.first_position_ms);
  return std::min(since, history::no_consumer_since(c.topic, c.cursor).value_or(c.now));
}

bool is_dormant(const CursorContext& c) {
  constexpr Duration kMaxReconnectTime = std::chrono::hours{1};
  const Duration absence{c.now - no_consumer_since(c).value_or(c.now)};
  return absence >= std::min(kMaxReconnectTime, c.thresholds.abandoned_after) && has_no_recent_use(c);
}

bool is_unused(const CursorContext& c) {
  if (c.is_leftover_of_unknown_size()) return true;
  return candidate(c) && c.pins_fresh && c.pins == false && c.inactive_for(c.thresholds.abandoned_after) &&
         !c.within_usual_gap();
}

}  // namespace tidemark::detect::states
