#include "detect/forecast/rates.h"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <utility>

namespace tidemark::detect {
namespace {

using Samples = std::span<const history::Point>;

constexpr int kDaysPerWeek = 7;
constexpr int kPartsPerDay = 6;  // By default, a broker closes a ledger after at most four hours.

double rise_before(Samples points, TimeMs end, Duration length) {
  return value_at(points, end) - value_at(points, end - length.count());
}

// Returns by how much the busiest `length` of the last week exceeds twice any other such time of the last two. A weekly
// batch has an equal in the week before, and a backfill has none.
double burst_bytes(Samples published, Duration length, Duration day) {
  const auto now = published.back().at;
  const auto start = std::max(published.front().at, now - 2 * kDaysPerWeek * day.count());
  const auto outside = now - start - length.count();
  if (outside < length.count()) return 0;
  const auto step = std::max<TimeMs>(1, day.count() / kPartsPerDay);
  const auto bytes_before = [&](TimeMs end) { return rise_before(published, end, length); };
  auto busiest = now;
  for (auto end = std::max(start, now - kDaysPerWeek * day.count()) + length.count(); end < now; end += step) {
    if (bytes_before(end) > bytes_before(busiest)) busiest = end;
  }
  const auto other_bytes = rise_before(published, now, Duration{now - start}) - bytes_before(busiest);
  auto other = other_bytes * static_cast<double>(length.count()) / static_cast<double>(outside);
  for (auto end = now; end >= start + length.count(); end -= step) {
    if (std::abs(end - busiest) >= length.count()) other = std::max(other, bytes_before(end));
  }
  return std::max(0.0, bytes_before(busiest) - 2 * other);
}

// True if every part of the last day had over twice the traffic of the same time a week ago. A backfill is over sooner.
// In a shorter history, the first three days stand in for that, because at least one of them is a working day.
bool has_surged(Samples published, Duration day) {
  const auto now = published.back().at;
  const auto earlier_days = Duration{now - published.front().at} / day - 1;
  if (earlier_days < 3) return false;
  const auto part = day / kPartsPerDay;
  const auto exceeds = [&](std::int64_t days_ago) {
    return std::ranges::all_of(std::views::iota(0, kPartsPerDay), [&](int i) {
      const auto end = now - i * part.count();
      return rise_before(published, end, part) > 2 * rise_before(published, end - days_ago * day.count(), part);
    });
  };
  if (earlier_days >= kDaysPerWeek) return exceeds(kDaysPerWeek);
  return exceeds(earlier_days) && exceeds(earlier_days - 1) && exceeds(earlier_days - 2);
}

// True after a lull that is longer than a weekend, unless the traffic has resumed after such a lull before.
bool has_stopped(Samples published, double bytes_per_day, Duration day) {
  const auto lull = 3 * day;
  const auto is_lull = [&](TimeMs end) {
    return rise_before(published, end, lull) < bytes_per_day * in_days(lull) / 10;
  };
  bool was_lull = is_lull(published.back().at);
  if (!was_lull) return false;
  int changes = 0;  // going back in time: to traffic, to a lull, and to traffic again
  const auto step = std::max<TimeMs>(1, day.count() / kPartsPerDay);
  const auto start = std::max(published.front().at, published.back().at - 4 * kDaysPerWeek * day.count());
  for (auto end = published.back().at; end > start; end -= step) {
    const bool now_lull = is_lull(end);
    if (std::exchange(was_lull, now_lull) != now_lull) ++changes;
  }
  return changes < 3;
}

}  // namespace

double value_at(Samples points, TimeMs at) {
  const auto next = std::ranges::upper_bound(points, at, {}, &history::Point::at);
  if (next == points.begin()) return static_cast<double>(next->value);
  const auto& last = *(next - 1);
  if (next == points.end()) return static_cast<double>(last.value);
  return std::lerp(static_cast<double>(last.value), static_cast<double>(next->value),
                   static_cast<double>(at - last.at) / static_cast<double>(next->at - last.at));
}

std::optional<std::array<double, 3>> rates_by_third(Samples points, Duration length) {
  const auto third = length / 3;
  if (points.empty() || third.count() <= 0 || Duration{points.back().at - points.front().at} < length)
    return std::nullopt;
  const auto rate = [&](int thirds_ago) {
    return rise_before(points, points.back().at - thirds_ago * third.count(), third) / in_days(third);
  };
  return std::array{rate(2), rate(1), rate(0)};
}

std::optional<double> median_rate(Samples points, Duration length) {
  auto rates = rates_by_third(points, length);
  if (!rates) return std::nullopt;
  std::ranges::sort(*rates);
  return (*rates)[1];
}

double clear_rate(Samples points, Duration length) {
  constexpr int kSamples = 12;
  const auto rate = median_rate(points, length).value_or(0);
  if (rate <= 0) return 0;
  const auto start = points.back().at - length.count();
  double first_mean = 0;
  for (int i = 0; i < kSamples; ++i)
    first_mean += value_at(points, start + length.count() / 3 * i / kSamples) / kSamples;
  const auto lowest = std::ranges::min(last_points(points, length / 3), {}, &history::Point::value).value;
  return std::clamp((static_cast<double>(lowest) - first_mean) / in_days(length / 3), 0.0, rate);
}

Samples last_points(Samples points, Duration length) {
  return {std::ranges::lower_bound(points, points.back().at - length.count(), {}, &history::Point::at), points.end()};
}

std::optional<double> publish_rate(Samples published, Duration day) {
  if (published.size() < 2) return std::nullopt;
  const auto now = published.back().at;
  const auto length = std::min(Duration{now - published.front().at}, kDaysPerWeek * day);
  if (length >= day) {
    const auto rate_of_last = [&](Duration time) { return rise_before(published, now, time) / in_days(time); };
    if (has_surged(published, day)) return std::max(rate_of_last(day), rate_of_last(length));
    if (has_stopped(published, rate_of_last(length), day)) return rate_of_last(std::min(length, 3 * day));
    const auto burst = std::max(burst_bytes(published, day, day), burst_bytes(published, 3 * day, day));
    return rate_of_last(length) - burst / in_days(length);
  }
  const auto rates = published.size() > 2 && length >= day / 24 ? rates_by_third(published, length) : std::nullopt;
  return rates ? std::optional(std::ranges::min(*rates)) : std::nullopt;
}

}  // namespace tidemark::detect
