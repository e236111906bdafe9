#pragma once
// Estimates rates from samples that are sorted by time. All functions are pure.

#include <array>
#include <optional>
#include <span>

#include "base/time.h"
#include "history/series/series.h"

namespace tidemark::detector {

inline double in_days(Duration length) { return static_cast<double>(length.count()) / 86'400'000; }

// Returns the value of the series at time `at`, by linear interpolation. Before the first point or after the last,
// returns that point's value. `points` must not be empty.
double value_at(std::span<const history::Point> points, TimeMs at);

// Returns how much the series rose in the period of `length` that ends at `end`. `points` must not be empty.
double rise_before(std::span<const history::Point> points, TimeMs end, Duration length);

// Interpolates linearly between the samples of a time series. Each lookup resumes where the previous one ended, so
// stepping through time is faster than with value_at(), which does a binary search. Not thread-safe.
class Interpolator {
 public:
  // `points` must outlive this object.
  explicit Interpolator(std::span<const history::Point> points) : points_(points) {}

  // Returns the interpolated value of the series at `time`.
  double at(TimeMs time);

 private:
  std::span<const history::Point> points_;
  std::size_t next_ = 0;  // index of the first point after the time last passed to at()
};

// Splits the most recent `length` of the series into three equal periods, and returns the change per day in each,
// oldest first. Returns nullopt if the points cover less than `length`.
std::optional<std::array<double, 3>> rates_by_third(std::span<const history::Point> points, Duration length);

// Returns the points that are at most `length` older than the last point. `points` must not be empty.
std::span<const history::Point> last_points(std::span<const history::Point> points, Duration length);

}  // namespace tidemark::detector
