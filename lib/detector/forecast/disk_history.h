#pragma once
// Records disk usage over time. Functions that take a mutable store need exclusive access to
// the store; the others are thread-safe.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "detector/forecast/trend.h"
#include "detector/thresholds.h"
#include "history/backfill.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Time series for charts: the mean usage of all ledger disks in millionths, and the publish rate in bytes per second.
inline constexpr const char* kMeanDiskUsageSeries = "disks";
inline constexpr const char* kPublishRateSeries = "published";

// Records the disk usage of every reachable bookie, and the topic sizes that it is compared with.
// `evaluation.measured_disks` and `evaluation.growth` must be set.
void observe_disks(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const Thresholds& thresholds,
                   history::TimeSeriesStore& store);

// Adds disk usage samples from Prometheus for the time before observe_disks() began recording.
void backfill_disks(const model::Snapshot& snapshot, const results::MeasuredDisks& measured,
                    const history::TrendBackfill& trends, const Thresholds& thresholds,
                    history::TimeSeriesStore& store);

// Returns the disk's used space over time, in millionths of its current capacity. Using the current capacity for old
// samples keeps a disk enlargement from looking like freed data.
std::vector<history::Point> usage_history(const results::Disk& disk, const history::TimeSeriesStore& store);

// Like usage_history(), for a little more than kRecentTrendWindow and in more detail.
std::vector<history::Point> recent_usage_history(const results::Disk& disk, const history::TimeSeriesStore& store);

// One disk that is as large as all ledger disks together. A disk of unknown size counts as an average one.
struct CombinedDisk {
  results::Disk disk;  // has only the size, and the usage per new byte
  UsageSeries usage;   // before a disk's history begins, its first sample is used
};
CombinedDisk combine_ledger_disks(std::span<const results::DiskForecast> disks, const history::TimeSeriesStore& store);

// In a shorter history, the deleted data that builds up between two daily compactions would look like growth.
inline bool has_trend_history(const UsageSeries& usage, const Thresholds& thresholds) {
  return time_covered_by(usage) >= std::max(2 * thresholds.day(), thresholds.disk_min_history * 2 / 3);
}

// Returns the lowest usage ratio that the disk had in the last two days, but not after `until_ms`. Unlike in
// usage_history(), an enlargement lowers it. Returns nullopt without history.
std::optional<double> lowest_usage_of_two_days(const results::Disk& disk, const history::TimeSeriesStore& store,
                                               TimeMs until_ms);

// Subtracts the disk's share of `topic_bytes` from its `usage`. Before the first point of `topic_bytes`, that point
// applies.
UsageSeries without_topics(UsageSeries usage, const results::Disk& disk, std::span<const history::Point> topic_bytes);

// These return results::Growth::limited_bytes and results::Growth::explained_bytes over time.
std::vector<history::Point> limited_bytes_history(const history::TimeSeriesStore& store);
std::vector<history::Point> explained_bytes_history(const history::TimeSeriesStore& store);

}  // namespace tidemark::detector
