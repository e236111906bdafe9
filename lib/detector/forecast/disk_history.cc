#include "detector/forecast/disk_history.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "base/rounded.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/rates.h"
#include "detector/rules/constants.h"
#include "detector/rules/rule_state.h"
#include "model/reachable_bookies.h"

namespace tidemark::detector {
namespace {

// Time series per disk, keyed by disk_series_name(). kUsedBytes is recorded only if the bookie reports its disk size.
// kLatestUsage holds the usage of the last hours, with one point per poll.
constexpr SeriesTable kUsedBytes{"used"};
constexpr SeriesTable kLatestUsage{"latest"};
// Name of the time series with the total size of the topics whose growth is forecast. Disk growth beyond this series,
// such as ledgers that a broker fails to delete, is reported as unexplained.
constexpr const char* kProjectedBytes = "projected topics";

constexpr Duration kFastRiseWindow = std::chrono::hours{6};
constexpr double kMinFastRise = 0.02;  // fraction of the disk size; a smaller rise can be a single entry log

bool has_reported_size(const results::Disk& disk) { return disk.size_bytes > 0 && !disk.size_estimated; }

std::vector<history::Point> samples_including_latest(const history::TimeSeriesStore& store, std::string_view name) {
  const auto* series = store.find(name);
  return series != nullptr ? series->points_with_latest() : std::vector<history::Point>{};
}

std::vector<history::Point> scaled(std::vector<history::Point> points, double factor) {
  for (auto& point : points) point.value = rounded(static_cast<double>(point.value) * factor);
  return points;
}

// True if the disk was about as full around this time on each of the last two days, so that the rise is routine.
bool is_daily_peak(const results::Disk& disk, const history::TimeSeriesStore& store) {
  constexpr Duration kDay = std::chrono::days{1};
  const auto usage = usage_history(disk, store);
  const auto was_as_full = [&](int days_ago) {
    return std::ranges::any_of(usage, [&](const history::Point& point) {
      const auto distance = std::chrono::abs(Duration{usage.back().at - point.at} - days_ago * kDay);
      return distance <= kFastRiseWindow && static_cast<double>(point.value) >= (disk.usage - kMinFastRise) * kMillion;
    });
  };
  return was_as_full(1) && was_as_full(2);
}

std::vector<history::Point> to_points(const std::map<TimeMs, double>& values) {
  std::vector<history::Point> points;
  points.reserve(values.size());
  for (const auto& [at, value] : values) points.push_back({at, rounded(value)});
  return points;
}

// Backfills the mean usage, weighted as in cluster_usage(). Does nothing if a disk has no history, because the mean of
// the other disks is not comparable with later samples.
void backfill_cluster_usage(const model::Snapshot& snapshot, const results::MeasuredDisks& measured,
                            const history::TrendBackfill& trends, Duration window, history::TimeSeriesStore& store) {
  const bool sized = measured.capacity_bytes > 0;
  std::map<TimeMs, double> usage;
  std::map<TimeMs, double> weights;
  for (const auto& bookie : model::reachable_bookies(snapshot)) {
    const auto dirs = trends.disks.find(bookie.name);
    const auto size = sized ? static_cast<double>(*bookie.capacity_bytes) : 1;
    for (const auto& [dir, ratio] : bookie.dir_usage_ratio) {
      if (dirs == trends.disks.end() || !dirs->second.contains(dir)) return;
      const auto weight = size / static_cast<double>(bookie.dir_usage_ratio.size());
      for (const auto& [at, value] : dirs->second.at(dir)) {
        usage[at] += weight * static_cast<double>(value);
        weights[at] += weight;
      }
    }
  }
  for (auto& [at, value] : usage) value /= weights.at(at);
  store.prepend(kMeanDiskUsageSeries, to_points(usage), window);
}

// Prepends the topic sizes from Prometheus to the recorded series. Broker metrics omit unloaded topics, so the imported
// samples are shifted to meet the first recorded sample. The gap would otherwise look like growth.
void backfill_topics(const model::Snapshot& snapshot, const history::TrendBackfill& trends, Duration window,
                     history::TimeSeriesStore& store) {
  const auto* recorded = store.find(kProjectedBytes);
  if (recorded == nullptr) return;
  std::map<TimeMs, double> bytes;
  for (const auto& [name, samples] : trends.stored) {
    const auto ns = snapshot.namespaces.find(name);
    if (ns == snapshot.namespaces.end()) continue;
    const auto copies = ns->second.write_quorum.value_or(snapshot.defaults.write_quorum.value_or(1));
    for (const auto& [at, value] : samples) {
      if (at < recorded->first().at) bytes[at] += static_cast<double>(value) * static_cast<double>(copies);
    }
  }
  if (bytes.empty()) return;
  const auto offset = static_cast<double>(recorded->first().value) - bytes.rbegin()->second;
  for (auto& [at, value] : bytes) value += offset;
  store.prepend(kProjectedBytes, to_points(bytes), window);
}

}  // namespace

std::string disk_series_name(std::string_view bookie, std::string_view dir) {
  return "disk " + std::string(bookie) + " " + std::string(dir);
}

void observe_disks(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const Thresholds& thresholds,
                   history::TimeSeriesStore& store) {
  const auto add = [&](std::string_view name, double value) {
    store.add(name, snapshot.at_ms, rounded(value), thresholds.disk_window);
  };
  const auto latest_window = std::min(kFastRiseWindow, 2 * snapshot.interval * history::Series::kSlots);
  for (const auto& bookie : model::reachable_bookies(snapshot)) {
    for (const auto& disk : evaluation.measured_disks.of(bookie.name).directories) {
      const auto name = disk_series_name(disk.bookie, disk.dir);
      add(name, disk.usage * kMillion);
      if (has_reported_size(disk)) add(kUsedBytes.name(name), disk.usage * disk.size_bytes);
      store.add(kLatestUsage.name(name), snapshot.at_ms, rounded(disk.usage * kMillion), latest_window);
    }
  }
  const auto usage = evaluation.measured_disks.mean_usage;
  if (!usage) return;
  add(kMeanDiskUsageSeries, *usage * kMillion);
  const auto& topics = evaluation.totals().topics;
  add(kProjectedBytes, evaluation.growth.projected_bytes);
  if (snapshot.covers_all_topics() && topics.loaded > 0) add(kPublishRateSeries, topics.published_bytes_per_second);
}

void restore_last_disk_usage(const history::TimeSeriesStore& store, model::BookieView& bookie) {
  const std::string prefix = disk_series_name(bookie.name, "");
  std::map<std::string, history::Point> last_sample_by_dir;
  store.for_each([&](std::string_view name, const history::Series& series) {
    if (!name.starts_with(prefix)) return;
    const std::string dir(name.substr(prefix.size()));
    last_sample_by_dir[dir] = history::Point{series.last_ms(), series.last_value()};
    bookie.read_ms = std::max(bookie.read_ms, series.last_ms());
  });

  for (const auto& [dir, sample] : last_sample_by_dir) {
    const bool was_removed = sample.at < bookie.read_ms;
    if (was_removed) continue;
    auto& usage_by_dir = dir.starts_with(model::kIndexDirPrefix) ? bookie.index_usage_ratio : bookie.dir_usage_ratio;
    usage_by_dir[dir] = static_cast<double>(sample.value) / kMillion;
  }
}

void backfill_disks(const model::Snapshot& snapshot, const results::MeasuredDisks& measured,
                    const history::TrendBackfill& trends, const Thresholds& thresholds,
                    history::TimeSeriesStore& store) {
  const auto window = thresholds.disk_window;
  for (const results::BookieDisks& disks : measured.bookies) {
    for (const auto& disk : disks.directories) {
      const auto dirs = trends.disks.find(disk.bookie);
      if (dirs == trends.disks.end() || !dirs->second.contains(disk.dir)) continue;
      const auto& usage = dirs->second.at(disk.dir);
      const auto name = disk_series_name(disk.bookie, disk.dir);
      store.prepend(name, usage, window);
      if (has_reported_size(disk))
        store.prepend(kUsedBytes.name(name), scaled(usage, disk.size_bytes / kMillion), window);
    }
  }
  backfill_cluster_usage(snapshot, measured, trends, window, store);
  backfill_topics(snapshot, trends, window, store);
  store.prepend(kPublishRateSeries, trends.published, window);
}

std::vector<history::Point> usage_history(const results::Disk& disk, const history::TimeSeriesStore& store) {
  const auto name = disk_series_name(disk.bookie, disk.dir);
  if (!has_reported_size(disk)) return samples_including_latest(store, name);
  return scaled(samples_including_latest(store, kUsedBytes.name(name)), kMillion / disk.size_bytes);
}

std::vector<history::Point> projected_bytes_history(const history::TimeSeriesStore& store) {
  return samples_including_latest(store, kProjectedBytes);
}

std::optional<double> fast_rise_per_day(const results::Disk& disk, const history::TimeSeriesStore& store) {
  const auto room = disk.limit - disk.usage;
  if (room > 2 * kNearLimitMargin || is_daily_peak(disk, store)) return std::nullopt;
  const auto usage = samples_including_latest(store, kLatestUsage.name(disk_series_name(disk.bookie, disk.dir)));
  const auto start_value = rounded((disk.usage - std::max(room, kMinFastRise)) * kMillion);
  const auto start =
      std::find_if(usage.rbegin(), usage.rend(), [&](const auto& point) { return point.value <= start_value; });
  // Require at least three samples after the start, so that a single jump between two polls does not count as a rise.
  if (start == usage.rend() || start - usage.rbegin() < 3) return std::nullopt;
  const auto rates = rates_by_third(usage, Duration{usage.back().at - start->at});
  if (!rates || std::ranges::min(*rates) <= 0) return std::nullopt;
  const auto rate = *median_rate(usage, Duration{usage.back().at - start->at}) / kMillion;
  return room / rate <= 2 * in_days(kFastRiseWindow) ? std::optional(rate) : std::nullopt;
}

}  // namespace tidemark::detector
