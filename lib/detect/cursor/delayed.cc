// The `delayed` state: the whole backlog consists of delayed messages that are not yet due.
//
// The number of delayed messages comes from the cursor's history, because a reloaded topic reports 0 until a consumer
// connects. If the backlog count is newer than that number, the two cannot be compared and the previous poll's result
// is kept.
#include "detect/cursor/states.h"

namespace tidemark::detect::states {

bool is_delayed(const CursorContext& c) {
  const auto delayed = c.history.delayed_entries.value_or(0);
  const auto outstanding = c.cursor.backlog_entries.value_or(c.pin.entries.value_or(0));
  const bool in_use = c.cursor.consumers.value_or(0) > 0 || !c.inactive_for(c.thresholds.abandoned_after);
  const bool unloaded = c.topic.loaded == model::Loaded::kNo;
  const bool compared = unloaded || (c.cursor.stats_at_ms != 0 && c.cursor.stats_at_ms >= c.cursor.backlog_at_ms);
  const bool was_delayed = c.history.state == model::State::kDelayed;
  const bool all = compared || !c.history.evaluated ? delayed >= outstanding : was_delayed;
  return delayed > 0 && outstanding > 0 && all && in_use;
}

}  // namespace tidemark::detect::states
