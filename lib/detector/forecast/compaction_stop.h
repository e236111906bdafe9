#pragma once
// Without isForceGCAllowWhenNoSpace, a bookie suspends major compaction on a nearly full disk. That is the default, and
// the setting of Pulsar's tarball. The functions only read their arguments.

#include <functional>
#include <optional>

#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/bookie_view.h"
#include "model/results/evaluation.h"
#include "model/results/forecast.h"

namespace tidemark::detector {

// Returns nullopt if the bookie keeps compacting, if the deleted data that then stays cannot fill the disk, or if the
// disk has been above that usage for a day, so that its trends show the effect.
std::optional<results::CompactionStop> find_compaction_stop(const model::BookieView& bookie, const results::Disk& disk,
                                                            const results::Evaluation& evaluation,
                                                            const history::TimeSeriesStore& store,
                                                            const Thresholds& thresholds);

// Returns the days until the disk reaches its limit. `days_until` returns the days until it reaches a usage while the
// bookie still compacts, or results::kUnlimited.
double days_until_full(const results::DiskForecast& disk, const std::function<double(double usage)>& days_until);

}  // namespace tidemark::detector
