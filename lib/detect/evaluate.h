#pragma once
// (Snapshot, History, Limits) -> Verdicts. Pure but for the history, which learns the snapshot first and remembers the
// state concluded for each cursor. Runs on the pool; whoever calls it owns the history meanwhile.

#include "detect/naming/patterns.h"
#include "detect/thresholds.h"
#include "history/history.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Observes `snapshot` and judges every cursor in it. Snapshots must come in the order of their times.
model::Evaluation evaluate(const model::Snapshot& snapshot, history::History& history, const Patterns& patterns,
                           const Thresholds& limits);

}  // namespace tidemark::detect
