#pragma once
// Tracks cleanups: which cursors were deleted, how many bytes that should free, and how many were actually freed. The
// caller must have exclusive access to the history.

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "detect/cursor/cursor_context.h"
#include "detect/rules/rule.h"
#include "history/encoding/topic_memory.h"
#include "history/tombstone_evictor.h"
#include "results/evaluation.h"

namespace tidemark::detect {

using history::kShowRemoved;

// The abandoned and unused cursors of one topic, including silenced ones.
struct Leftovers {
  const model::TopicView& topic;
  const TrimView& trim;
  // The abandoned and unused cursors, as ascending indices into `trim.cursor_of`.
  const std::vector<std::size_t>& leftovers;
  std::span<const CursorContext> cursors;
  std::span<const model::CursorVerdict> verdicts;
};

// Records how many bytes the cursors deleted in this poll should free. Call before track_leftovers().
void account_for_removals(history::Topic& topic_history, TimeMs now);

// Stores how many bytes deleting the topic's abandoned and unused cursors would free, and starts counting deleted
// ledgers to measure the actual amount. `cursors` follows the order of `c.topic.cursors`.
void track_leftovers(const Leftovers& c, std::span<history::CursorHistory* const> cursors,
                     history::TopicHistory& topic_history);

// Stops measuring the bytes freed on a topic. Call when it has no abandoned, unused or recently deleted cursors.
void stop_reclaim_tracking(history::Topic& topic_history);

// Appends the recently deleted cursors that had a finding to `out.removed`. Returns false if there are none.
bool add_removed(std::string_view topic, const history::Topic& topic_history, TimeMs now, results::Evaluation& out);

// Marks all cursors of a deleted topic as removed and all of its ledgers as freed.
void mark_removed(history::Topic& topic_history, TimeMs now);

}  // namespace tidemark::detect
