#pragma once
// Measures the trend of a disk from its used space alone, without any knowledge of topics. Usage is given over time, in
// millionths of the disk size. Rates are fractions of the disk size per day. All functions are pure.

#include <optional>
#include <span>
#include <vector>

#include "base/time.h"
#include "history/series/series.h"

namespace tidemark::detector {

using UsageSeries = std::vector<history::Point>;

// Returns the time from the first to the last point, or 0 without points.
Duration time_covered_by(std::span<const history::Point> usage);

// Returns the growth in the slowest third of the last `length`, or 0 if `usage` does not cover that time. Neither a
// single jump nor growth that has ended counts.
double steady_growth_per_day(std::span<const history::Point> usage, Duration length);

// Returns the growth on the slowest of the last `days`, or nullopt if `usage` does not cover them. Whole days cancel
// out the daily cycle of traffic and compaction. Growth that has been deleted again does not count.
std::optional<double> daily_growth(std::span<const history::Point> usage, Duration day, int days);

// Divides the whole history into thirds, and returns the lower of the median and the mean of their growth rates. This
// finds growth that is slower than the daily fluctuation. Returns 0 if the usage fell in the last third, and at most
// the largest rise of the last `recent`.
double long_term_growth_per_day(std::span<const history::Point> usage, Duration recent);

// Returns the largest rise from one point to a later one, as a fraction of the disk size.
double largest_rise(std::span<const history::Point> usage);

// The growth of a disk in its last hours.
struct RecentRise {
  double size = 0;         // the whole rise, as a fraction of the disk size
  Duration length{0};      // kRecentTrendWindow, or a half, quarter and so on of it
  bool is_steady = false;  // the usage rose notably in each third of `length`
};

// Returns the rises of at least kMinRecentRise that end at the last point, longest first.
std::vector<RecentRise> find_recent_rises(std::span<const history::Point> usage);

}  // namespace tidemark::detector
