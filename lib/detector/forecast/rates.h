#pragma once
// Estimates rates from samples that are sorted by time. All functions are pure.

#include <array>
#include <optional>
#include <span>

#include "base/rounded.h"
#include "base/time.h"
#include "history/series/series.h"

namespace tidemark::detector {

inline double in_days(Duration length) { return static_cast<double>(length.count()) / 86'400'000; }

inline TimeMs days_after(TimeMs now, double days) { return now + rounded(days * 86'400'000); }

// Returns the value of the series at time `at`, by linear interpolation. Before the first point or after the last,
// returns that point's value. `points` must not be empty.
double value_at(std::span<const history::Point> points, TimeMs at);

// Returns how much the series rose in the period of `length` that ends at `end`. `points` must not be empty.
double rise_before(std::span<const history::Point> points, TimeMs end, Duration length);

// Splits the most recent `length` of the series into three equal periods, and returns the change per day in each,
// oldest first. Returns nullopt if the points cover less than `length`.
std::optional<std::array<double, 3>> rates_by_third(std::span<const history::Point> points, Duration length);

// Returns the points that are between `newest` and `oldest` older than the last point. `points` must not be empty.
std::span<const history::Point> points_aged(std::span<const history::Point> points, Duration newest, Duration oldest);
inline std::span<const history::Point> last_points(std::span<const history::Point> points, Duration length) {
  return points_aged(points, Duration{0}, length);
}

}  // namespace tidemark::detector
