#pragma once

#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Sets `evaluation.storage.is_first_pass`, which is true while Tidemark is still reading the topics' sizes for the
// first time. Records the end of that phase in `store`, so that new topics do not restart it. All topics must have been
// evaluated. Requires exclusive access to both arguments.
void track_first_pass(history::TimeSeriesStore& store, results::Evaluation& evaluation);

// Splits the bookies' used disk space into topic data, deleted data and the rest, and notes what could not be measured.
// Writes to `evaluation.storage`. `evaluation.measured_disks` must be set. Thread-safe for distinct evaluations.
void break_down_disk_usage(const model::Snapshot& snapshot, results::Evaluation& evaluation);

}  // namespace tidemark::detector
