#pragma once
// Records over time how many bytes each namespace stores on bookies, and why. Sizes are logical (one replica) and
// exclude tiered storage.

#include <string>
#include <string_view>

#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "results/evaluation.h"

namespace tidemark::detect {

using results::kBacklogCauses;
using results::StorageCause;

// Return the names of the time series that hold a namespace's stored bytes: all of them, the acknowledged ones, and
// those of one of the kBacklogCauses.
std::string total_series(std::string_view ns);
std::string acknowledged_series(std::string_view ns);
std::string backlog_series(StorageCause cause, std::string_view ns);

// Adds a sample to the time series of each namespace.
void observe_stored(const results::Evaluation& evaluation, const Thresholds& thresholds,
                    history::TimeSeriesStore& store);

}  // namespace tidemark::detect
