#include "history/cursor/legacy_cursors.h"

#include <algorithm>

#include "model/consumer_identity.h"

namespace tidemark::history {

void LegacyCursors::add(const model::TopicView& segment, const model::CursorView& cursor,
                        const CursorHistory& history) {
  auto& merged = cursors_[{segment.segment_of, cursor.name}];
  const auto own = last_activity(history, segment, cursor);
  auto& all = merged.activity;
  if (++merged.segments == 1) all = own;
  // An upper bound holds for the subscription only if every partition has one.
  const auto later = [](auto a, auto b) { return a && b ? std::max(a, b) : std::nullopt; };
  all.earliest = std::max(all.earliest, own.earliest);
  all.latest = later(all.latest, own.latest);
  all.confirmed = later(all.confirmed, own.confirmed);
  const auto consumer = history.last_consumer_identity();
  if (consumer && (!merged.consumer || consumer->seen_ms > merged.consumer->seen_ms)) merged.consumer = consumer;
}

void LegacyCursors::apply(const model::TopicView& topic, const model::CursorView& cursor,
                          CursorHistory& history) const {
  const auto found = cursors_.find({topic.name, cursor.name});
  if (found == cursors_.end()) return;
  const auto& [segments, activity, consumer] = found->second;
  if (consumer && history.last_consumer.empty()) {
    history.last_consumer = model::encode_consumer(*consumer);
    history.last_consumer_ms = consumer->seen_ms;
  }
  // A subscription that has a cursor on a successor has moved on, and may have been used there.
  if (history.activity || topic.has_unseen_segments || segments != cursor.segments.size()) return;
  history.activity_at_ms = activity.earliest;
  history.no_activity_since_ms = activity.latest;
  history.confirmed_since_ms = activity.confirmed;
}

}  // namespace tidemark::history
