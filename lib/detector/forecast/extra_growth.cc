#include "detector/forecast/extra_growth.h"

#include <algorithm>
#include <vector>

#include "base/rounded.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/rates.h"
#include "detector/rules/constants.h"

namespace tidemark::detector {
namespace {

// Returns the growth of the last `length`, as far as it is not that of topics with a known end.
double unlimited_growth_per_day(const UsageSeries& usage, const UsageSeries& unlimited, Duration length) {
  // `unlimited` also rises when a topic shrinks, although the disk gains nothing.
  return std::min(steady_growth_per_day(usage, length), steady_growth_per_day(unlimited, length));
}

// Like add_extra_growth(), for one disk by itself.
void compare_with_trend(UsageSeries usage, const results::Growth& growth, const history::TimeSeriesStore& store,
                        const Thresholds& thresholds, results::DiskForecast& disk) {
  // In a shorter history, the deleted data that builds up between two daily compactions would look like growth.
  if (time_covered_by(usage) < thresholds.disk_min_history * 2 / 3) return;

  // A new bookie fills up to its share of the limited topics, and no further. Count it as if it had that share already.
  const std::vector<history::Point> limited = limited_bytes_history(store);
  UsageSeries unlimited = without_topics(usage, disk, limited);
  for (std::size_t i = 0; i < usage.size(); ++i) {
    const std::int64_t missing = std::max<std::int64_t>(0, -unlimited[i].value);
    usage[i].value += missing;
    unlimited[i].value += missing;
  }

  const double projected = growth.unlimited_bytes_per_day * disk.usage_per_new_byte;
  const Duration day = thresholds.disk_min_history / 3;
  // `unlimited` also rises when a topic shrinks, so the disk itself must have risen as much. It may have fallen as
  // well, as when a weekly job ran.
  // The third day is a margin, because the history has no point exactly two days ago.
  const double disk_rise = largest_rise(last_points(usage, 3 * day));
  double rate = std::min(daily_growth(unlimited, day), disk_rise / in_days(2 * day));
  const double last_day_rate = unlimited_growth_per_day(usage, unlimited, day);
  if (last_day_rate * in_days(day) >= kMinSteepGrowth) rate = std::max(rate, last_day_rate);
  double extra = rate - projected;

  // Limits do not end the growth if the size that they allow keeps rising, as it does with growing traffic. A shorter
  // history than this could not tell that from the weekly cycle.
  const std::vector<history::Point> explained = explained_bytes_history(store);
  const Duration week = thresholds.disk_window / 2;
  if (time_covered_by(explained) >= thresholds.disk_window * 5 / 6) {
    const Duration recent = thresholds.disk_min_history;
    const UsageSeries unexplained = without_topics(usage, disk, explained);
    const double beyond_projection = long_term_growth_per_day(usage, recent) - projected;
    const double beyond_limits = long_term_growth_per_day(unexplained, recent);
    extra = std::max(extra, std::min(beyond_projection, beyond_limits));
  }
  disk.extra_per_day = std::max(0.0, extra);
}

bool has_known_size(const results::Disk& disk) { return disk.size_bytes > 0; }

double count_ledger_disks(std::span<const results::DiskForecast> disks) {
  const std::ptrdiff_t index_disks = std::ranges::count_if(disks, is_index_disk);
  return static_cast<double>(std::ssize(disks) - index_disks);
}

// Returns one disk that is as large as all ledger `disks` together, and receives all new data. A disk of unknown size
// counts as an average one.
results::DiskForecast combined_disk(std::span<const results::DiskForecast> disks) {
  results::DiskForecast all;
  const std::ptrdiff_t known_disks = std::ranges::count_if(disks, has_known_size);
  if (known_disks == 0) return all;
  double known_bytes = 0;
  for (const results::DiskForecast& disk : disks) known_bytes += disk.size_bytes;
  const double mean_bytes = known_bytes / static_cast<double>(known_disks);
  all.size_bytes = mean_bytes * count_ledger_disks(disks);
  all.usage_per_new_byte = 1 / all.size_bytes;
  return all;
}

// Returns the usage of `all`, which combines the ledger `disks`. Before a disk's history begins, its first sample is
// used.
UsageSeries total_usage(const results::Disk& all, std::span<const results::DiskForecast> disks,
                        std::span<const UsageSeries> histories) {
  UsageSeries total;
  for (const UsageSeries& usage : histories) {
    if (time_covered_by(usage) > time_covered_by(total)) total = usage;
  }
  for (history::Point& point : total) point.value = 0;
  const double ledger_disks = count_ledger_disks(disks);
  for (std::size_t i = 0; i < disks.size(); ++i) {
    if (histories[i].empty() || is_index_disk(disks[i])) continue;
    const double weight = has_known_size(disks[i]) ? disks[i].size_bytes / all.size_bytes : 1 / ledger_disks;
    Interpolator usage(histories[i]);
    for (history::Point& point : total) point.value += rounded(weight * usage.at(point.at));
  }
  return total;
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

// Each ledger lands on random bookies, so one disk can gain what the others lose. Such chance does not continue, so the
// extra growth of the `disks` is scaled down to that of `all`, their sum.
void limit_to_total(const results::DiskForecast& all, std::span<results::DiskForecast> disks) {
  const double total_bytes_per_day = all.extra_per_day.value_or(0) * all.size_bytes;
  double sum_bytes_per_day = 0;
  for (const results::DiskForecast& disk : disks) sum_bytes_per_day += disk.extra_per_day.value_or(0) * disk.size_bytes;
  if (sum_bytes_per_day <= total_bytes_per_day) return;
  const double confirmed_share = total_bytes_per_day / sum_bytes_per_day;
  for (results::DiskForecast& disk : disks) {
    if (disk.extra_per_day && has_known_size(disk)) *disk.extra_per_day *= confirmed_share;
  }
}

}  // namespace

double last_day_growth_per_day(const results::Disk& disk, const history::TimeSeriesStore& store,
                               const Thresholds& thresholds) {
  const UsageSeries usage = usage_history(disk, store);
  const UsageSeries unlimited = without_topics(usage, disk, limited_bytes_history(store));
  return unlimited_growth_per_day(usage, unlimited, thresholds.disk_min_history / 3);
}

UsageSeries without_topics(UsageSeries usage, const results::Disk& disk, std::span<const history::Point> topic_bytes) {
  if (topic_bytes.empty()) return usage;
  Interpolator bytes(topic_bytes);
  for (history::Point& point : usage) point.value -= rounded(bytes.at(point.at) * disk.usage_per_new_byte * kMillion);
  return usage;
}

void add_extra_growth(const history::TimeSeriesStore& store, const Thresholds& thresholds,
                      results::Evaluation& evaluation) {
  const results::Growth& growth = evaluation.growth;
  std::vector<UsageSeries> histories;
  for (results::DiskForecast& disk : evaluation.disks) {
    histories.push_back(usage_history(disk, store));
    compare_with_trend(histories.back(), growth, store, thresholds, disk);
  }

  results::DiskForecast all = combined_disk(evaluation.disks);
  const UsageSeries total = total_usage(all, evaluation.disks, histories);
  compare_with_trend(total, growth, store, thresholds, all);
  limit_to_total(all, evaluation.disks);
  evaluation.lasting_extra_usage_per_day = lasting_extra_per_day(total, all, growth, store, thresholds);
}

}  // namespace tidemark::detector
