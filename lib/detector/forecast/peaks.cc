#include "detector/forecast/peaks.h"

#include <algorithm>
#include <array>
#include <boost/container/small_vector.hpp>
#include <numeric>
#include <utility>

#include "base/rounded.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/growth.h"
#include "detector/forecast/rates.h"
#include "detector/rules/constants.h"

namespace tidemark::detector {
namespace {

// Returns `usage` relative to the `present` point, after removing a trend.
UsageSeries detrended_relative_to(history::Point present, UsageSeries usage, double trend_per_day) {
  const double per_day = trend_per_day * kMillion;
  for (auto& [at, value] : usage) value += rounded(per_day * in_days(Duration{present.at - at})) - present.value;
  return usage;
}

double highest_usage_ratio(std::span<const history::Point> usage) {
  return static_cast<double>(std::ranges::max(usage, {}, &history::Point::value).value) / kMillion;
}

// Returns the rolling one-day maximum of `points`. Omits the first day, and covers at most the last week.
std::vector<history::Point> daily_highs(std::span<const history::Point> points, Duration day) {
  std::vector<history::Point> highs;
  if (points.empty()) return highs;
  points = last_points(points, 8 * day);
  for (std::size_t i = 0; i < points.size(); ++i) {
    if (Duration{points[i].at - points.front().at} < day) continue;
    auto& high = highs.emplace_back(points[i]);
    for (auto j = i; j > 0 && points[j].at > high.at - day.count(); --j)
      high.value = std::max(high.value, points[j - 1].value);
  }
  return highs;
}

// Returns how far the projected topic size at forecast_days()[step] is below its maximum over the preceding day. For a
// step within the first day, uses the maximum of that whole day.
double bytes_below_daily_max(std::span<const double> gained_bytes, std::size_t step, double day) {
  const auto days = forecast_days();
  auto high = gained_bytes[step];
  for (auto i = step; i > 0 && days[i] > days[step] - day; --i) high = std::max(high, gained_bytes[i - 1]);
  for (auto i = step; days[i] < day; ++i) high = std::max(high, gained_bytes[i + 1]);
  return high - gained_bytes[step];
}

constexpr std::size_t kHoursInDailyCycle = 24;
using HourlyUsage = std::array<double, kHoursInDailyCycle>;  // usage at the end of each hour, as a fraction of the disk

// Returns the highest usage in the hours [first, end) of the repeating cycle, or at `first` if that range is empty.
double highest_between(const HourlyUsage& cycle, std::size_t first, std::size_t end) {
  auto highest = cycle[first % kHoursInDailyCycle];
  for (auto hour = first + 1; hour < end; ++hour) highest = std::max(highest, cycle[hour % kHoursInDailyCycle]);
  return highest;
}

// Returns the lower median of `value` over `items`, which must not be empty.
double median_over(const auto& items, const auto& value) {
  boost::container::small_vector<double, 7> values(items.size());
  std::ranges::transform(items, values.begin(), value);
  std::ranges::sort(values);
  return values[(values.size() - 1) / 2];
}

// Returns the hourly usage of up to seven days, newest first, after subtracting each day's mean and the overall trend.
// `usage` must cover at least two days.
std::vector<HourlyUsage> detrended_days(const UsageSeries& usage, Duration day) {
  std::vector<HourlyUsage> days(static_cast<std::size_t>(std::min<std::int64_t>(7, time_covered_by(usage) / day)));
  Interpolator level(usage);
  auto start_ms = usage.back().at;
  for (auto& hours : days) {
    start_ms -= day.count();
    for (std::int64_t hour = 0; auto& value : hours)
      value = level.at(start_ms + ++hour * day.count() / std::ssize(hours)) / kMillion;
  }
  const auto mean_of = [](const HourlyUsage& hours) {
    return std::reduce(hours.begin(), hours.end()) / kHoursInDailyCycle;
  };
  std::vector<double> gains;
  for (std::size_t i = 1; i < days.size(); ++i) gains.push_back(mean_of(days[i - 1]) - mean_of(days[i]));
  const auto per_hour = median_over(gains, std::identity{}) / kHoursInDailyCycle;
  for (auto& hours : days) {
    auto trend = mean_of(hours) - per_hour * (kHoursInDailyCycle - 1) / 2;
    for (auto& value : hours) {
      value -= trend;
      trend += per_hour;
    }
  }
  return days;
}

}  // namespace

std::vector<double> daily_peaks(const results::Disk& disk, const results::Growth& growth,
                                const history::TimeSeriesStore& store, Duration day) {
  const auto measured = usage_history(disk, store);
  const std::vector<history::Point> topics = limited_bytes_history(store);
  const UsageSeries usage = without_topics(measured, disk, topics);
  if (time_covered_by(usage) < 2 * day) return {};
  const auto past = detrended_days(usage, day);
  // Clamp the present usage to the usual daily range. Anything beyond that range is a lasting change, which the daily
  // cycle will not undo.
  const auto present =
      std::clamp(past.front().back(), median_over(past, std::ranges::min), median_over(past, std::ranges::max));
  // Limit the predicted peaks to the disk's largest measured rise of the last two days. `usage` can show false peaks:
  // the size of the forecast topics is subtracted from it, so it jumps when a topic joins or leaves the forecast.
  const auto highest = largest_rise(last_points(measured, 2 * day));
  HourlyUsage cycle{};
  for (std::size_t hour = 0; hour < cycle.size(); ++hour)
    cycle[hour] = std::min(highest, median_over(past, [&](const HourlyUsage& one) { return one[hour]; }) - present);
  const auto daily_high = std::ranges::max(cycle);
  // The topic forecast already includes a periodic job's backlog. Once consumed, that backlog stays on the disk until a
  // compaction, so it also appears as a peak in `usage`. To avoid counting it twice, limit the peaks to how far the
  // disk usage has exceeded the topics' daily maximum size in the past.
  const double projected_per_day = growth.unlimited_bytes_per_day * disk.usage_per_new_byte;
  const double drift_per_day = std::max(projected_per_day, daily_growth(usage, day));
  const std::vector<history::Point> highs = daily_highs(topics, day);
  UsageSeries excess = without_topics(measured, disk, highs);
  std::erase_if(excess, [&](const history::Point& point) { return highs.empty() || point.at < highs.front().at; });
  excess = detrended_relative_to(usage.back(), std::move(excess), drift_per_day);
  const auto max_excess =
      excess.empty() ? results::kUnlimited : std::max(highest_usage_ratio(excess), std::ranges::min(cycle));

  const auto days = forecast_days();
  const std::vector<double>& gained_bytes = growth.gained_in(results::Scenario::kJobsReturn);
  const auto hour_of = [&](std::size_t step) {
    return static_cast<std::size_t>(rounded(days[step] / in_days(day) * kHoursInDailyCycle));
  };
  std::vector<double> peaks(days.size());
  for (std::size_t step = 1; step < days.size(); ++step) {
    const bool spans_day = days[step] - days[step - 1] >= in_days(day);
    peaks[step] = spans_day ? daily_high : highest_between(cycle, hour_of(step - 1), hour_of(step));
    if (peaks[step] <= max_excess) continue;
    const auto below_high = bytes_below_daily_max(gained_bytes, step, in_days(day)) * disk.usage_per_new_byte;
    peaks[step] = std::min(peaks[step], max_excess + below_high);
  }
  return peaks;
}

bool was_as_full_last_week(const results::Disk& disk, const history::TimeSeriesStore& store) {
  const UsageSeries usage = usage_history(disk, store);
  UsageSeries earlier;
  for (const history::Point& point : usage) {
    const Duration age{usage.back().at - point.at};
    if (age > kRecentTrendWindow && age <= std::chrono::days{7}) earlier.push_back(point);
  }
  return !earlier.empty() && highest_usage_ratio(earlier) >= disk.usage;
}

bool is_daily_peak(const results::Disk& disk, double rise, const history::TimeSeriesStore& store) {
  const UsageSeries usage = usage_history(disk, store);
  const auto was_as_full = [&](Duration time_ago) {
    UsageSeries same_hours;
    for (const history::Point& point : usage) {
      const Duration age{usage.back().at - point.at};
      if (std::chrono::abs(age - time_ago) <= kRecentTrendWindow) same_hours.push_back(point);
    }
    if (same_hours.empty()) return false;
    const double earlier_rise = largest_rise(same_hours);
    const double peak = highest_usage_ratio(same_hours) + kAveragedPeakShare * earlier_rise;
    return earlier_rise >= rise / 2 && peak >= disk.usage - kMinRecentRise;
  };
  return was_as_full(std::chrono::days{1}) && was_as_full(std::chrono::days{2});
}

}  // namespace tidemark::detector
