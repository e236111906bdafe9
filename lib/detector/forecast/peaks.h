#pragma once
// Predicts the daily fluctuation of a disk from its history. All functions only read the store.

#include <optional>

#include "detector/forecast/trend.h"
#include "history/series/time_series_store.h"
#include "model/results/forecast.h"

namespace tidemark::detector {

// Returns how far open ledgers and deleted data lift the disk's daily high above its present usage, apart from the
// topics' own cycle. It is negative while deleted data awaits its compaction. Only a peak that came on both of the last
// two days counts, so the result is empty with less history.
std::optional<double> daily_peak(const results::Disk& disk, const results::Growth& growth,
                                 const history::TimeSeriesStore& store, Duration day);

// True if the disk has risen to about its present usage before, by at least half of `rise`. A batch rises for less than
// kRecentTrendWindow, and needs one such peak in the last week. A longer rise needs one around this time on each of the
// last two days. `usage` is the disk's usage_history(), and must not be empty.
bool is_routine_rise(const results::Disk& disk, const UsageSeries& usage, const RecentRise& rise);

}  // namespace tidemark::detector
