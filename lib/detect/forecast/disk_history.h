#pragma once
// Records disk usage over time, and detects sudden rises. Functions that take a mutable store need exclusive access to
// the store; the others are thread-safe.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "detect/thresholds.h"
#include "history/backfill.h"
#include "history/series/time_series_store.h"
#include "results/evaluation.h"

namespace tidemark::detect {

// Time series for charts: the mean usage of all ledger disks in millionths, and the publish rate in bytes per second.
inline constexpr const char* kAllDisks = "disks";
inline constexpr const char* kPublished = "published";

// Returns the name of the time series that holds the usage of one directory, in millionths.
std::string disk_series(std::string_view bookie, std::string_view dir);

// Records the usage of every reachable bookie and the size of the projected topics. `evaluation.growth` must be set.
void observe_disks(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const Thresholds& thresholds,
                   history::TimeSeriesStore& store);

// Extends what observe_disks() has recorded into the past, with samples from Prometheus.
void backfill_disks(const model::Snapshot& snapshot, const history::TrendBackfill& trends, const Thresholds& thresholds,
                    history::TimeSeriesStore& store);

// Returns the usage over time in millionths of the present size, so that an enlarged disk does not seem to shrink.
std::vector<history::Point> usage_history(const results::Disk& disk, const history::TimeSeriesStore& store);

// Returns the recorded total size of the topic data that the forecast covers (Growth::projected_bytes).
std::vector<history::Point> topic_history(const history::TimeSeriesStore& store);

// Returns the growth per day of a disk that is within ten percentage points of its limit, has lost more space in the
// last hours than it has left, and is still rising above its usual daily peak. Otherwise returns nullopt. As in
// node_exporter's mixin, a fast rise counts only if little space is free, because most such rises are backfills that
// end.
std::optional<double> fast_rise_per_day(const results::Disk& disk, const history::TimeSeriesStore& store);

}  // namespace tidemark::detect
