#include "model/results/topic.h"

#include "base/sorted.h"

namespace tidemark::results {

const model::CursorVerdict* Topic::find(std::string_view cursor) const {
  return find_sorted(cursors, cursor, &model::CursorVerdict::cursor);
}

TopicFlags TopicFlags::of(const Topic& topic) {
  TopicFlags flags;
  for (const model::CursorVerdict& verdict : topic.cursors) {
    flags.states.add(last_known_state(verdict));
    if (is_notable(verdict)) flags.notable = true;
    if (may_be_leftover(verdict)) flags.has_leftover = true;
    if (names_cursor(verdict.cause)) flags.has_named_cause = true;
    if (verdict.owner) flags.has_owner = true;
    if (verdict.restored_from_prometheus) flags.restored_from_prometheus = true;
  }
  flags.has_projection = topic.projection.has_value();
  flags.has_projected_backlog = topic.projection && !topic.projection->backlogs.empty();
  flags.needed_by_rule = topic.needed_by_rule;
  return flags;
}

}  // namespace tidemark::results
