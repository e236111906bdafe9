#pragma once
// Measures how fast a time series grows. Points are sorted by time. All functions are pure.

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <span>

#include "base/time.h"
#include "detect/rules/constants.h"
#include "history/series/series.h"

namespace tidemark::detect {

// Returns the value at the time `at` by linear interpolation, or that of the nearest point if `at` is outside their
// range. `points` must not be empty.
inline double interpolate(std::span<const history::Point> points, TimeMs at) {
  const auto after = std::ranges::upper_bound(points, at, {}, &history::Point::at);
  if (after == points.begin()) return static_cast<double>(after->value);
  const auto before = std::prev(after);
  if (after == points.end()) return static_cast<double>(before->value);
  const auto share = static_cast<double>(at - before->at) / static_cast<double>(after->at - before->at);
  return static_cast<double>(before->value) + share * static_cast<double>(after->value - before->value);
}

// Returns the median of the changes per day in the three thirds of the last `length`, so that a single step is not
// growth. Returns nullopt if the points cover less than `length`.
inline std::optional<double> median_rate(std::span<const history::Point> points, Duration length) {
  if (points.empty() || Duration{points.back().at - points.front().at} < length) return std::nullopt;
  const auto third_ms = length.count() / 3;
  const auto before_end = [&](int thirds) { return interpolate(points, points.back().at - thirds * third_ms); };
  std::array changes{before_end(0) - before_end(1), before_end(1) - before_end(2), before_end(2) - before_end(3)};
  std::ranges::sort(changes);
  return changes[1] * kDayMs / static_cast<double>(third_ms);
}

}  // namespace tidemark::detect
