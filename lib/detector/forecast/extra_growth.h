#pragma once
// Compares the growth of all ledger disks together with the projection from the topics, to attribute it to a cause.

#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// The share by which the disks can grow faster than the topics' data: indexes, and deleted data that is not worth
// compacting.
inline constexpr double kMaxBookieOverhead = 0.25;

// Returns the growth that the projection does not explain. `evaluation.growth` and `evaluation.disks` must be set. Only
// reads the store.
results::ExtraGrowth measure_extra_growth(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                          const history::TimeSeriesStore& store, const Thresholds& thresholds);

}  // namespace tidemark::detector
