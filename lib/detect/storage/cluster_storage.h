#pragma once

#include "history/series/time_series_store.h"
#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::detect {

// Sets `evaluation.storage.is_first_pass`, and records in `store` when the first pass has ended. All topics must have
// been evaluated. Requires exclusive access to both arguments.
void track_first_pass(history::TimeSeriesStore& store, results::Evaluation& evaluation);

// Compares the topic data with the bookies' disks: sets `disks` and `not_seen` in `evaluation.storage`. All topics must
// have been evaluated. Thread-safe for distinct evaluations.
void account_for_disks(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                       results::Evaluation& evaluation);

}  // namespace tidemark::detect
