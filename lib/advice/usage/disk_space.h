#pragma once
// Relates topic data to the bookies' disks. The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "advice/situation.h"
#include "detector/compaction/removal_outcome.h"
#include "model/results/evaluation.h"

namespace tidemark::advice {

// The size of some data, in both units. People are shown `topic_bytes`, and `disk_bytes` only as a percentage.
struct Size {
  std::int64_t topic_bytes = 0;  // as Pulsar counts it; 0 for data that is in no topic
  std::int64_t disk_bytes = 0;   // on the bookies, with all copies and entry headers

  Size& operator+=(const Size& other);
};

// True if `bytes` is at most 1% of `total`. The short report omits such sizes.
inline bool is_minor(std::int64_t bytes, std::int64_t total) { return bytes <= total / 100; }

// Formats `bytes` as a share of `total`, such as "82%" or "<1%". `total` must be positive.
std::string share_text(std::int64_t bytes, std::int64_t total);

// A set of cursors, as pairs of topic name (without "-partition-N") and cursor name.
using CursorSet = std::set<std::pair<std::string_view, std::string_view>>;

inline bool contains(const CursorSet& cursors, const model::CursorVerdict& cursor) {
  return cursors.contains({results::topic_of(cursor), cursor.cursor});
}

// Returns what is freed once `cursors` have caught up or are gone. Only the planner says what a plan frees.
model::FreedStorage freed_without(const Situation& situation, const CursorSet& cursors);

// Calls detector::predict_removal() for the situation's bookies.
detector::RemovalOutcome outcome_of(const Situation& situation, const model::FreedStorage& freed,
                                    std::int64_t deleted_bytes = 0);

// Returns the outcome of compacting the data that is already deleted.
detector::RemovalOutcome outcome_of_compaction(const Situation& situation);

}  // namespace tidemark::advice
