#include "detector/forecast/unexplained.h"

#include <algorithm>
#include <array>
#include <boost/container/small_vector.hpp>
#include <numeric>
#include <vector>

#include "base/rounded.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/growth.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/topic_projection.h"
#include "detector/rules/constants.h"

namespace tidemark::detector {
namespace {

using results::DiskForecast;
using UsageSeries = std::vector<history::Point>;  // disk usage over time, in millionths of the disk size
using GrowthRateEstimator = double (*)(std::span<const history::Point>, Duration);

Duration time_covered_by(const UsageSeries& usage) {
  return Duration{usage.empty() ? 0 : usage.back().at - usage.front().at};
}

// Returns how much usage history is needed to measure growth (two days by default). In a shorter history, the deleted
// data that builds up between two daily bookie compactions would look like lasting growth.
Duration min_history_for_growth(const Thresholds& thresholds) { return thresholds.disk_min_history * 2 / 3; }

// Returns the usage to subtract from the disk's history for each byte of topic data.
double subtracted_usage_per_byte(const DiskForecast& disk) {
  return disk.has_unmonitored_topics ? 0 : disk.usage_per_new_byte;
}

// Subtracts the topics' data from a disk's `usage`, and drops the points that predate `topics`. Clamps the result at 0,
// so that a new bookie that is still catching up with the others shows no unexplained growth.
UsageSeries without_topics(UsageSeries usage, double usage_per_byte, const std::vector<history::Point>& topics) {
  if (usage_per_byte == 0) return usage;
  std::erase_if(usage, [&](const auto& point) { return topics.empty() || point.at < topics.front().at; });
  Interpolator topic_bytes(topics);
  for (auto& [at, value] : usage)
    value = std::max<std::int64_t>(0, value - rounded(topic_bytes.at(at) * usage_per_byte * kMillion));
  return usage;
}

// Returns the weights for averaging the disks' usage: proportional to size if all sizes are known, otherwise equal.
// Index disks get 0.
std::vector<double> disk_averaging_weights(std::span<const DiskForecast> disks) {
  const bool sized =
      std::ranges::all_of(disks, [](const auto& disk) { return is_index_disk(disk) || disk.size_bytes > 0; });
  std::vector<double> weights;
  double sum = 0;
  for (const auto& disk : disks) sum += weights.emplace_back(is_index_disk(disk) ? 0 : sized ? disk.size_bytes : 1);
  for (auto& weight : weights) weight /= std::max(1.0, sum);
  return weights;
}

// The weighted mean usage of all ledger disks over time. Before a disk's history begins, its first sample is used.
struct MeanDisk {
  UsageSeries usage;
  double usage_per_byte = 0;
};

std::vector<UsageSeries> usage_histories(std::span<const DiskForecast> disks, const history::TimeSeriesStore& store) {
  std::vector<UsageSeries> histories;
  for (const auto& disk : disks) histories.push_back(usage_history(disk, store));
  return histories;
}

MeanDisk mean_disk(std::span<const DiskForecast> disks, std::span<const UsageSeries> histories) {
  MeanDisk mean;
  for (const auto& usage : histories) {
    if (time_covered_by(usage) > time_covered_by(mean.usage)) mean.usage = usage;
  }
  for (auto& point : mean.usage) point.value = 0;
  const auto weights = disk_averaging_weights(disks);
  for (std::size_t i = 0; i < disks.size(); ++i) {
    if (histories[i].empty()) continue;
    mean.usage_per_byte += weights[i] * subtracted_usage_per_byte(disks[i]);
    Interpolator usage(histories[i]);
    for (auto& [at, value] : mean.usage) value += rounded(weights[i] * usage.at(at));
  }
  return mean;
}

// Like growth_rate_above_noise(), but capped at the slowest growth in any third of `length`, so that only continuous
// growth counts.
double continuous_growth_rate(std::span<const history::Point> usage, Duration length) {
  const auto rates = rates_by_third(usage, length);
  return rates ? std::clamp(std::ranges::min(*rates), 0.0, growth_rate_above_noise(usage, length)) : 0;
}

// Returns the growth rate if it is too high to come from random ledger placement, or else 0. The usage must have risen
// by 5% of the disk in each third of `length`, and be 5% above any earlier peak. The rate is that of the slowest third.
double rate_beyond_placement_noise(std::span<const history::Point> usage, Duration length) {
  constexpr double kPlacementNoise = 0.05 * kMillion;
  const auto rates = rates_by_third(usage, length);
  if (!rates || std::ranges::min(*rates) * in_days(length / 3) < kPlacementNoise) return 0;
  const auto is_as_high = [&](const auto& point) {
    return static_cast<double>(usage.back().value - point.value) < kPlacementNoise;
  };
  const auto earlier = usage.first(usage.size() - last_points(usage, length).size());
  return std::ranges::any_of(earlier, is_as_high) ? 0 : std::ranges::min(*rates);
}

// Returns the disk's daily growth, measured over the last days or over the whole history, whichever is higher. Only the
// whole history reveals slow growth. That long-term rate is capped by how much the usage varied in the last days, so
// that growth that has ended does not count.
double measured_rate(const UsageSeries& usage, GrowthRateEstimator estimate, const Thresholds& thresholds) {
  if (time_covered_by(usage) < min_history_for_growth(thresholds)) return 0;
  const auto recent = std::min(time_covered_by(usage), thresholds.disk_min_history);
  const auto [low, high] = std::ranges::minmax(last_points(usage, recent), {}, &history::Point::value);
  const auto highest_rate = static_cast<double>(high.value - low.value) / in_days(recent);
  return std::max(estimate(usage, recent), std::min(estimate(usage, time_covered_by(usage)), highest_rate)) / kMillion;
}

// Returns the largest rise from one point to a later one, as a fraction of the disk size.
double largest_rise(std::span<const history::Point> usage) {
  std::int64_t lowest = INT64_MAX;
  std::int64_t gain = 0;
  for (const auto& point : usage) {
    lowest = std::min(lowest, point.value);
    gain = std::max(gain, point.value - lowest);
  }
  return static_cast<double>(gain) / kMillion;
}

// Returns the largest rise in usage within the last `length`, divided by `length` in days.
double largest_rise_per_day(const UsageSeries& usage, Duration length) {
  return largest_rise(last_points(usage, length)) / in_days(length);
}

// Applies `value` to each day of the last week, and returns the highest result that two non-adjacent days both reach,
// or 0. Adjacent days do not count, because a single burst can span both.
double highest_reached_on_two_days(std::span<const history::Point> usage, Duration day, const auto& value) {
  std::vector<double> values;
  double highest = 0;
  while (usage.size() > 1 && values.size() < 7) {
    const auto count = std::max<std::size_t>(2, last_points(usage, day).size());
    values.push_back(value(usage.last(count)));
    usage = usage.first(usage.size() - count + 1);
    for (std::size_t i = 0; i + 2 < values.size(); ++i) highest = std::max(highest, std::min(values[i], values.back()));
  }
  return highest;
}

// Returns `usage` relative to the `present` point, after removing the trend of the disk's unexplained growth.
UsageSeries detrended_relative_to(history::Point present, UsageSeries usage, const DiskForecast& disk) {
  const double per_day = disk.measured_per_day() * kMillion;
  for (auto& [at, value] : usage) value += rounded(per_day * in_days(Duration{present.at - at})) - present.value;
  return usage;
}

double highest_usage_ratio(std::span<const history::Point> usage) {
  return static_cast<double>(std::ranges::max(usage, {}, &history::Point::value).value) / kMillion;
}

// Returns the height of the recurring peaks in the `unexplained` usage. Caps it at the rise that the disk has
// repeatedly shown within one day, so that the higher usage before a cleanup is not mistaken for a peak.
double recurring_peak(const UsageSeries& unexplained, const UsageSeries& measured, Duration day) {
  return std::min({highest_reached_on_two_days(unexplained, day, highest_usage_ratio),
                   highest_reached_on_two_days(unexplained, day, largest_rise),
                   highest_reached_on_two_days(measured, day, largest_rise)});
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

void measure_unexplained_growth(std::span<DiskForecast> disks, const history::TimeSeriesStore& store,
                                const Thresholds& thresholds) {
  const auto topics = projected_bytes_history(store);
  const auto weights = disk_averaging_weights(disks);
  const auto histories = usage_histories(disks, store);
  std::vector<UsageSeries> unexplained;
  std::vector<double> own_rates;
  double mean_of_own_rates = 0;
  for (std::size_t i = 0; i < disks.size(); ++i) {
    const double usage_per_byte = subtracted_usage_per_byte(disks[i]);
    const auto& usage = unexplained.emplace_back(without_topics(histories[i], usage_per_byte, topics));
    mean_of_own_rates += weights[i] * own_rates.emplace_back(measured_rate(usage, continuous_growth_rate, thresholds));
  }
  const auto mean = mean_disk(disks, histories);
  const auto all = without_topics(mean.usage, mean.usage_per_byte, topics);
  const auto total = measured_rate(all, growth_rate_above_noise, thresholds);
  const auto day = daily_cycle_length(thresholds);
  for (std::size_t i = 0; i < disks.size(); ++i) {
    const auto& usage = unexplained[i];
    if (time_covered_by(usage) < min_history_for_growth(thresholds)) continue;
    // Distribute the cluster's unexplained growth (`total`). Steadily growing disks get their own rates, scaled down if
    // those exceed the total. Any remainder is added to every disk that has grown at all.
    auto rate = own_rates[i];
    if (!is_index_disk(disks[i]) && mean_of_own_rates > total) rate *= total / mean_of_own_rates;
    if (!is_index_disk(disks[i]) && mean_of_own_rates < total && usage.back().value > usage.front().value)
      rate += total - mean_of_own_rates;
    rate = std::max(rate, measured_rate(usage, rate_beyond_placement_noise, thresholds));
    // Cap the rate at the disk's actual growth. The unexplained usage also rises when a topic shrinks or can no longer
    // be projected, although the disk gains nothing.
    const auto& measured = histories[i];
    const auto recent = std::min(time_covered_by(usage), thresholds.disk_min_history);
    rate = std::min(rate, largest_rise_per_day(measured, recent));
    // Accept a steep rise after only one day, if the mean of all disks shows it too. That excludes a burst of topic
    // data that happened to land on this disk.
    if (const auto steep = rate_beyond_placement_noise(usage, day);
        continuous_growth_rate(all, day) >= weights[i] * steep / 2)
      rate = std::max(rate, std::min(steep / kMillion, largest_rise_per_day(measured, day)));
    // Negative rates are normally ignored, because they mostly come from a one-time compaction. If the disk size is
    // only estimated, a negative rate is kept to compensate for the error of that estimate.
    if (disks[i].size_estimated && rate == 0) rate = std::min(0.0, median_rate(usage, recent).value_or(0) / kMillion);
    if (disks[i].has_unmonitored_topics) {
      disks[i].trend_per_day = rate;
    } else {
      disks[i].unexplained_per_day = rate;
    }
  }
}

double lasting_unexplained_rate(std::span<const DiskForecast> disks, const history::TimeSeriesStore& store,
                                const Thresholds& thresholds) {
  const auto length = thresholds.disk_window / 2;
  const auto topics = projected_bytes_history(store);
  const auto mean = mean_disk(disks, usage_histories(disks, store));
  const auto usage = without_topics(mean.usage, mean.usage_per_byte, topics);
  if (topics.empty()) return 0;
  const auto rate = continuous_growth_rate(usage, length) / kMillion;
  const auto recent_topics = last_points(topics, length);
  const auto topics_rise =
      std::ranges::max(recent_topics, {}, &history::Point::value).value - recent_topics.front().value;
  const auto overhead = kMaxBookieOverhead * static_cast<double>(topics_rise) * mean.usage_per_byte / in_days(length);
  return rate > overhead ? rate : 0;
}

std::vector<double> daily_peaks(const DiskForecast& disk, std::span<const double> gained_bytes,
                                const history::TimeSeriesStore& store, Duration day) {
  const auto measured = usage_history(disk, store);
  const auto topics = projected_bytes_history(store);
  const double usage_per_byte = subtracted_usage_per_byte(disk);
  const auto usage = without_topics(measured, usage_per_byte, topics);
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
  const auto recurring = recurring_peak(detrended_relative_to(usage.back(), usage, disk), measured, day);
  const auto daily_high = std::ranges::max(cycle);
  const auto irregular = std::max(0.0, recurring - std::max(0.0, daily_high));
  // The topic forecast already includes a periodic job's backlog. Once consumed, that backlog stays on the disk until a
  // compaction, so it also appears as a peak in `usage`. To avoid counting it twice, limit the peaks to how far the
  // disk usage has exceeded the topics' daily maximum size in the past.
  const auto excess =
      detrended_relative_to(usage.back(), without_topics(measured, usage_per_byte, daily_highs(topics, day)), disk);
  const auto max_excess =
      excess.empty() ? results::kUnlimited : std::max(highest_usage_ratio(excess), std::ranges::min(cycle));

  const auto days = forecast_days();
  const auto hour_of = [&](std::size_t step) {
    return static_cast<std::size_t>(rounded(days[step] / in_days(day) * kHoursInDailyCycle));
  };
  std::vector<double> peaks(days.size());
  for (std::size_t step = 1; step < days.size(); ++step) {
    const bool spans_day = days[step] - days[step - 1] >= in_days(day);
    peaks[step] = spans_day ? daily_high : highest_between(cycle, hour_of(step - 1), hour_of(step));
    peaks[step] += irregular * std::min(1.0, days[step] / in_days(3 * day));
    if (peaks[step] <= max_excess) continue;
    const auto below_high = bytes_below_daily_max(gained_bytes, step, in_days(day)) * usage_per_byte;
    peaks[step] = std::min(peaks[step], max_excess + below_high);
  }
  return peaks;
}

}  // namespace tidemark::detector
