#pragma once
// Records cluster throughput and recognizes outages, during which samples would distort trends.

#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::detect {

// Returns true if a broker became unavailable within the last day. After a day it is considered decommissioned.
bool is_broker_unavailable(const model::Snapshot& snapshot);

// Names of the throughput time series, in bytes per second.
inline constexpr const char* kPublished = "published";
inline constexpr const char* kDispatched = "dispatched";

// Records the publish and dispatch rates of this poll, except during an outage. A shard or the sidecars' companion
// sees only some topics, so it takes the bookies' write rate, which includes all copies, as the publish rate.
void observe_traffic(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                     const Thresholds& thresholds, history::TimeSeriesStore& store);

}  // namespace tidemark::detect
