#include "detector/forecast/rates.h"

#include <algorithm>

namespace tidemark::detector {
namespace {

using Samples = std::span<const history::Point>;

// Returns the linearly interpolated value at time `at`. `next` is the index of the first point after `at`.
double interpolate(Samples points, std::size_t next, TimeMs at) {
  if (next == 0) return static_cast<double>(points.front().value);
  const auto& last = points[next - 1];
  const auto value = static_cast<double>(last.value);
  if (next == points.size() || at == last.at) return value;
  const auto share = static_cast<double>(at - last.at) / static_cast<double>(points[next].at - last.at);
  return value + share * (static_cast<double>(points[next].value) - value);
}

}  // namespace

double value_at(Samples points, TimeMs at) {
  const auto next = std::ranges::upper_bound(points, at, {}, &history::Point::at);
  return interpolate(points, static_cast<std::size_t>(next - points.begin()), at);
}

double rise_before(Samples points, TimeMs end, Duration length) {
  return value_at(points, end) - value_at(points, end - length.count());
}

double Interpolator::at(TimeMs time) {
  while (next_ < points_.size() && points_[next_].at <= time) ++next_;
  while (next_ > 0 && points_[next_ - 1].at > time) --next_;
  return interpolate(points_, next_, time);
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

Samples last_points(Samples points, Duration length) {
  return {std::ranges::lower_bound(points, points.back().at - length.count(), {}, &history::Point::at), points.end()};
}

}  // namespace tidemark::detector
