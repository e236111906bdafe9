#include "topics/merge_segments.h"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "base/rounded.h"
#include "pulsar/retention/pins.h"

namespace tidemark::topics {
namespace {

using model::CursorKind;
using model::CursorView;
using model::Loaded;
using model::TopicView;

// Ignores negative values, and saturates so that a faulty broker cannot cause an overflow.
void add_saturating(std::optional<std::int64_t>& sum, std::int64_t value) {
  constexpr std::int64_t kMax = std::int64_t{1} << 53;
  sum = std::min(kMax, sum.value_or(0) + std::clamp<std::int64_t>(value, 0, kMax));
}

// Returns when Tidemark last had current information about the segment's consumers.
OptionalTime consumers_known_at_ms(const SegmentView& part) {
  if (!part.view) return part.confirmed_unloaded_ms;
  const auto& view = *part.view;
  return view.loaded == Loaded::kNo ? view.confirmed_unloaded_ms : later_of(view.broker_stats_at_ms, view.stats_at_ms);
}

bool should_merge_cursor(const TopicView& segment, const CursorView& cursor) {
  if (cursor.kind == CursorKind::kReader) return segment.loaded != Loaded::kNo;
  return cursor.kind == CursorKind::kSubscription || cursor.consumers.has_value();
}

// Estimates a segment's mean entry size from its largest backlog, the only backlog whose size in bytes the broker
// reports.
double bytes_per_entry(const TopicView& segment) {
  std::int64_t largest = 1;
  for (const auto& cursor : segment.cursors) {
    if (cursor.kind != CursorKind::kReader) largest = std::max(largest, cursor.backlog_entries.value_or(0));
  }
  return static_cast<double>(std::max<std::int64_t>(0, segment.backlog_bytes.value_or(0))) /
         static_cast<double>(largest);
}

// Builds a subscription's cursor on one segment. An unloaded partition from before the topic's migration has no backlog
// count, so a lower bound is computed from its stored position.
model::SegmentCursor segment_cursor(const SegmentView& part, const CursorView& cursor, double entry_bytes) {
  const auto& segment = *part.view;
  model::SegmentCursor own{.segment = part.segment.id,
                           .backlog_entries = std::max<std::int64_t>(0, cursor.backlog_entries.value_or(0)),
                           .messages_in = segment.messages_in.value_or(0),
                           .had_consumer = !cursor.type.empty() && cursor.type != "None",
                           .read_ahead = cursor.read_ahead,
                           .created = part.segment.created_ms,
                           .has_expired = cursor.has_expired,
                           .published_by_ms = part.segment.sealed_ms,
                           .flow_ms = cursor.flow_ms};
  own.backlog_bytes = std::min(rounded(entry_bytes * static_cast<double>(own.backlog_entries)),
                               std::max<std::int64_t>(0, segment.backlog_bytes.value_or(0)));
  if (!cursor.mark_delete || cursor.position_is_lower_bound || cursor.position_outdated) return own;
  if (const auto* ledger = segment.ledgers.ledger_of_next_entry(*cursor.mark_delete);
      ledger != nullptr && ledger->closed_ms)
    own.published_by_ms = earlier_of(ledger->closed_ms, part.segment.sealed_ms);
  if (cursor.backlog_entries) return own;
  const auto pin = retention::pinned_at_least(segment.ledgers, *cursor.mark_delete);
  own.backlog_entries = *pin.entries;
  own.backlog_bytes = *pin.bytes;
  return own;
}

void add_cursor(const CursorView& cursor, const model::SegmentCursor& own, CursorView& merged) {
  merged.name = cursor.name;
  merged.kind = cursor.kind;
  merged.segments.push_back(own);
  add_saturating(merged.backlog_entries, own.backlog_entries);
  merged.load += cursor.load;
  // Take the highest consumer count of any segment, not the sum, because one client opens a consumer on each segment.
  merged.consumers = std::max(merged.consumers.value_or(0), cursor.consumers.value_or(0));
  if (cursor.consumers > 0) {
    merged.consumers_at_ms = later_of(merged.consumers_at_ms, cursor.consumers_at_ms);
    if (!merged.connected_since_ms || is_newer(merged.connected_since_ms, cursor.connected_since_ms))
      merged.connected_since_ms = cursor.connected_since_ms;
  }
  if (cursor.consumer_identity) merged.consumer_identity = cursor.consumer_identity;
  // The following fields are known only for legacy segments, which were partitions before the topic became scalable.
  merged.stats_at_ms = later_of(merged.stats_at_ms, cursor.stats_at_ms);
  merged.flow_ms = later_of(merged.flow_ms, cursor.flow_ms);
  merged.properties.insert(cursor.properties.begin(), cursor.properties.end());
}

void add_segment(const SegmentView& part, TopicView& topic, std::map<std::string_view, CursorView>& cursors) {
  const auto& segment = *part.view;
  const auto entry_bytes = bytes_per_entry(segment);
  std::int64_t backlog_bytes = 0;
  for (const auto& cursor : segment.cursors) {
    if (!should_merge_cursor(segment, cursor)) continue;
    const auto own = segment_cursor(part, cursor, entry_bytes);
    add_cursor(cursor, own, cursors[cursor.name]);
    if (cursor.kind != CursorKind::kReader) backlog_bytes = std::max(backlog_bytes, own.backlog_bytes);
  }
  topic.system = segment.system;
  topic.has_unseen_segments = topic.has_unseen_segments || !segment.total_bytes;
  add_saturating(topic.total_bytes, segment.total_bytes.value_or(segment.ledgers.sums().bytes));
  add_saturating(topic.backlog_bytes, backlog_bytes);
  if (segment.loaded == Loaded::kNo) return;
  add_saturating(topic.messages_in, segment.messages_in.value_or(0));
  add_saturating(topic.bytes_in, segment.bytes_in.value_or(0));
  topic.publishers = std::max(topic.publishers, segment.publishers);
  topic.rate_in += segment.rate_in;
}

}  // namespace

TopicView merge_segments(const std::string& name, std::span<const SegmentView> segments) {
  TopicView topic;
  topic.name = name;
  topic.ns = model::namespace_of(name);
  topic.scalable = true;
  std::map<std::string_view, CursorView> cursors;
  // The consumers are known only as of the oldest segment's report, and not at all if one segment has none.
  OptionalTime at_ms = segments.empty() ? std::nullopt : consumers_known_at_ms(segments.front());
  bool any_loaded = false;
  for (const auto& part : segments) {
    const OptionalTime known_ms = consumers_known_at_ms(part);
    if (is_newer(at_ms, known_ms)) at_ms = known_ms;
    any_loaded = any_loaded || (part.view && part.view->loaded != Loaded::kNo);
    if (!part.segment.legacy_topic.empty()) topic.migrated_from = model::without_partition(part.segment.legacy_topic);
    if (part.view) add_segment(part, topic, cursors);
    topic.has_unseen_segments = topic.has_unseen_segments || !part.view;
  }
  if (at_ms) topic.loaded = any_loaded ? Loaded::kYes : Loaded::kNo;
  topic.broker_stats_at_ms = at_ms;
  if (!any_loaded) topic.confirmed_unloaded_ms = at_ms;
  for (auto& [cursor_name, cursor] : cursors) {
    if (cursor.consumers == 0) cursor.consumers_at_ms = at_ms;
    cursor.backlog_at_ms = at_ms;
    cursor.missing_on_newest_segment =
        segments.back().view && cursor.segments.back().segment != segments.back().segment.id;
    topic.cursors.push_back(std::move(cursor));
  }
  return topic;
}

}  // namespace tidemark::topics
