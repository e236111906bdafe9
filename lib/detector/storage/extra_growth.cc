#include "detector/storage/extra_growth.h"

#include <algorithm>
#include <vector>

#include "base/rounded.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/trend.h"
#include "detector/rules/constants.h"

namespace tidemark::detector {
namespace {

// One disk that is as large as all ledger disks together. A disk of unknown size counts as an average one.
struct CombinedDisk {
  results::Disk disk;  // has only the size, and the usage per new byte
  UsageSeries usage;   // before a disk's history begins, its first sample is used
};

CombinedDisk combine_ledger_disks(std::span<const results::DiskForecast> disks, const history::TimeSeriesStore& store) {
  CombinedDisk all;
  double ledger_disks = 0;
  double sized_disks = 0;
  double known_bytes = 0;
  double share_of_writes = 0;
  std::vector<std::pair<double, UsageSeries>> histories;  // the size and usage of each ledger disk
  for (const results::DiskForecast& disk : disks) {
    if (is_index_disk(disk)) continue;
    ++ledger_disks;
    if (disk.size_bytes > 0) ++sized_disks;
    known_bytes += disk.size_bytes;
    share_of_writes += disk.usage_per_new_byte * disk.size_bytes;
    const UsageSeries& usage = histories.emplace_back(disk.size_bytes, usage_history(disk, store)).second;
    if (time_covered_by(usage) > time_covered_by(all.usage)) all.usage = usage;
  }
  if (sized_disks > 0) {
    all.disk.size_bytes = known_bytes / sized_disks * ledger_disks;
    all.disk.usage_per_new_byte = share_of_writes / known_bytes;
  }
  for (history::Point& point : all.usage) point.value = 0;
  for (const auto& [size_bytes, usage] : histories) {
    if (usage.empty()) continue;
    const double weight = size_bytes > 0 ? size_bytes / all.disk.size_bytes : 1 / ledger_disks;
    Interpolator level(usage);
    for (history::Point& point : all.usage) point.value += rounded(weight * level.at(point.at));
  }
  return all;
}

// Returns the growth of the last days beyond the projection. `usage` is that of `all` disks together.
double recent_extra_per_day(const UsageSeries& usage, const results::Disk& all, const results::Growth& growth,
                            const history::TimeSeriesStore& store, const Thresholds& thresholds) {
  const UsageSeries unlimited = without_topics(usage, all, limited_bytes_history(store));
  const double projected = growth.unlimited_bytes_per_day * all.usage_per_new_byte;
  const Duration day = thresholds.disk_min_history / 3;
  // `unlimited` also rises when a topic shrinks, so the disk itself must have risen as much. It may have fallen as
  // well, as when a weekly job ran.
  // The third day is a margin, because the history has no point exactly two days ago.
  const double disk_rise = largest_rise(last_points(usage, 3 * day));
  const double rate = std::min(daily_growth(unlimited, day), disk_rise / in_days(2 * day));
  double extra = rate - projected;

  // Limits do not end the growth if the size that they allow keeps rising, as it does with growing traffic. A shorter
  // history than this could not tell that from the weekly cycle.
  const std::vector<history::Point> explained = explained_bytes_history(store);
  if (time_covered_by(explained) >= thresholds.disk_window * 5 / 6) {
    const Duration recent = thresholds.disk_min_history;
    const UsageSeries unexplained = without_topics(usage, all, explained);
    const double beyond_projection = long_term_growth_per_day(usage, recent) - projected;
    const double beyond_limits = long_term_growth_per_day(unexplained, recent);
    extra = std::max(extra, std::min(beyond_projection, beyond_limits));
  }
  return std::max(0.0, extra);
}

// Returns the growth of the last week beyond the projection. `total` is the usage of `all` disks together, because that
// of a single disk also follows the placement of ledgers.
double lasting_extra_per_day(const UsageSeries& total, const results::Disk& all, const results::Growth& growth,
                             const history::TimeSeriesStore& store, const Thresholds& thresholds) {
  const Duration day = thresholds.disk_min_history / 3;
  const Duration week = thresholds.disk_window / 2;
  if (time_covered_by(total) < week) return 0;
  const std::vector<history::Point> limited = limited_bytes_history(store);
  const UsageSeries unlimited = without_topics(total, all, limited);
  const double rate_now = steady_growth_per_day(unlimited, week);

  // Deleted data waits up to a day for its compaction, so the growth must have been visible yesterday too.
  const TimeMs now = total.back().at;
  const auto today = std::ranges::upper_bound(unlimited, now - day.count(), {}, &history::Point::at);
  const std::span<const history::Point> until_yesterday(unlimited.begin(), today);
  const double rate_yesterday = steady_growth_per_day(until_yesterday, week - day);

  // `unlimited` also rises when a topic shrinks, so the disks must be as much fuller than a week ago.
  const double weekly_rise = rise_before(total, now, week);
  const double disk_rate = weekly_rise / kMillion / in_days(week);

  const double projected = growth.unlimited_bytes_per_day * all.usage_per_new_byte;
  const double rate = std::min({rate_now, rate_yesterday, disk_rate}) - projected;

  // The bookies' overhead for the limited topics is no extra growth.
  const double gained_bytes = limited.empty() ? 0 : largest_rise(last_points(limited, week)) * kMillion;
  const double overhead = kMaxBookieOverhead * gained_bytes * all.usage_per_new_byte / in_days(week);
  return rate > overhead ? rate : 0;
}

}  // namespace

results::ExtraGrowth measure_extra_growth(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                          const history::TimeSeriesStore& store, const Thresholds& thresholds) {
  const CombinedDisk all = combine_ledger_disks(evaluation.disks, store);
  if (!has_trend_history(all.usage, thresholds)) return {};
  const double usage_per_day = recent_extra_per_day(all.usage, all.disk, evaluation.growth, store, thresholds);
  results::ExtraGrowth extra;
  extra.usage_per_day = usage_per_day;
  extra.lasting_usage_per_day = lasting_extra_per_day(all.usage, all.disk, evaluation.growth, store, thresholds);
  if (snapshot.covers_all_topics() && all.disk.size_bytes > 0)
    extra.unexplained_bytes_per_day = usage_per_day * all.disk.size_bytes;
  return extra;
}

}  // namespace tidemark::detector
