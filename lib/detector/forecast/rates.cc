#include "detector/forecast/rates.h"

#include <algorithm>

namespace tidemark::detector {

using Samples = std::span<const history::Point>;

double value_at(Samples points, TimeMs at) {
  const auto next = std::ranges::upper_bound(points, at, {}, &history::Point::at);
  if (next == points.begin()) return static_cast<double>(points.front().value);
  const history::Point& last = *(next - 1);
  const auto value = static_cast<double>(last.value);
  if (next == points.end()) return value;
  const double share = static_cast<double>(at - last.at) / static_cast<double>(next->at - last.at);
  return value + share * (static_cast<double>(next->value) - value);
}

double rise_before(Samples points, TimeMs end, Duration length) {
  return value_at(points, end) - value_at(points, end - length.count());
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

Samples points_aged(Samples points, Duration newest, Duration oldest) {
  const TimeMs now = points.back().at;
  const auto begin = std::ranges::lower_bound(points, now - oldest.count(), {}, &history::Point::at);
  const auto end = std::ranges::upper_bound(points, now - newest.count(), {}, &history::Point::at);
  return {begin, end};
}

}  // namespace tidemark::detector
