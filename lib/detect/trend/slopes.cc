#include "detect/trend/slopes.h"

#include <algorithm>
#include <cstddef>

namespace tidemark::detect {
namespace {

using Points = std::span<const history::Point>;

constexpr double kNearLimit = 50000;  // BookKeeper's own warning is as far below its limit

std::int64_t highest(Points points) {
  std::int64_t most = 0;
  for (const auto& point : points) most = std::max(most, point.value);
  return most;
}

// No week is quite like another: less than two waves is still one, and so is what ends less than one higher.
bool is_wave(Points points, Points recent, std::int64_t highest_before, Duration length) {
  const auto wave = highest_wave(points, length);
  const auto rise = points.back().value - lowest(recent);
  return rise < 2 * wave && points.back().value - highest_before < wave;
}

// A growth that ended within the window bends its slope for hours. By night and at weekends it may rise less.
bool still_rises(Points points, const Trend& trend) {
  TrendNeeds needs;
  needs.points = 3;
  const auto latest = trend_of(from(points, trend.to_ms - (trend.to_ms - trend.from_ms) / 3), needs);
  return !latest || latest->per_day.middle >= trend.per_day.middle / 4;
}

// Higher than ever in the earlier half, by more than a wave: no saw-tooth, though the later half may hold a trough.
bool has_left_its_waves(Points points, const Thresholds& limits) {
  if (points.empty()) return false;
  const auto above = points.back().value - highest(points.first(points.size() / 2));
  return above > highest_wave(points, limits.disk_window / 2);
}

// Whether its past says that what it did within the last `length` is nothing new.
bool is_usual(Points points, Points recent, Duration length, bool fills) {
  const auto before = points.first(points.size() - recent.size());
  if (before.empty() || static_cast<double>(points.back().value - highest(before)) < kLeastUsageRise) return true;
  return !fills && is_wave(points, recent, highest(before), length);
}

// The faster it fills, the shorter is the slope that tells in time. Fewer than 8 points tell nothing.
std::vector<Duration> recent_lengths(Points points, const Thresholds& limits) {
  std::vector<Duration> lengths;
  const auto low = lowest(points) + (points.back().value - lowest(points)) / 20;
  const auto began =
      std::find_if(points.rbegin(), points.rend(), [&](const auto& point) { return point.value <= low; });
  // No longer than five workdays, from a deep trough, it may be a busy week.
  const Duration rises{points.back().at - began->at};
  if (rises > limits.disk_min_history * 5 / 3) lengths.push_back(rises);
  for (auto length = limits.disk_min_history; needs_over(length, limits).points >= 8; length /= 2)
    lengths.push_back(length);
  return lengths;
}

// What slows down does not go on as it was: where what came since `begin` rises by less than `less` a day, beyond what
// chance explains, it is the present slope.
void slow_down(Trend& trend, Points points, TimeMs begin, double less) {
  TrendNeeds needs;
  needs.points = 8;
  const auto later = trend_of(from(points, begin), needs);
  if (later && later->per_day.high < less) trend.per_day = later->per_day;
}

TimeMs middle_of(const Trend& trend) { return trend.from_ms + (trend.to_ms - trend.from_ms) / 2; }

Trend slowed_down(const Trend& trend, Points points, const Thresholds& limits) {
  if (!trend.grows) return trend;
  auto slowed = trend;
  slow_down(slowed, points, middle_of(trend), trend.per_day.middle);
  // At a weekend it may rise less; what rested for longer than that, or falls, has turned.
  const auto lately = trend.to_ms - limits.disk_min_history.count();
  slow_down(slowed, points, lately, slowed.per_day.middle / 4);
  // Medians are slow to see it turn again: what is higher than ever does not fall.
  const auto before = until(points, lately);
  const bool higher = !before.empty() && static_cast<double>(points.back().value - highest(before)) > kLeastUsageRise;
  return higher && slowed.per_day.middle < 0 ? trend : slowed;
}

TrendNeeds needs_of(const Thresholds& limits) {
  auto needs = needs_over(limits.disk_min_history, limits);
  needs.least_rise = kLeastUsageRise;
  needs.least_span = limits.disk_min_history;
  return needs;
}

}  // namespace

Points from(Points points, TimeMs at) {
  const auto first = std::find_if(points.begin(), points.end(), [&](const auto& point) { return point.at >= at; });
  return points.subspan(static_cast<std::size_t>(first - points.begin()));
}

Points until(Points points, TimeMs at) {
  const auto end = std::find_if(points.begin(), points.end(), [&](const auto& point) { return point.at > at; });
  return points.first(static_cast<std::size_t>(end - points.begin()));
}

std::int64_t lowest(Points points) {
  return std::min_element(points.begin(), points.end(), [](const auto& a, const auto& b) { return a.value < b.value; })
      ->value;
}

std::int64_t highest_wave(Points points, Duration length) {
  std::int64_t most = 0;
  std::size_t first = 0;
  for (std::size_t i = 0; i + 1 < points.size(); ++i) {
    while (points[i].at - points[first].at > length.count()) ++first;
    const auto rise = points[i].value - lowest(points.subspan(first, i - first + 1));
    const auto fall = points[i].value - lowest(points.subspan(i + 1));
    if (2 * fall >= rise) most = std::max(most, rise);
  }
  return most;
}

TrendNeeds needs_over(Duration length, const Thresholds& limits) {
  const auto slots = length.count() * history::Series::kSlots / std::max<std::int64_t>(1, limits.disk_window.count());
  TrendNeeds needs;
  needs.points = std::min(needs.points, static_cast<std::size_t>(slots * 9 / 10));
  needs.least_span = length * 5 / 6;  // the points are apart
  return needs;
}

std::optional<Trend> usage_trend(std::span<const history::Point> points, const Thresholds& limits) {
  auto trend = trend_of(points, needs_of(limits));
  if (!trend || !trend->grows) return std::nullopt;
  slow_down(*trend, points, middle_of(*trend), trend->per_day.middle);
  return trend->per_day.middle > 0 ? trend : std::nullopt;
}

std::optional<Trend> whole_slope(Points points, const Thresholds& limits) {
  auto needs = needs_of(limits);
  if (has_left_its_waves(points, limits)) needs.lows = -1;
  const auto trend = trend_of(points, needs);
  return trend ? std::optional(slowed_down(*trend, points, limits)) : std::nullopt;
}

std::vector<Trend> recent_slopes(Points points, double limit, bool fills, const Thresholds& limits) {
  std::vector<Trend> slopes;
  if (points.empty() || points.back().at - points.front().at < limits.disk_min_history.count()) return slopes;
  // So high a past is no comfort: it may have ended by a clean-up.
  const bool near = static_cast<double>(points.back().value) > limit - kNearLimit;
  for (const auto length : recent_lengths(points, limits)) {
    const auto recent = from(points, points.back().at - length.count());
    if (!near && is_usual(points, recent, length, fills)) continue;
    auto needs = needs_over(length, limits);
    needs.least_rise = kLeastUsageRise;
    const auto trend = trend_of(recent, needs);
    if (trend && trend->grows && still_rises(recent, *trend)) slopes.push_back(slowed_down(*trend, recent, limits));
  }
  return slopes;
}

}  // namespace tidemark::detect
