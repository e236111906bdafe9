#pragma once
// Records bookie disk usage and forecasts when the disks will be full. Usage is a fraction of the disk size (0 to 1);
// time series store it in millionths. Functions that take a mutable store need exclusive access to it.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "detect/rules/rule_state.h"
#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Name of the time series that holds the combined usage of all ledger disks.
inline constexpr const char* kAllDisks = "disks";

// Returns the name of the time series that holds the usage of one directory.
std::string disk_series(std::string_view bookie, std::string_view dir);

// Time series per bookie: the size of its live ledgers, and its counter of bytes re-replicated from other bookies.
inline constexpr SeriesTable kLiveBytes{"live"};
inline constexpr SeriesTable kRecoveredBytes{"recovered"};

// Returns the total increase of a kRecoveredBytes series, ignoring counter resets.
std::int64_t copied_bytes(std::span<const history::Point> points);

// Returns the name and usage of each ledger directory, followed by the index directories. The names refer to `bookie`.
std::vector<std::pair<std::string_view, double>> all_directories(const model::BookieView& bookie);
// Returns the usage above which a directory counts as full, or BookKeeper's default if it is not reported.
double usage_limit_of(const model::BookieView& bookie);
// Returns the usage of the bookie's fullest ledger directory, or nullopt if it is unknown.
std::optional<double> usage_of(const model::BookieView& bookie);
// Returns the usage of the bookie's fullest index directory, or nullopt if it is unknown or there is none.
std::optional<double> index_usage_of(const model::BookieView& bookie);
// Returns the mean usage of the bookie's ledger directories, or nullopt if it is unknown or the bookie is unreachable.
std::optional<double> mean_usage(const model::BookieView& bookie);
// Returns the mean usage of all reachable bookies, weighted by disk size if all sizes are known.
std::optional<double> cluster_usage(const model::Snapshot& snapshot);
// Returns the total disk size of all reachable bookies in bytes, or 0 if any size is unknown.
std::int64_t capacity_of(const model::Snapshot& snapshot);

// Records the combined usage of all ledger disks, and each bookie's live ledger size and re-replicated bytes.
void observe_bookies(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store);

// Records the usage of each ledger and index directory of every reachable bookie.
void observe_disks(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store);

// Returns true if the forecast is for an index directory.
inline bool is_index(const model::DiskForecast& forecast) { return forecast.dir.starts_with(model::kIndexDirPrefix); }

// A disk that is forecast to be full within this time has a finding.
inline constexpr Duration kForecastNotice = std::chrono::days{10};

// True if the disk reaches its limit within kForecastNotice, however short its trend is.
inline bool is_within_notice(const model::DiskForecast& forecast, TimeMs now) {
  return forecast.full_ms.value_or(INT64_MAX) <= now + kForecastNotice.count();
}

// Returns true if the forecast justifies an alert. A trend observed for N days is trusted N days ahead, or for
// kForecastNotice once it covers a weekly cycle.
bool is_within_horizon(const model::DiskForecast& forecast);

// True if the rise is so short and small that it may be the usual one between two compactions.
bool may_end_with_compaction(const model::DiskForecast& forecast);

// Sets DiskForecast::fills for disks that are forecast to fill up. When that is no longer forecast, the flag stays set
// for up to detect.disk_min_history plus one day, so that a quiet weekend does not clear it. It clears earlier if usage
// drops by more than half of its rise and more than its normal fluctuation.
void update_filling_state(std::vector<model::DiskForecast>& forecasts, const model::Snapshot& snapshot,
                          const Thresholds& thresholds, history::TimeSeriesStore& store);

// Returns true if the disk will be full within a day. For 12 hours after update_filling_state() last saw such a
// forecast, the limit is three days, so that slower growth at night does not resolve the alert.
bool is_imminent(const model::DiskForecast& forecast, TimeMs now, const history::TimeSeriesStore& store);

// Returns the forecast of the bookie's directory that fills first, or nullptr if none fills within its forecast
// horizon. DbLedgerStorage assigns ledgers to directories by ID, so emptier directories do not take over from a full
// one.
const model::DiskForecast* forecast_of(const model::BookieView& bookie, std::span<const model::DiskForecast> forecasts);

// Like forecast_of(), but falls back to a forecast beyond the horizon, and then to a disk that grows without a date.
// Returns nullptr if no disk of the bookie is known to grow.
const model::DiskForecast* growing_disk_of(const model::BookieView& bookie,
                                           std::span<const model::DiskForecast> forecasts);

// Formats the rate of a forecast, such as "2.50% per day" or "40% per hour".
std::string growth_rate_text(const model::DiskForecast& forecast);

// Returns a sentence with the rate and the date of the bookie's growing_disk_of(), or with the reason that there is
// none.
std::string outlook_text(const model::BookieView& bookie, std::span<const model::DiskForecast> forecasts, TimeMs now);

// Returns the earliest time at which any disk will be full, or nullopt if none fills within its forecast horizon.
std::optional<TimeMs> first_full_ms(std::span<const model::BookieView> bookies,
                                    std::span<const model::DiskForecast> forecasts);

// Returns a forecast for each directory that is known to grow or has detect.disk_min_history of samples. It uses the
// long-term trend, unless a reconstructed or more recent one fills the disk sooner.
std::vector<model::DiskForecast> forecast_disks(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                                const Thresholds& thresholds);

}  // namespace tidemark::detect
