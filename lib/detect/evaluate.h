#pragma once

#include "detect/naming/patterns.h"
#include "detect/thresholds.h"
#include "history/history.h"
#include "model/finding.h"
#include "model/snapshot.h"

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

}  // namespace tidemark::detect
