// A disk's trends use only its used bytes, so enlarging the disk does not reset them. Each period has its own rate:
// - The last six hours, or a half, quarter and so on: the mean, if the usage rose throughout.
// - The last day: its slowest eight hours, if the disk then fills within five days.
// - The last two or three days: the slowest day.
// - The last week: its slowest third, without the topics that have a limit.
// - The last two weeks: the median of three equal parts, at most their mean. This needs twelve days of history and no
//   fall in the last part. It finds growing traffic under a retention time.
#include <algorithm>

#include "detector/bookie/disks.h"
#include "detector/constants.h"
#include "detector/forecast/compaction_stop.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/estimates.h"
#include "detector/forecast/peaks.h"
#include "detector/forecast/rates.h"

namespace tidemark::detector {
namespace {

using results::Assumption;

// Returns the disk's growth, or 0 if topics whose growth has a known end explain most of it. `rest_per_day` is the
// growth without those topics.
double unless_it_ends(double per_day, double rest_per_day) {
  return per_day > 0 && rest_per_day >= per_day / 2 ? per_day : 0;
}

double lowest_usage_ratio(const UsageSeries& usage) {
  return static_cast<double>(std::ranges::min(usage, {}, &history::Point::value).value) / kMillion;
}

// True if the disk has recently held far less data than a peer, and still holds hardly more. Recovery and new ledgers
// fill such a disk to about the peer's level, and no further.
bool is_catching_up_with(const results::Disk& peer, const results::Disk& disk, const UsageSeries& usage,
                         const history::TimeSeriesStore& store) {
  if (peer.bookie == disk.bookie || is_index_disk(peer) != is_index_disk(disk)) return false;
  const bool has_sizes = has_reported_size(disk) && has_reported_size(peer);
  const double scale = has_sizes ? peer.size_bytes / disk.size_bytes : 1;
  const double level = peer.usage * scale;
  if (disk.usage > kMaxCatchUpRatio * level || level >= disk.limit - kNearLimitMargin) return false;
  const double own_lowest = lowest_usage_ratio(usage);
  if (own_lowest >= kMaxNewDiskShare * level) return false;
  const UsageSeries peer_usage = usage_history(peer, store);
  return !peer_usage.empty() && own_lowest < kMaxNewDiskShare * scale * lowest_usage_ratio(peer_usage);
}

// Returns the days until the disk reaches `target` if its last `cycle` repeats, each time higher by `per_day`. This
// counts the peaks, so that the date does not recede after a compaction or on a weekend.
double days_left_at(double target, double per_day, const results::Disk& disk, const UsageSeries& usage,
                    Duration cycle) {
  double days_left = std::max(0.0, target - disk.usage) / per_day;
  for (const history::Point& point : last_points(usage, cycle)) {
    // A peak is expected to repeat only if the history shows it in the cycle before.
    const TimeMs one_cycle_earlier = point.at - cycle.count();
    if (one_cycle_earlier < usage.front().at) continue;
    const double cycle_before = value_at(usage, one_cycle_earlier) / kMillion;
    const double level = std::min(static_cast<double>(point.value) / kMillion, cycle_before + per_day * in_days(cycle));
    const double days_after_point = std::max((target - level) / per_day, in_days(cycle));
    days_left = std::min(days_left, days_after_point - in_days(Duration{usage.back().at - point.at}));
  }
  return days_left;
}

double mean_between(const std::vector<history::Point>& points, TimeMs from, TimeMs to) {
  constexpr int kSamples = 6;
  double sum = 0;
  for (int i = 0; i < kSamples; ++i) sum += value_at(points, from + (to - from) * (2 * i + 1) / (2 * kSamples));
  return sum / kSamples;
}

// Returns the factor by which the daily cycle will raise the traffic in the next hours, compared with the last
// `length`. It counts only as far as each of the last two days shows it, because a surge began on one of them.
double coming_traffic_factor(const history::TimeSeriesStore& store, TimeMs now, Duration length) {
  constexpr Duration kDay = std::chrono::hours{24};
  const std::vector<history::Point> rates = points_in(store, kPublishRateSeries);
  if (time_covered_by(rates) < 2 * kDay + length) return 1;
  double factor = results::kUnlimited;
  for (const TimeMs then : {now - kDay.count(), now - 2 * kDay.count()}) {
    const double before = mean_between(rates, then - length.count(), then);
    if (before <= 0) return 1;
    factor = std::min(factor, mean_between(rates, then, then + kRecentTrendWindow.count()) / before);
  }
  return std::max(1.0, factor);
}

// A steady rise counts if it has lasted the whole kRecentTrendWindow, or if repeating it twice fills the disk.
void add_recent_rises(const results::Disk& disk, const UsageSeries& usage, const history::TimeSeriesStore& store,
                      std::vector<results::Estimate>& estimates) {
  const std::vector<RecentRise> rises = find_recent_rises(recent_usage_history(disk, store));
  if (rises.empty() || is_routine_rise(disk, usage, rises.front())) return;
  for (const RecentRise& rise : rises) {
    const double per_day =
        rise.size / in_days(rise.length) * coming_traffic_factor(store, usage.back().at, rise.length);
    const double days = std::max(0.0, disk.limit - disk.usage) / per_day;
    const results::Estimate estimate{Assumption::kRiseContinues, days, per_day, rise.length};
    const bool counts = rise.length == kRecentTrendWindow || estimate.gives_date();
    if (counts && rise.is_steady && !is_routine_rise(disk, usage, rise)) estimates.push_back(estimate);
  }
}

}  // namespace

double two_week_trend(const results::Disk& disk, const UsageSeries& usage, const history::TimeSeriesStore& store,
                      const Thresholds& thresholds, double projected_per_day) {
  const std::vector<history::Point> explained_bytes = explained_bytes_history(store);
  if (time_covered_by(explained_bytes) < std::max(thresholds.disk_window, 2 * thresholds.week()) * 5 / 6) return 0;
  const Duration recent = 3 * thresholds.day();
  const double beyond_projection = long_term_growth_per_day(usage, recent) - projected_per_day;
  const double beyond_limits = long_term_growth_per_day(without_topics(usage, disk, explained_bytes), recent);
  return std::min(beyond_projection, beyond_limits);
}

double TrendEstimator::trend_of_days(const results::Disk& disk, const UsageSeries& usage, int days) const {
  const UsageSeries rest = without_topics(usage, disk, limited_bytes_);
  const double rest_per_day = daily_growth(rest, day_, days).value_or(0);
  const double per_day = unless_it_ends(daily_growth(usage, day_, days).value_or(0), rest_per_day);
  if (time_covered_by(usage) < week_) return per_day;
  // Growth up to the level of a week ago may be the weekly cycle.
  const TimeMs now = usage.back().at;
  const double weekly_rise = std::min(rise_before(usage, now, week_), rise_before(rest, now, week_));
  return std::min(per_day, weekly_rise / kMillion / in_days(days * day_));
}

double TrendEstimator::week_trend(const results::Disk& disk, const UsageSeries& usage) const {
  // The oldest point is the mean of some hours, so a week of polls covers slightly less than a week.
  const Duration period = std::min(week_, time_covered_by(usage));
  if (period < week_ - day_ / 4) return 0;
  // The limited topics cause the weekly cycle, so the rest shows whether the growth is steady, and has not ended.
  const UsageSeries rest = without_topics(usage, disk, limited_bytes_);
  const double mean_per_day = rise_before(usage, usage.back().at, period) / kMillion / in_days(period);
  const double rest_per_day = steady_growth_per_day(rest, period);
  const double steady_per_day = std::max(rest_per_day, steady_growth_per_day(usage, period));
  const bool is_steady = rest_per_day >= mean_per_day / 2 && daily_growth(rest, day_, /*days=*/2) > 0;
  return is_steady ? std::min(mean_per_day, steady_per_day) : 0;
}

std::optional<double> TrendEstimator::last_day_rise(const results::DiskForecast& disk) const {
  const UsageSeries usage = usage_history(disk, store_);
  const std::optional<double> rise = daily_growth(usage, day_, /*days=*/1);
  if (!rise) return std::nullopt;
  // One peak is enough to stop the compaction.
  const double days = days_until_full(disk, [&](double level) {
    return *rise > 0 && level < disk.limit ? days_left_at(level, *rise, disk, usage, day_) : results::kUnlimited;
  });
  return days > 0 && days != results::kUnlimited ? std::max(*rise, (disk.limit - disk.usage) / days) : rise;
}

std::optional<double> TrendEstimator::add_estimates(const results::DiskForecast& disk,
                                                    std::vector<results::Estimate>& estimates) const {
  const UsageSeries usage = usage_history(disk, store_);
  const auto is_ahead = [&](const results::Disk& peer) { return is_catching_up_with(peer, disk, usage, store_); };
  if (usage.empty() || std::ranges::any_of(disks_, is_ahead)) return std::nullopt;
  const bool has_history = has_trend_history(usage, thresholds_);
  if (disk.is_read_only) return has_history ? std::optional(0.0) : std::nullopt;

  const auto add = [&](Assumption assumption, double rate, Duration longest_cycle) {
    if (rate <= 0) return;
    const double days = days_until_full(disk, [&](double level) {
      return std::min(days_left_at(level, rate, disk, usage, day_),
                      days_left_at(level, rate, disk, usage, longest_cycle));
    });
    estimates.push_back({assumption, days, rate});
  };
  add_recent_rises(disk, usage, store_, estimates);
  const double rest_of_last_day = steady_growth_per_day(without_topics(usage, disk, limited_bytes_), day_);
  const double last_day = unless_it_ends(steady_growth_per_day(usage, day_), rest_of_last_day);
  if (last_day >= kMinRecentRise) add(Assumption::kLastDayRepeats, last_day, day_);
  if (!has_history) return std::nullopt;

  // Each ledger lands on random bookies, so one disk can gain what the others lose. Such chance is not steady for a
  // week.
  const auto at_most_all = [&](double own_per_day, double all_per_day) {
    if (disk.usage_per_new_byte == 0) return own_per_day;
    const double share_of_all = disk.usage_per_new_byte / all_.disk.usage_per_new_byte;
    return std::min(own_per_day, share_of_all * all_per_day);
  };
  const double two_days = at_most_all(trend_of_days(disk, usage, 2), all_two_days_);
  const double three_days = at_most_all(trend_of_days(disk, usage, 3), all_three_days_);
  const double week = week_trend(disk, usage);
  const double two_weeks = at_most_all(two_week_trend(disk, usage, store_, thresholds_), all_two_weeks_);
  add(Assumption::kTwoDaysRepeat, two_days, day_);
  add(Assumption::kTrendContinues, three_days, day_);
  add(Assumption::kTrendContinues, week, week_);
  add(Assumption::kTwoWeeksRepeat, two_weeks, week_);
  return std::max({0.0, two_days, three_days, week, two_weeks});
}

}  // namespace tidemark::detector
