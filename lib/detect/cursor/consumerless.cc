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

}  // namespace

bool is_abandoned(const CursorContext& c) {
  if (c.is_leftover_of_unknown_size()) return c.cursor.position_is_lower_bound || c.has_backlog() == true;
  return candidate(c) && c.pins_fresh && c.pins == true && c.inactive_for(c.thresholds.abandoned_after) &&
         !c.within_usual_gap();
}

bool is_idle(const CursorContext& c) { return candidate(c) && c.has_backlog() == true; }

bool is_suspect(const CursorContext& c) {
  const auto limit = c.thresholds.abandoned_after;
  return backlog_age(c, model::State::kIdle) >= limit && last_known_use(c) <= c.now - limit.count() &&
         !c.within_usual_gap();
}

bool is_unused(const CursorContext& c) {
  if (c.is_leftover_of_unknown_size()) return true;
  return candidate(c) && c.pins_fresh && c.pins == false && c.inactive_for(c.thresholds.abandoned_after) &&
         !c.within_usual_gap();
}

}  // namespace tidemark::detect::states
