#pragma once
// Trend detection with the Theil-Sen slope estimator and the Mann-Kendall test, both of which tolerate outliers. All
// functions are pure.

#include <cstddef>
#include <optional>
#include <span>

#include "base/time.h"
#include "history/series/series.h"

namespace tidemark::detect {

// The conditions under which a time series counts as growing.
struct TrendCriteria {
  Duration min_span{0};  // minimum time between the first and last sample
  // Minimum increase that counts as growth, in the unit of the time series.
  double min_rise = 0;
  std::size_t points = 24;  // minimum number of samples
  // Rejects sawtooth patterns: the 10th percentile of the samples must rise by this fraction of the total increase. The
  // percentile is compared between the two halves of the period, so linear growth yields 0.5.
  double min_trough_rise = 0.25;
};

// The median slope and its 99% confidence interval.
struct Slope {
  double low = 0;
  double middle = 0;
  double high = 0;
};

struct Trend {
  TimeMs from_ms = 0;
  TimeMs to_ms = 0;
  Slope per_day;
  double rise = 0;   // increase over the whole period at the median slope
  double start = 0;  // fitted value at `from_ms`
  double p = 1;      // two-sided p-value of the Mann-Kendall test
  bool grows = false;
};

// A least-squares line. Unlike median slopes, the lines of several series add up to the line of their sum.
struct Line {
  double start = 0;  // fitted value at the first sample
  double end = 0;

  double rise() const { return end - start; }
};

// Fits a line to the samples. Returns nullopt if there are fewer than two.
std::optional<Line> line_of(std::span<const history::Point> points);

// Returns the trend of `points`, which must be sorted by time, or nullopt if they are too few or span too little time.
// A single step or a sawtooth pattern does not count as growth. Takes quadratic time in the number of samples.
std::optional<Trend> trend_of(std::span<const history::Point> points, const TrendCriteria& criteria);

}  // namespace tidemark::detect
