#pragma once

#include <cstddef>
#include <cstdint>

#include "detect/naming/patterns.h"
#include "detect/results/row_reuse.h"
#include "detect/thresholds.h"
#include "history/history.h"
#include "model/finding.h"
#include "model/snapshot.h"
#include "model/topics/topic_source.h"

namespace tidemark::detect {

// Returns the state of every cursor and the problems found in one poll. Evaluation has three steps:
//
//   1. Update: add the snapshot to `history`.
//   2. Run: classify the cursors and run the rules. This step only reads the history.
//   3. Commit: store the results in `history` for the next poll.
//
// Topic histories are stored serialized and decoded one at a time, so each topic passes through all three steps before
// the next one. Cluster-wide rules run last because they read the results of all topics.
//
// Snapshots must be passed in time order. Performs no I/O. The caller must have exclusive access to `history`.
model::Evaluation evaluate(const model::Snapshot& snapshot, history::History& history, const Patterns& patterns,
                           const Thresholds& thresholds);

// Finds the same results as evaluate() in a fraction of the memory and time. Topics are read one at a time from
// `topics`. Only those with a finding are put into `snapshot.topics` and Evaluation::cursors, up to about
// `max_detail_bytes`; the others keep just their TopicRow. Healthy topics keep their verdicts from `previous` while
// only their traffic changes; see RowReuse.
model::Evaluation evaluate_compact(model::Snapshot& snapshot, model::TopicSource& topics, history::History& history,
                                   const Patterns& patterns, const Thresholds& thresholds, PreviousPoll previous,
                                   std::size_t max_detail_bytes = SIZE_MAX);

}  // namespace tidemark::detect
