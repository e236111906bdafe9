#include <algorithm>

#include "detector/forecast/constants.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/estimates.h"
#include "detector/forecast/peaks.h"
#include "detector/forecast/rates.h"
#include "detector/rules/constants.h"

namespace tidemark::detector {
namespace {

using results::Assumption;

// One of the functions in trend.h that return the growth per day, and its period.
struct GrowthMeasure {
  double (*function)(std::span<const history::Point>, Duration);
  Duration period;
};

// Returns the disk's growth per day, or 0 if topics whose growth has a known end explain most of it.
double growth_without_known_end(const results::Disk& disk, const UsageSeries& usage,
                                std::span<const history::Point> ending_topic_bytes, GrowthMeasure measure) {
  const double per_day = measure.function(usage, measure.period);
  const UsageSeries rest = without_topics(usage, disk, ending_topic_bytes);
  const double rest_per_day = measure.function(rest, measure.period);
  return per_day > 0 && rest_per_day >= per_day / 2 ? per_day : 0;
}

double lowest_usage_ratio(const UsageSeries& usage) {
  return static_cast<double>(std::ranges::min(usage, {}, &history::Point::value).value) / kMillion;
}

// True if the disk has recently held far less data than a peer, and still holds no more. Recovery and new ledgers fill
// such a disk to the peer's level, and no further.
bool is_catching_up_with(const results::Disk& peer, const results::Disk& disk, const UsageSeries& usage,
                         const history::TimeSeriesStore& store) {
  if (peer.bookie == disk.bookie || is_index_disk(peer) != is_index_disk(disk)) return false;
  const bool has_own_size = disk.size_bytes > 0 && !disk.size_estimated;
  const bool has_peer_size = peer.size_bytes > 0 && !peer.size_estimated;
  const bool has_sizes = has_own_size && has_peer_size;
  const double scale = has_sizes ? peer.size_bytes / disk.size_bytes : 1;
  const double level = peer.usage * scale;
  if (disk.usage > level || level >= disk.limit - kNearLimitMargin) return false;
  const double own_lowest = lowest_usage_ratio(usage);
  if (own_lowest >= kMaxNewDiskShare * level) return false;
  const UsageSeries peer_usage = usage_history(peer, store);
  return !peer_usage.empty() && own_lowest < kMaxNewDiskShare * scale * lowest_usage_ratio(peer_usage);
}

// Returns the days until the disk is full if its last `cycle` repeats, each time higher by `per_day`. This counts the
// peaks, so that the date does not recede after a compaction or on a weekend.
double days_left_at(double per_day, const results::Disk& disk, const UsageSeries& usage, Duration cycle) {
  double days_left = std::max(0.0, disk.limit - disk.usage) / per_day;
  for (const history::Point& point : last_points(usage, cycle)) {
    // A peak is expected to repeat only if the history shows it in the cycle before.
    const TimeMs one_cycle_earlier = point.at - cycle.count();
    if (one_cycle_earlier < usage.front().at) continue;
    const double cycle_before = value_at(usage, one_cycle_earlier) / kMillion;
    const double level = std::min(static_cast<double>(point.value) / kMillion, cycle_before + per_day * in_days(cycle));
    const double days_after_point = std::max((disk.limit - level) / per_day, in_days(cycle));
    days_left = std::min(days_left, days_after_point - in_days(Duration{usage.back().at - point.at}));
  }
  return days_left;
}

// A steady rise over hours counts if repeating it twice fills the disk.
void add_recent_rises(const results::Disk& disk, const history::TimeSeriesStore& store,
                      std::vector<results::Estimate>& estimates) {
  const std::vector<RecentRise> rises = find_recent_rises(recent_usage_history(disk, store));
  if (rises.empty() || is_daily_peak(disk, rises.front().size(), store)) return;
  for (const RecentRise& rise : rises) {
    const double days = std::max(0.0, disk.limit - disk.usage) / rise.per_day;
    if (!rise.is_steady || days > 2 * in_days(rise.length)) continue;
    // A batch rises steeply too, but for less than the whole window, and rarely to a new height.
    const bool may_be_batch = rise.length < kRecentTrendWindow && was_as_full_last_week(disk, store);
    if (!may_be_batch) estimates.push_back({Assumption::kRiseContinues, days, rise.per_day, rise.length});
  }
}

}  // namespace

TrendEstimator::TrendEstimator(std::span<const results::DiskForecast> disks, const history::TimeSeriesStore& store,
                               const Thresholds& thresholds)
    : disks_(disks), store_(store), thresholds_(thresholds) {
  double count = 0;
  for (const results::Disk& disk : disks) {
    if (disk.usage_per_new_byte == 0) continue;
    mean_bytes_per_day_ += daily_growth(usage_history(disk, store), day_) * disk.size_bytes;
    ++count;
  }
  mean_bytes_per_day_ /= std::max(1.0, count);
}

double TrendEstimator::two_day_trend(const results::Disk& disk, const UsageSeries& usage) const {
  double per_day = growth_without_known_end(disk, usage, limited_bytes_, {daily_growth, day_});
  // Each ledger lands on random bookies, so one disk can gain what the others lose. Such chance does not last a week.
  if (disk.usage_per_new_byte > 0) per_day = std::min(per_day, mean_bytes_per_day_ / disk.size_bytes);
  if (time_covered_by(usage) < week_) return per_day;
  // Growth up to the level of a week ago may be the weekly cycle.
  const UsageSeries rest = without_topics(usage, disk, limited_bytes_);
  const double weekly_rise =
      std::min(rise_before(usage, usage.back().at, week_), rise_before(rest, rest.back().at, week_));
  return std::min(per_day, weekly_rise / kMillion / in_days(2 * day_));
}

// Returns the faster of the disk's trends over a week and over two weeks.
double TrendEstimator::lasting_trend(const results::Disk& disk, const UsageSeries& usage) const {
  // The oldest point is the mean of some hours, so a week of polls covers slightly less than a week.
  const Duration period = std::min(week_, time_covered_by(usage));
  if (period < week_ - day_ / 4) return 0;
  // The limited topics cause the weekly cycle, so the rest shows whether the growth is steady, and has not ended.
  const UsageSeries rest = without_topics(usage, disk, limited_bytes_);
  const double mean_per_day = rise_before(usage, usage.back().at, period) / kMillion / in_days(period);
  const double rest_per_day = steady_growth_per_day(rest, period);
  const double steady_per_day = std::max(rest_per_day, steady_growth_per_day(usage, period));
  const bool is_steady = rest_per_day >= mean_per_day / 2 && daily_growth(rest, day_) > 0;
  const double week = is_steady ? std::min(mean_per_day, steady_per_day) : 0;

  // Limits do not end the growth if the size that they allow keeps rising, as it does with growing traffic. A shorter
  // history than this could not tell that from the weekly cycle.
  if (time_covered_by(explained_bytes_) < thresholds_.disk_window * 5 / 6) return week;
  const UsageSeries beyond_limits = without_topics(usage, disk, explained_bytes_);
  const double two_weeks =
      std::min(long_term_growth_per_day(usage, 3 * day_), long_term_growth_per_day(beyond_limits, 3 * day_));
  return std::max(week, two_weeks);
}

std::optional<double> TrendEstimator::add_estimates(const results::DiskForecast& disk,
                                                    std::vector<results::Estimate>& estimates) const {
  const UsageSeries usage = usage_history(disk, store_);
  std::optional<double> per_day;
  if (has_trend_history(usage, thresholds_)) per_day = 0;
  const auto is_ahead = [&](const results::Disk& peer) { return is_catching_up_with(peer, disk, usage, store_); };
  if (usage.empty() || disk.is_read_only || std::ranges::any_of(disks_, is_ahead)) return per_day;

  const auto add = [&](Assumption assumption, double rate, Duration longest_cycle) {
    if (rate <= 0) return;
    const double days = std::min(days_left_at(rate, disk, usage, day_), days_left_at(rate, disk, usage, longest_cycle));
    estimates.push_back({assumption, days, rate});
  };
  if (per_day) {
    const double two_days = two_day_trend(disk, usage);
    const double lasting = lasting_trend(disk, usage);
    add(Assumption::kTrendContinues, two_days, day_);
    add(Assumption::kTrendContinues, lasting, week_);
    per_day = std::max({0.0, two_days, lasting});
  }
  const double last_day = growth_without_known_end(disk, usage, limited_bytes_, {steady_growth_per_day, day_});
  if (last_day >= kMinRecentRise) add(Assumption::kLastDayRepeats, last_day, day_);
  add_recent_rises(disk, store_, estimates);
  return per_day;
}

}  // namespace tidemark::detector
