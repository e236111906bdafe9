// States of a subscription that has no consumers: abandoned, idle and unused.
#include "detect/cursor/states.h"

namespace tidemark::detect::states {
namespace {

bool candidate(const CursorContext& c) { return c.cursor.kind == model::CursorKind::kSubscription && c.consumerless(); }

}  // namespace

bool is_abandoned(const CursorContext& c) {
  if (c.is_leftover_of_unknown_size()) return c.cursor.position_is_lower_bound || c.has_backlog() == true;
  return candidate(c) && c.position_fresh && c.pins == true && c.inactive_for(c.thresholds.abandoned_after) &&
         !c.within_usual_gap();
}

bool is_idle(const CursorContext& c) { return candidate(c) && c.has_backlog() == true; }

bool is_unused(const CursorContext& c) {
  if (c.is_leftover_of_unknown_size()) return true;
  return candidate(c) && c.position_fresh && c.pins == false && c.inactive_for(c.thresholds.abandoned_after) &&
         !c.within_usual_gap();
}

}  // namespace tidemark::detect::states
