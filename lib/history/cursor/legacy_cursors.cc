#include "history/cursor/legacy_cursors.h"

namespace tidemark::history {

void LegacyCursors::add(const Observation& segment, const CursorHistory& history) {
  const model::Inactivity own = history.inactivity(backlog_start(segment.topic, segment.cursor));
  auto& merged = cursors_.try_emplace({segment.topic.segment_of, segment.cursor.name}, Merged{own}).first->second;
  ++merged.segments;
  // The subscription has been inactive only if every partition has.
  const auto on_both = [](OptionalTime a, OptionalTime b) { return b ? not_before(a, b) : b; };
  auto& all = merged.inactivity;
  all = {later_of(all.used_ms, own.used_ms), on_both(all.since_ms, own.since_ms),
         on_both(all.confirmed_since_ms, own.confirmed_since_ms)};
  const auto consumer = history.consumers.last();
  if (consumer && (!merged.consumer || consumer->seen_ms > merged.consumer->seen_ms)) merged.consumer = consumer;
}

void LegacyCursors::pass_on(Observation& scalable, ConsumerHistory& consumers) const {
  const auto found = cursors_.find({scalable.topic.name, scalable.cursor.name});
  if (found == cursors_.end()) return;
  const auto& [inactivity, segments, consumer] = found->second;
  if (consumer && !consumers.last()) consumers.remember(*consumer, consumer->seen_ms);
  // Pass the inactivity on only if all of the subscription's cursors are on legacy segments. Otherwise it may have been
  // used on a newer segment.
  if (!scalable.topic.has_unseen_segments && segments == scalable.cursor.segments.size())
    scalable.on_legacy_segments = inactivity;
}

}  // namespace tidemark::history
