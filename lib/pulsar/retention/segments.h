#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "model/snapshot.h"

namespace tidemark::retention {

// Estimates the bytes freed at each step if the cursors in `order`, given as indices into `topic.cursors`, are removed
// from a scalable topic one by one. On each segment, a removal frees the difference between the largest backlog before
// and after it. The estimate includes open ledgers, which are deleted only after they roll over. A result is empty if
// it depends on the age of ledgers, as it does under a retention policy. Thread-safe.
std::vector<std::optional<std::int64_t>> freed_from_segments(const model::Snapshot& snapshot,
                                                             const model::TopicView& topic,
                                                             const std::vector<std::size_t>& order);

}  // namespace tidemark::retention
