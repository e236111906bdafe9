#include "detect/trend/slopes.h"

#include <algorithm>
#include <cstddef>

namespace tidemark::detect {
namespace {

using Points = std::span<const history::Point>;

// Disk or quota usage within 5 percentage points of its limit counts as near the limit. The value is in millionths.
constexpr double kNearLimit = 50000;

// Returns true if the recent rise in usage is normal fluctuation. The rise must be less than twice the largest past
// fluctuation. Usage must also be below the earlier peak plus that fluctuation.
bool is_fluctuation(Points points, Points recent, std::int64_t highest_before, Duration length) {
  const auto fluctuation = max_fluctuation(points, length);
  const auto rise = points.back().value - lowest(recent);
  return rise < 2 * fluctuation && points.back().value - highest_before < fluctuation;
}

// Returns true if the slope in the last third of the trend's period is at least a quarter of the overall slope. This
// rejects growth that has ended but tolerates quiet nights and weekends.
bool still_rises(Points points, const Trend& trend) {
  const auto latest = trend_of(from(points, trend.to_ms - (trend.to_ms - trend.from_ms) / 3), {.points = 3});
  return !latest || latest->per_day.middle >= trend.per_day.middle / 4;
}

// Returns true if usage exceeds the peak of the first half of the samples by more than its normal fluctuation.
bool exceeds_fluctuation(Points points, const Thresholds& thresholds) {
  if (points.empty()) return false;
  const auto above = points.back().value - highest(points.first(points.size() / 2));
  return above > max_fluctuation(points, thresholds.disk_window / 2);
}

// Returns true if a recent rise in usage can be ignored because it exceeds the earlier peak by less than kMinUsageRise.
// Unless the long-term trend reaches the limit (`fills`), a rise that resembles past fluctuation is also ignored.
bool is_usual(Points points, Points recent, Duration length, bool fills) {
  const auto before = points.first(points.size() - recent.size());
  if (before.empty() || static_cast<double>(points.back().value - highest(before)) < kMinUsageRise) return true;
  return !fills && is_fluctuation(points, recent, highest(before), length);
}

// Returns the samples from the last one at which at most 5% of the rise to the current value had occurred.
Points since_low(Points points) {
  const auto low = lowest(points) + (points.back().value - lowest(points)) / 20;
  const auto began =
      std::find_if(points.rbegin(), points.rend(), [&](const auto& point) { return point.value <= low; });
  return from(points, began->at);
}

// Returns the samples since usage last fell by kMinUsageRise.
Points since_last_drop(Points points) {
  auto low = points.back().value;
  const auto peak = std::find_if(points.rbegin(), points.rend(), [&](const auto& point) {
    low = std::min(low, point.value);
    return static_cast<double>(point.value - low) >= kMinUsageRise;
  });
  return {peak.base(), points.end()};
}

// Returns the window lengths to test for recent growth. Short windows detect fast growth early; each needs 8 samples.
std::vector<Duration> recent_lengths(Points points, const Thresholds& thresholds) {
  std::vector<Duration> lengths;
  // Test the whole period of rising usage only if it exceeds five days (by default). A shorter rise may only be a busy
  // working week.
  const Duration rises{points.back().at - since_low(points).front().at};
  if (rises > thresholds.disk_min_history * 5 / 3) lengths.push_back(rises);
  for (auto length = thresholds.disk_min_history; criteria_over(length, thresholds).points >= 8; length /= 2)
    lengths.push_back(length);
  return lengths;
}

// Lowers the trend's slope if growth has slowed. The slope of the samples since `begin` is used if its whole confidence
// interval is below `threshold` per day.
void slow_down(Trend& trend, Points points, TimeMs begin, double threshold) {
  const auto later = trend_of(from(points, begin), {.points = 8});
  if (later && later->per_day.high < threshold) trend.per_day = later->per_day;
}

TimeMs middle_of(const Trend& trend) { return trend.from_ms + (trend.to_ms - trend.from_ms) / 2; }

Trend slowed_down(const Trend& trend, Points points, const Thresholds& thresholds) {
  if (!trend.grows) return trend;
  auto slowed = trend;
  slow_down(slowed, points, middle_of(trend), trend.per_day.middle);
  // If growth has been much slower for detect.disk_min_history (by default longer than a weekend), use the slower rate.
  const auto recent_start = trend.to_ms - thresholds.disk_min_history.count();
  slow_down(slowed, points, recent_start, slowed.per_day.middle / 4);
  // A median slope can stay negative after usage starts to rise again. Keep the overall trend if usage is at a new
  // peak.
  const auto before = until(points, recent_start);
  const bool higher = !before.empty() && static_cast<double>(points.back().value - highest(before)) > kMinUsageRise;
  return higher && slowed.per_day.middle < 0 ? trend : slowed;
}

// Returns the trend of `points` if usage grew and is still growing.
std::optional<Trend> rising_trend(Points points, const TrendCriteria& criteria, const Thresholds& thresholds) {
  const auto trend = trend_of(points, criteria);
  if (!trend || !trend->grows || !still_rises(points, *trend)) return std::nullopt;
  return slowed_down(*trend, points, thresholds);
}

// Returns the trend of `recent`, the samples of the last `length`, if usage grew in that time and is still growing.
std::optional<Trend> ongoing_growth(Points recent, Duration length, const Thresholds& thresholds) {
  auto criteria = criteria_over(length, thresholds);
  criteria.min_rise = kMinUsageRise;
  return rising_trend(recent, criteria, thresholds);
}

// A decrease in usage between the samples at the indexes `peak` and `trough`.
struct Drop {
  std::size_t peak = 0;
  std::size_t trough = 0;
  std::int64_t size = 0;
};

// Returns the largest drop. A drop ends when usage recovers by half of it, so repeated drops are not merged into one.
Drop largest_drop(Points points) {
  Drop largest;
  Drop current;
  for (std::size_t i = 1; i < points.size(); ++i) {
    const auto size = points[current.peak].value - points[i].value;
    if (2 * size <= current.size) {
      current = {i, i, 0};
    } else if (size > current.size) {
      current = {current.peak, i, size};
    }
    if (current.size > largest.size) largest = current;
  }
  return largest;
}

// Returns true if 80% of the drop took at most a day, BookKeeper's default major compaction interval. Data that expires
// after a busy week leaves more slowly.
bool is_sudden(const Drop& drop, Points points) {
  constexpr Duration kCompactionInterval = std::chrono::days{1};
  for (auto i = drop.peak; i < drop.trough; ++i) {
    const auto day = until(points.subspan(i), points[i].at + kCompactionInterval.count());
    if (5 * (points[i].value - lowest(day)) >= 4 * drop.size) return true;
  }
  return false;
}

struct Cleanup {
  Drop drop;
  std::int64_t usual = 0;  // size of the largest other drop
};

// See refill_trends() for the definition.
std::optional<Cleanup> find_cleanup(Points points, double limit) {
  const auto drop = largest_drop(points);
  if (static_cast<double>(drop.size) < kMinUsageRise) return std::nullopt;
  const bool was_nearly_full = static_cast<double>(points[drop.peak].value) > limit - 2 * kNearLimit;
  if (!was_nearly_full && !is_sudden(drop, points)) return std::nullopt;
  const auto usual =
      std::max(largest_drop(points.first(drop.peak + 1)).size, largest_drop(points.subspan(drop.trough)).size);
  return drop.size > 2 * usual ? std::optional(Cleanup{drop, usual}) : std::nullopt;
}

TrendCriteria usage_criteria(const Thresholds& thresholds) {
  auto criteria = criteria_over(thresholds.disk_min_history, thresholds);
  criteria.min_rise = kMinUsageRise;
  criteria.min_span = thresholds.disk_min_history;
  return criteria;
}

}  // namespace

Points from(Points points, TimeMs at) {
  return {std::ranges::lower_bound(points, at, {}, &history::Point::at), points.end()};
}

Points until(Points points, TimeMs at) {
  return {points.begin(), std::ranges::upper_bound(points, at, {}, &history::Point::at)};
}

std::int64_t lowest(Points points) { return std::ranges::min(points, {}, &history::Point::value).value; }

std::int64_t highest(Points points) {
  std::int64_t max = 0;
  for (const auto& point : points) max = std::max(max, point.value);
  return max;
}

std::int64_t max_fluctuation(Points points, Duration length) {
  std::int64_t max = 0;
  std::size_t first = 0;
  for (std::size_t i = 0; i + 1 < points.size(); ++i) {
    while (points[i].at - points[first].at > length.count()) ++first;
    const auto rise = points[i].value - lowest(points.subspan(first, i - first + 1));
    if (rise <= max) continue;
    const auto fall = points[i].value - lowest(points.subspan(i + 1));
    if (2 * fall >= rise) max = rise;
  }
  return max;
}

TrendCriteria criteria_over(Duration length, const Thresholds& thresholds) {
  const auto slots =
      length.count() * history::Series::kSlots / std::max<std::int64_t>(1, thresholds.disk_window.count());
  TrendCriteria criteria;
  criteria.points = std::min(criteria.points, static_cast<std::size_t>(slots * 9 / 10));
  // Accept samples that span 5/6 of the window, because the first and last rarely lie exactly on its edges.
  criteria.min_span = length * 5 / 6;
  return criteria;
}

std::optional<Trend> usage_trend(std::span<const history::Point> points, const Thresholds& thresholds) {
  auto trend = trend_of(points, usage_criteria(thresholds));
  if (!trend || !trend->grows) return std::nullopt;
  slow_down(*trend, points, middle_of(*trend), trend->per_day.middle);
  return trend->per_day.middle > 0 ? trend : std::nullopt;
}

std::optional<Trend> long_term_trend(Points points, const Thresholds& thresholds) {
  auto criteria = usage_criteria(thresholds);
  if (exceeds_fluctuation(points, thresholds)) criteria.min_trough_rise = -1;
  const auto trend = trend_of(points, criteria);
  return trend ? std::optional(slowed_down(*trend, points, thresholds)) : std::nullopt;
}

std::vector<Trend> recent_trends(Points points, double limit, bool fills, const Thresholds& thresholds) {
  std::vector<Trend> slopes;
  if (points.empty() || points.back().at - points.front().at < thresholds.disk_min_history.count()) return slopes;
  // When usage is near the limit, report growth even below an earlier peak. That peak may have ended only because an
  // operator cleaned up.
  const bool near = static_cast<double>(points.back().value) > limit - kNearLimit;
  for (const auto length : recent_lengths(points, thresholds)) {
    const auto recent = from(points, points.back().at - length.count());
    if (!near && is_usual(points, recent, length, fills)) continue;
    if (const auto trend = ongoing_growth(recent, length, thresholds)) slopes.push_back(*trend);
  }
  return slopes;
}

std::optional<Trend> provisional_trend(Points points, const Thresholds& thresholds) {
  // Deleted data accumulates for a day between two major compactions.
  return rising_trend(points, {.min_span = std::chrono::hours{30}, .min_rise = kMinUsageRise / 20, .points = 8},
                      thresholds);
}

std::optional<Trend> current_rise(Points latest) {
  constexpr std::size_t kMinPoints = 6;
  const auto rising = since_low(since_last_drop(latest));
  const auto rise = static_cast<double>(rising.back().value - rising.front().value);
  if (rise < kMinUsageRise / 2) return std::nullopt;
  // A slow rise can precede the fast one, so the rate is that of the last third.
  const auto last_third = rising.last(std::min(rising.size(), std::max(kMinPoints, rising.size() / 3)));
  auto trend = trend_of(last_third, {.points = kMinPoints});
  // The median slope is about zero after a single step, or once the rise has ended.
  if (!trend || trend->rise < rise / 10) return std::nullopt;
  trend->from_ms = rising.front().at;
  trend->rise = rise;
  trend->grows = true;
  return trend;
}

std::optional<Trend> fast_trend(Points latest, TimeMs watched_ms, double limit) {
  const auto trend = current_rise(latest);
  if (!trend) return std::nullopt;
  const bool knows_peaks = Duration{trend->from_ms - watched_ms} >= std::chrono::hours{3};
  // While the usual peaks are unknown, the rise must have used two thirds of the free space.
  const auto room = limit - static_cast<double>(latest.back().value);
  const auto min_rise = knows_peaks ? std::min(room, 2 * kNearLimit) : 2 * room;
  return trend->rise >= std::max(min_rise, kMinUsageRise) ? trend : std::nullopt;
}

double weekly_rate(Points points, const Thresholds& thresholds) {
  const auto rate_over = [&](Duration length) {
    const auto first = from(points, points.back().at - length.count()).front();
    const std::chrono::duration<double, std::chrono::days::period> span =
        Duration{std::max<TimeMs>(1, points.back().at - first.at)};
    return static_cast<double>(points.back().value - first.value) / span.count();
  };
  const auto weekly = rate_over(std::chrono::weeks{1});
  return rate_over(thresholds.disk_min_history) >= weekly / 8 ? weekly : 0;
}

bool was_cleaned_up(Points points, const Trend& trend, double limit) {
  const auto cleanup = find_cleanup(points, limit);
  return cleanup && static_cast<double>(points[cleanup->drop.peak].value - points.back().value) >= trend.rise / 2;
}

std::vector<Trend> refill_trends(Points points, double limit, const Thresholds& thresholds) {
  const auto cleanup = find_cleanup(points, limit);
  if (!cleanup) return {};
  const auto refill = points.subspan(cleanup->drop.trough);
  const Duration elapsed{refill.back().at - refill.front().at};
  auto lengths = recent_lengths(refill, thresholds);
  std::erase_if(lengths, [&](Duration length) { return length >= elapsed; });
  if (!lengths.empty()) lengths.push_back(elapsed);
  std::vector<Trend> slopes;
  for (const auto length : lengths) {
    const auto recent = from(refill, refill.back().at - length.count());
    if (recent.back().value - lowest(recent) <= 2 * cleanup->usual) continue;
    if (const auto trend = ongoing_growth(recent, length, thresholds)) slopes.push_back(*trend);
  }
  return slopes;
}

}  // namespace tidemark::detect
