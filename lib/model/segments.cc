#include "model/segments.h"

#include <algorithm>

namespace tidemark::model {

SegmentProgress progress_between(std::span<const SegmentCursor> before, std::span<const SegmentCursor> after) {
  auto progress = SegmentProgress::kNone;
  for (const auto& now : after) {
    const auto old = std::ranges::lower_bound(before, now.segment, {}, &SegmentCursor::segment);
    const bool known = old != before.end() && old->segment == now.segment;
    if (now.had_consumer && !(known && old->had_consumer)) return SegmentProgress::kClient;
    if (!known) continue;
    // A batch of messages is one entry, so new messages prove only that the backlog should have grown by one.
    const bool published = old->messages_in > 0 && now.messages_in > old->messages_in;
    if (now.backlog_entries >= old->backlog_entries + (published ? 1 : 0)) continue;
    if (!now.has_expired) return SegmentProgress::kClient;
    progress = SegmentProgress::kExpiry;
  }
  return progress;
}

}  // namespace tidemark::model
