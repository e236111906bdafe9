#pragma once
// Predicts the daily fluctuation of a disk from its history. All functions only read the store.

#include <optional>

#include "history/series/time_series_store.h"
#include "model/results/forecast.h"

namespace tidemark::detector {

// Returns how far open ledgers and deleted data lift the disk's daily high above its present usage, apart from the
// topics' own cycle. It is negative while deleted data awaits its compaction. Only a peak that came on both of the last
// two days counts, so the result is empty with less history.
std::optional<double> daily_peak(const results::Disk& disk, const results::Growth& growth,
                                 const history::TimeSeriesStore& store, Duration day);

// True if the disk was at least as full as now in the last week, apart from the last kRecentTrendWindow.
bool was_as_full_last_week(const results::Disk& disk, const history::TimeSeriesStore& store);

// True if the disk also rose to about its present usage around this time on each of the last two days, by at least
// half of `rise`. That rise is then routine.
bool is_daily_peak(const results::Disk& disk, double rise, const history::TimeSeriesStore& store);

}  // namespace tidemark::detector
