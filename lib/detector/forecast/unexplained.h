#pragma once
// Measures the growth of the disks that the topics' projections do not cover. Rates are fractions of the disk size per
// day. All functions only read the store.
//
// Two kinds of noise look like such growth. Deleted data comes and goes with compactions, so a rise must stand out
// from that fluctuation. And each ledger lands on random bookies, so one disk can gain what the others lose. A rise
// therefore counts if the sum of all disks shows it too, or if it is too large for chance.
//
// If a disk has unmonitored topics, these functions subtract no topic data, and so measure all of its growth. That
// needs only the disk's own history, which can be restored from Prometheus.

#include <span>
#include <vector>

#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/results/forecast.h"

namespace tidemark::detector {

// The share by which the disks can grow faster than the topics' data: indexes, entry headers, and deleted data that is
// not worth compacting.
inline constexpr double kMaxBookieOverhead = 0.25;

// Sets each disk's `unexplained_per_day`: its daily growth beyond that of the topics' data. Sets `trend_per_day`
// instead if the disk has unmonitored topics. Skips disks whose usage history is shorter than two thirds of
// detect.disk_min_history.
void measure_unexplained_growth(std::span<results::DiskForecast> disks, const history::TimeSeriesStore& store,
                                const Thresholds& thresholds);

// Returns the daily growth beyond the topics' data, averaged over the ledger disks, that has lasted for half of
// detect.disk_window. Returns 0 if bookie overhead for new topic data, such as indexes, can account for it.
double lasting_unexplained_rate(std::span<const results::DiskForecast> disks, const history::TimeSeriesStore& store,
                                const Thresholds& thresholds);

// Returns, for each of forecast_days(), how much the daily fluctuation from open ledgers and compactions adds to the
// disk's usage. Uses the median daily pattern of the last week. Higher peaks that occurred on only some days are
// expected again within three days. The result is empty with less than two days of history. Call
// measure_unexplained_growth() first. `gained_bytes` is the topics' growth in Scenario::kJobsReturn.
std::vector<double> daily_peaks(const results::DiskForecast& disk, std::span<const double> gained_bytes,
                                const history::TimeSeriesStore& store, Duration day);

}  // namespace tidemark::detector
