#pragma once
// How fast something with a limit fills now: a disk, a backlog quota. One slope over two weeks is late for a leak of
// yesterday, and one of yesterday takes each Monday for a leak; so there are several, and the past says which count.
// Points are usages in millionths, in the order of their times, over detect.disk_window. Pure; any thread.

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "detect/thresholds.h"
#include "detect/trend/trend.h"

namespace tidemark::detect {

// Two points of a hundred: less is no growth.
inline constexpr double kLeastUsageRise = 20000;

// Parts of `points`, `at` included.
std::span<const history::Point> from(std::span<const history::Point> points, TimeMs at);
std::span<const history::Point> until(std::span<const history::Point> points, TimeMs at);
// Of one point at least.
std::int64_t lowest(std::span<const history::Point> points);

// Of a trend over the last `length` of what is kept for disk_window, which is one point in each 192nd of that: 24
// points as always, or nine in ten of as many as there are.
TrendNeeds needs_over(Duration length, const Thresholds& limits);

// The slope of a usage, in millionths, that grows and did so in the later half of what is known; empty where it does
// not or is not known for long enough. Not by the last days alone, as a forecast: a week goes up and down.
std::optional<Trend> usage_trend(std::span<const history::Point> points, const Thresholds& limits);

// The most that a usage rose within `length` and lost again, half of it at least: what a week does to a disk.
std::int64_t highest_wave(std::span<const history::Point> points, Duration length);

// For a forecast, whether it grows or not; empty before disk_min_history. Where it slows down the slope is that of the
// later half, and where it rests or falls that of the last disk_min_history.
std::optional<Trend> whole_slope(std::span<const history::Point> points, const Thresholds& limits);

// Those that grow and did not come to rest: since the rise began, and of the last disk_min_history, a half and a fourth
// of it. None that leads to where it was before, or is a wave like those before, unless it is within five points of
// `limit` (millionths). Of what `fills` by its whole slope anyway a wave counts, too: one will be the last.
std::vector<Trend> recent_slopes(std::span<const history::Point> points, double limit, bool fills,
                                 const Thresholds& limits);

}  // namespace tidemark::detect
