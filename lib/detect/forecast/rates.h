#pragma once
// Estimates rates from samples that are sorted by time. All functions are pure.

#include <array>
#include <optional>
#include <span>

#include "base/time.h"
#include "history/series/series.h"

namespace tidemark::detect {

inline double in_days(Duration length) { return static_cast<double>(length.count()) / 86'400'000; }

// Interpolates linearly between `points`, which must not be empty. The value is constant outside of them.
double value_at(std::span<const history::Point> points, TimeMs at);

// Returns value_at() for a sequence of nearby times, without a search for each. Not thread-safe.
class Interpolator {
 public:
  // `points` must outlive this object.
  explicit Interpolator(std::span<const history::Point> points) : points_(points) {}

  double at(TimeMs time);

 private:
  std::span<const history::Point> points_;
  std::size_t next_ = 0;  // index of the first point after the time last passed to at()
};

// Splits the most recent `length` of the series into three equal periods, and returns the change per day in each,
// oldest first. Returns nullopt if the points cover less than `length`.
std::optional<std::array<double, 3>> rates_by_third(std::span<const history::Point> points, Duration length);

// Returns the median of rates_by_third(), so that a single step is not taken for growth.
std::optional<double> median_rate(std::span<const history::Point> points, Duration length);

// Returns the growth per day that stands out from noise, or 0. This is median_rate(), capped at (minimum of the last
// third of `length` - mean of the first third) / days in one third.
double growth_rate_above_noise(std::span<const history::Point> points, Duration length);

// Returns the points that are at most `length` older than the last point. `points` must not be empty.
std::span<const history::Point> last_points(std::span<const history::Point> points, Duration length);

}  // namespace tidemark::detect
