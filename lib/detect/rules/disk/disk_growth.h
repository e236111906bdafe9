#pragma once
// What the growth of the bookies' disks is made of: what the namespaces store and what holds it there, garbage, copies
// of other bookies, and what none of these explains.

#include <vector>

#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Takes what bookies that answered hold, and how full all disks together are.
void observe_bookies(const model::Snapshot& snapshot, const Thresholds& limits, history::TimeSeriesStore& figures);

// Those that grow at present: all disks together, then the bookies of `disks` that do. Nothing where it is not known
// how much is published, or how a namespace that grows keeps what it stores, nor of a part of a cluster.
std::vector<model::DiskGrowth> disk_growths(const model::Snapshot& snapshot,
                                            const std::vector<model::DiskForecast>& disks,
                                            const history::TimeSeriesStore& figures, const Thresholds& limits);

}  // namespace tidemark::detect
