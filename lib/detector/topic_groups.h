#pragma once
// Decides the group of each subscription of a topic. Every output and the cleanup read the result in
// model::CursorVerdict::group.

#include <cstddef>
#include <span>
#include <vector>

#include "detector/cursor/cursor_context.h"
#include "detector/naming/origin.h"
#include "history/topic/learned_group.h"

namespace tidemark::detector {

// What later polls need to find the same groups, even after a cleanup has removed the evidence.
struct GroupMemory {
  std::vector<history::LearnedGroup> groups;
  std::vector<std::size_t> new_lookalikes;  // indices of cursors; see history::LastVerdict::is_lookalike
};

// Replaces the group that a verdict has by its name if the comparison with the topic's other subscriptions finds
// another. `verdicts` must be in the order of `cursors`, and `known` is GroupMemory::groups of the previous poll.
// Thread-safe.
GroupMemory assign_learned_groups(std::span<const CursorContext> cursors, const OriginPatterns& origins,
                                  const std::vector<history::LearnedGroup>& known,
                                  std::span<model::CursorVerdict> verdicts);

}  // namespace tidemark::detector
