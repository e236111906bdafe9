#include "detector/forecast/extra_growth.h"

#include <algorithm>
#include <vector>

#include "detector/constants.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/estimates.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/trend.h"

namespace tidemark::detector {
namespace {

// Returns the growth of the last days beyond the projection. `usage` is that of `all` disks together.
double recent_extra_per_day(const UsageSeries& usage, const results::Disk& all, const results::Growth& growth,
                            const history::TimeSeriesStore& store, const Thresholds& thresholds) {
  const UsageSeries unlimited = without_topics(usage, all, limited_bytes_history(store));
  const double projected = growth.unlimited_bytes_per_day * all.usage_per_new_byte;
  const Duration day = thresholds.day();
  // `unlimited` also rises when a topic shrinks, so the disk itself must have risen as much. It may have fallen as
  // well, as when a weekly job ran.
  // The third day is a margin, because the history has no point exactly two days ago.
  const double disk_rise = largest_rise(last_points(usage, 3 * day));
  const double rate = std::min(daily_growth(unlimited, day, /*days=*/2).value_or(0), disk_rise / in_days(2 * day));
  const double two_weeks = two_week_trend(all, usage, store, thresholds, projected);
  return std::max({0.0, rate - projected, two_weeks});
}

// Returns the growth of the last week beyond the projection. `total` is the usage of `all` disks together, because that
// of a single disk also follows the placement of ledgers.
double lasting_extra_per_day(const UsageSeries& total, const results::Disk& all, const results::Growth& growth,
                             const history::TimeSeriesStore& store, const Thresholds& thresholds) {
  const Duration day = thresholds.day();
  const Duration week = thresholds.week();
  if (time_covered_by(total) < week) return 0;
  const std::vector<history::Point> limited = limited_bytes_history(store);
  const UsageSeries unlimited = without_topics(total, all, limited);
  const double rate_now = steady_growth_per_day(unlimited, week);

  // Deleted data waits up to a day for its compaction, so the growth must have been visible yesterday too.
  const std::span<const history::Point> until_yesterday = points_aged(unlimited, day, time_covered_by(unlimited));
  const double rate_yesterday = steady_growth_per_day(until_yesterday, week - day);

  // `unlimited` also rises when a topic shrinks, so the disks must be as much fuller than a week ago.
  const double weekly_rise = rise_before(total, total.back().at, week);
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
