#include "history/cursor/legacy_cursors.h"

namespace tidemark::history {

void LegacyCursors::add(const Observation& segment, const CursorHistory& history) {
  const model::Inactivity own = history.inactivity(backlog_start(segment.topic, segment.cursor));
  auto& merged =
      cursors_.try_emplace({segment.topic.segment_of, segment.cursor.name}, MergedHistory{own}).first->second;
  ++merged.segments;
  // The subscription counts as inactive only since it has been inactive on all partitions.
  const auto later_if_both_known = [](OptionalTime a, OptionalTime b) { return b ? not_before(a, b) : b; };
  auto& all = merged.inactivity;
  all = {later_of(all.used_ms, own.used_ms), later_if_both_known(all.since_ms, own.since_ms),
         later_if_both_known(all.confirmed_since_ms, own.confirmed_since_ms)};
  const auto consumer = history.consumers.last();
  if (consumer && (!merged.consumer || consumer->seen_ms > merged.consumer->seen_ms)) merged.consumer = consumer;
}

void LegacyCursors::copy_to_scalable_cursor(Observation& scalable, ConsumerHistory& consumers) const {
  const auto found = cursors_.find({scalable.topic.name, scalable.cursor.name});
  if (found == cursors_.end()) return;
  const auto& [inactivity, segments, consumer] = found->second;
  if (consumer && !consumers.last()) consumers.set_last_consumer(*consumer, consumer->seen_ms);
  // Copy the inactivity only if the subscription exists solely on the migrated partitions. Otherwise a client may have
  // used it on a segment that was created after the migration.
  if (!scalable.topic.has_unseen_segments && segments == scalable.cursor.segments.size())
    scalable.inactivity_on_legacy_segments = inactivity;
}

}  // namespace tidemark::history
