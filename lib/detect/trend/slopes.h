#pragma once
// Estimates how fast a disk or backlog quota is filling. A long window detects new leaks late and a short one mistakes
// weekly cycles for leaks, so several windows are combined. Samples are usage in millionths, sorted by time. All
// functions are pure.

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "detect/thresholds.h"
#include "detect/trend/trend.h"

namespace tidemark::detect {

// An increase of less than 2 percentage points does not count as growth.
inline constexpr double kMinUsageRise = 20000;

// Return the samples from or until the time `at`, inclusive.
std::span<const history::Point> from(std::span<const history::Point> points, TimeMs at);
std::span<const history::Point> until(std::span<const history::Point> points, TimeMs at);
// Returns the minimum value. `points` must not be empty.
std::int64_t lowest(std::span<const history::Point> points);

// Returns the maximum value, or 0 if there are no points.
std::int64_t highest(std::span<const history::Point> points);

// Returns the criteria for detecting a trend in a window of `length`. They require 24 samples, or 90% of the samples
// that fit in the window if that is fewer.
TrendCriteria criteria_over(Duration length, const Thresholds& thresholds);

// Returns the long-term trend if usage grows and has not stopped growing in the second half of the samples.
std::optional<Trend> usage_trend(std::span<const history::Point> points, const Thresholds& thresholds);

// Measures the normal fluctuation of usage, such as a weekly cycle. Returns the largest rise within `length` that later
// fell back by at least half.
std::int64_t max_fluctuation(std::span<const history::Point> points, Duration length);

// Returns the trend of all samples, using the more recent slope if growth has slowed. Returns nullopt with less than
// detect.disk_min_history of samples.
std::optional<Trend> long_term_trend(std::span<const history::Point> points, const Thresholds& thresholds);

// Returns a trend for each recent time window in which disk or quota usage is still growing. Normal fluctuation is
// ignored unless usage is within 5 percentage points of `limit`. Set `fills` if the long-term trend reaches `limit`:
// usage 2 percentage points above its earlier peak then never counts as fluctuation.
std::vector<Trend> recent_trends(std::span<const history::Point> points, double limit, bool fills,
                                 const Thresholds& thresholds);

// Returns the trends of usage that grows again after a cleanup, which recent_trends() ignores below the earlier peak. A
// cleanup is a drop more than twice as large as any other; a daily or weekly cycle has several similar drops. It must
// also be sudden or start within 10 percentage points of `limit`.
std::vector<Trend> refill_trends(std::span<const history::Point> points, double limit, const Thresholds& thresholds);

// Returns the trend of usage that has grown steadily for more than a day, however little.
std::optional<Trend> provisional_trend(std::span<const history::Point> points, const Thresholds& thresholds);

// Returns the trend of the current rise in `latest`, the samples of the last minutes or hours, if it is large or has
// used most of the space below `limit`. Usage has been sampled since `watched_ms`. `latest` must not be empty.
std::optional<Trend> fast_trend(std::span<const history::Point> latest, TimeMs watched_ms, double limit);

// Like fast_trend(), but for any clear rise. The next compaction may undo it.
std::optional<Trend> current_rise(std::span<const history::Point> latest);

// Returns the mean growth per day over the last week of `points`, which must not be empty. Unlike a median slope, it
// does not vanish after a quiet weekend. Returns 0 if growth has nearly stopped for detect.disk_min_history.
double weekly_rate(std::span<const history::Point> points, const Thresholds& thresholds);

// Returns true if a cleanup has undone at least half of the rise of `trend`, and usage has stayed that low.
bool was_cleaned_up(std::span<const history::Point> points, const Trend& trend, double limit);

}  // namespace tidemark::detect
