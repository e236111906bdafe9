#pragma once

#include <memory>
#include <span>
#include <string>

#include "model/topic_view.h"
#include "pulsar/segment_layout.h"

namespace tidemark::topics {

// What is known about one segment of a scalable topic. Times are on the local clock.
struct SegmentView {
  pulsar::Segment segment;
  std::shared_ptr<const model::TopicView> view = {};  // null if no response has described the segment
  // If `view` is null: when the stats of all brokers last showed that the segment is not loaded.
  OptionalTime confirmed_unloaded_ms = {};
};

// Merges the segments, which must be sorted by ID, into the view of the scalable topic `name`. Each subscription
// becomes one cursor, which counts as connected if any segment has a consumer. A count of zero consumers is only as
// recent as the least recently read segment. Thread-safe.
model::TopicView merge_segments(const std::string& name, std::span<const SegmentView> segments);

}  // namespace tidemark::topics
