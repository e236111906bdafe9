#include "collect/latency_backoff.h"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace tidemark::collect {
namespace {

// The median of this many responses ignores a garbage collection pause or a few large topics.
constexpr std::size_t kMedianWindow = 9;
constexpr double kToleranceMs = 20;
constexpr double kMaxLatencySpacingMs = 10000;

}  // namespace

void LatencyBackoff::add(Duration latency) {
  recent_.push_back(latency);
  if (recent_.size() < kMedianWindow) return;
  std::vector<Duration> sorted(recent_.begin(), recent_.end());
  recent_.pop_front();
  std::ranges::sort(sorted);
  median_ms_ = static_cast<double>(sorted[kMedianWindow / 2].count());
  baseline_ms_ = std::min(baseline_ms_.value_or(median_ms_), median_ms_);
}

double LatencyBackoff::spacing_ms() const {
  const auto excess_ms = median_ms_ - (2 * baseline_ms_.value_or(0) + kToleranceMs);
  return std::clamp(2 * excess_ms, 0.0, kMaxLatencySpacingMs);
}

}  // namespace tidemark::collect
