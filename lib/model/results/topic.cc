#include "model/results/topic.h"

#include <algorithm>

#include "base/sorted.h"

namespace tidemark::results {

const model::CursorVerdict* Topic::find(std::string_view cursor) const {
  return find_sorted(cursors, cursor, &model::CursorVerdict::cursor);
}

model::FreedStorage Topic::freed_without(const std::function<bool(const model::CursorVerdict&)>& is_removed) const {
  if (!freed.chains.empty()) return freed.without([&](std::size_t i) { return is_removed(cursors[i]); });
  // Without positions, only the size that an earlier poll saved is known. It is that of the reclaimable subscriptions.
  const bool matches_saved_size = std::ranges::all_of(cursors, [&](const model::CursorVerdict& cursor) {
    if (cursor.kind == model::CursorKind::kReader) return true;
    return is_removed(cursor) == is_reclaimable(cursor);
  });
  if (!matches_saved_size || !totals.pinned.reclaimable_bytes) return model::kUnknownSize;
  const std::int64_t bytes = *totals.pinned.reclaimable_bytes;
  const std::int64_t offloaded = std::min(bytes, totals.pinned.offloaded.reclaimable);
  return {.bytes = bytes, .offloaded_bytes = offloaded, .disk_bytes = totals.topics.disk_bytes_of(bytes - offloaded)};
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
