#include "model/results/trim_order.h"

#include <algorithm>

namespace tidemark::results {

TrimOrder::TrimOrder(const Topic& partition) : partition_(partition) {
  for (const auto& cursor : partition.cursors) {
    if (cursor.kind != model::CursorKind::kReader) slowest_first_.push_back(&cursor);
  }
  // Sort the cursors from slowest to fastest, by the deletable bytes before their positions. If that number is unknown,
  // the cursor has passed a ledger of unknown size, and sorts last.
  std::ranges::sort(slowest_first_, {},
                    [](const auto* one) { return one->freed_without_slower_cursors_bytes.value_or(INT64_MAX); });
}

std::optional<std::int64_t> TrimOrder::freed_by(const IsRemoved& is_removed) const {
  const bool has_positions = !slowest_first_.empty() && slowest_first_.front()->freed_without_slower_cursors_bytes;
  if (!has_positions) {
    // Without cursor positions, fall back to the reclaimable bytes saved by an earlier poll. That value was computed
    // for the reclaimable subscriptions, so it is valid only if the caller removes the same subscriptions.
    const bool matches_saved_size = std::ranges::all_of(slowest_first_, [&](const auto* cursor) {
      return cursor->state == model::State::kOk || is_removed(*cursor) == is_reclaimable(*cursor);
    });
    return matches_saved_size ? partition_.totals.pinned.reclaimable_bytes : std::nullopt;
  }
  for (const auto* cursor : slowest_first_) {
    if (!is_removed(*cursor)) return cursor->freed_without_slower_cursors_bytes.get();
  }
  return slowest_first_.front()->freed_without_any_cursor_bytes.get();
}

}  // namespace tidemark::results
