#pragma once
// What bookies' read-ahead caches are worth, from one look to the next.

#include <vector>

#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Takes the counters of the bookies that answered. Those whose cache is worth next to nothing, by name.
std::vector<model::CacheThrash> observe_read_caches(const model::Snapshot& snapshot, const Thresholds& limits,
                                                    history::TimeSeriesStore& figures);

}  // namespace tidemark::detect
