// The Mann-Kendall variance and the confidence interval of the slope follow R. O. Gilbert, Statistical Methods for
// Environmental Pollution Monitoring (1987), sections 16.4 and 16.5.
#include "detect/trend/trend.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>
#include <vector>

namespace tidemark::detect {
namespace {

using Points = std::span<const history::Point>;

constexpr double kMsPerDay = 86400000;
constexpr double kSignificance = 0.01;
constexpr double kNormal99 = 2.5758293035489004;  // z-score for a two-sided 99% confidence interval

std::vector<double> values_of(Points points) {
  std::vector<double> values;
  values.reserve(points.size());
  for (const auto& point : points) values.push_back(static_cast<double>(point.value));
  return values;
}

// Returns the variance of the Mann-Kendall statistic S, corrected for tied values.
double variance_of(Points points) {
  const auto term = [](double n) { return n * (n - 1) * (2 * n + 5); };
  auto values = values_of(points);
  std::sort(values.begin(), values.end());
  auto sum = term(static_cast<double>(values.size()));
  for (auto at = values.begin(); at != values.end();) {
    const auto end = std::upper_bound(at, values.end(), *at);
    sum -= term(static_cast<double>(end - at));
    at = end;
  }
  return sum / 18;
}

struct Pairs {
  std::vector<double> slopes;  // change per day between each pair of samples
  std::int64_t s = 0;          // Mann-Kendall S: rising pairs minus falling pairs
};

Pairs pairs_of(Points points) {
  Pairs pairs;
  pairs.slopes.reserve(points.size() * (points.size() - 1) / 2);
  for (std::size_t i = 0; i < points.size(); ++i) {
    for (std::size_t j = i + 1; j < points.size(); ++j) {
      const auto rise = static_cast<double>(points[j].value) - static_cast<double>(points[i].value);
      pairs.s += (rise > 0 ? 1 : 0) - (rise < 0 ? 1 : 0);
      pairs.slopes.push_back(rise / static_cast<double>(points[j].at - points[i].at) * kMsPerDay);
    }
  }
  return pairs;
}

double p_value(std::int64_t s, double variance) {
  if (s == 0 || variance <= 0) return 1;
  const auto z = (std::abs(static_cast<double>(s)) - 1) / std::sqrt(variance);
  return std::erfc(z / std::sqrt(2.0));
}

// Returns the value at the zero-based `rank` in sorted order. The rank is clamped to the valid range.
double ranked(std::vector<double>& values, double rank) {
  const auto at =
      values.begin() + static_cast<std::ptrdiff_t>(std::clamp(rank, 0.0, static_cast<double>(values.size() - 1)));
  std::nth_element(values.begin(), at, values.end());
  return *at;
}

double median_of(std::vector<double>& values) {
  const auto middle = static_cast<double>(values.size() - 1) / 2;
  return (ranked(values, std::floor(middle)) + ranked(values, std::ceil(middle))) / 2;
}

// Removes most of the values that rank below `first` or above `last`, and returns how many smaller ones it removed.
// The bounds come from a sample. This is several times faster than running std::nth_element on all values.
double narrow(std::vector<double>& values, double first, double last) {
  constexpr std::size_t kStride = 37;
  std::vector<double> sample;
  for (std::size_t i = 0; i < values.size(); i += kStride) sample.push_back(values[i]);
  const auto margin = std::sqrt(static_cast<double>(sample.size()));  // two standard deviations of a sampled rank
  const auto min = ranked(sample, first / kStride - margin);
  const auto max = ranked(sample, last / kStride + margin);
  std::vector<double> kept(values.size());
  std::size_t below = 0;
  std::size_t not_above = 0;
  for (const auto value : values) {  // avoids branches, which would be unpredictable
    kept[not_above - below] = value;
    below += static_cast<std::size_t>(value < min);
    not_above += static_cast<std::size_t>(value <= max);
  }
  if (static_cast<double>(below) > first || static_cast<double>(not_above) <= last) return 0;
  kept.resize(not_above - below);
  values = std::move(kept);
  return static_cast<double>(below);
}

Slope slope_of(std::vector<double>& slopes, double variance) {
  const auto count = static_cast<double>(slopes.size());
  const auto offset = kNormal99 * std::sqrt(variance);
  const auto low = std::floor((count - offset) / 2) - 1;
  const auto middle = (count - 1) / 2;
  const auto high = std::ceil((count + offset) / 2);
  const auto removed = narrow(slopes, low, high);
  const auto at = [&](double rank) { return ranked(slopes, rank - removed); };
  return {at(low), (at(std::floor(middle)) + at(std::ceil(middle))) / 2, at(high)};
}

// Returns the 10th percentile.
double low_of(Points points) {
  auto values = values_of(points);
  return ranked(values, std::floor(static_cast<double>(values.size()) / 10));
}

// Returns how much the 10th percentile rose from the first half of the period to the second.
double rise_of_lows(Points points) {
  const auto middle = points.front().at + (points.back().at - points.front().at) / 2;
  const auto later = std::find_if(points.begin(), points.end(), [&](const auto& point) { return point.at > middle; });
  const auto count = static_cast<std::size_t>(later - points.begin());
  if (count == 0 || count == points.size()) return 0;
  return low_of(points.subspan(count)) - low_of(points.first(count));
}

}  // namespace

std::optional<Line> line_of(Points points) {
  if (points.size() < 2 || points.back().at <= points.front().at) return std::nullopt;
  const auto count = static_cast<double>(points.size());
  const auto begin = points.front().at;
  double mean_at = 0;
  double mean = 0;
  for (const auto& point : points) {
    mean_at += static_cast<double>(point.at - begin) / count;
    mean += static_cast<double>(point.value) / count;
  }
  double products = 0;
  double squares = 0;
  for (const auto& point : points) {
    const auto offset = static_cast<double>(point.at - begin) - mean_at;
    products += offset * (static_cast<double>(point.value) - mean);
    squares += offset * offset;
  }
  const auto slope = products / squares;
  const auto start = mean - slope * mean_at;
  return Line{start, start + slope * static_cast<double>(points.back().at - begin)};
}

std::optional<Trend> trend_of(Points points, const TrendCriteria& criteria) {
  if (points.size() < std::max<std::size_t>(criteria.points, 2)) return std::nullopt;
  const auto span_ms = points.back().at - points.front().at;
  if (span_ms <= 0 || span_ms < criteria.min_span.count()) return std::nullopt;
  Trend trend;
  trend.from_ms = points.front().at;
  trend.to_ms = points.back().at;
  auto pairs = pairs_of(points);
  const auto variance = variance_of(points);
  trend.p = p_value(pairs.s, variance);
  trend.per_day = slope_of(pairs.slopes, variance);
  trend.rise = trend.per_day.middle * static_cast<double>(span_ms) / kMsPerDay;
  auto values = values_of(points);
  trend.start = median_of(values) - trend.rise / 2;
  const bool lows_rise = rise_of_lows(points) >= criteria.min_trough_rise * trend.rise;
  trend.grows = trend.rise > 0 && trend.rise >= criteria.min_rise && trend.p < kSignificance && trend.per_day.low > 0 &&
                lows_rise;
  return trend;
}

}  // namespace tidemark::detect
