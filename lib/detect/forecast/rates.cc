#include "detect/forecast/rates.h"

#include <algorithm>
#include <cmath>

namespace tidemark::detect {
namespace {

using Samples = std::span<const history::Point>;

double rise_before(Samples points, TimeMs end, Duration length) {
  return value_at(points, end) - value_at(points, end - length.count());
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

}  // namespace tidemark::detect
