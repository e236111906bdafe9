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
  std::size_t next_ = 0;  // the first point after the previous time
};

// Returns the change per day in each third of the last `length` before the last point, or nullopt if the points cover
// less than `length`.
std::optional<std::array<double, 3>> rates_by_third(std::span<const history::Point> points, Duration length);

// Returns the median of rates_by_third(), so that a single step is not taken for growth.
std::optional<double> median_rate(std::span<const history::Point> points, Duration length);

// Returns median_rate() as far as it stands out from the fluctuation, or 0. It is at most the rate that takes the mean
// of the first third to the lowest point of the last third in one third of the time.
double clear_rate(std::span<const history::Point> points, Duration length);

// Returns the points of the last `length` before the last point, which must exist.
std::span<const history::Point> last_points(std::span<const history::Point> points, Duration length);

}  // namespace tidemark::detect
