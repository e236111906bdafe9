#include "poller/collect/canaries.h"

#include <algorithm>
#include <cstddef>

namespace tidemark::collect {

Canaries::Latency Canaries::add(const inventory::Request& request, Duration took, Instant now) {
  constexpr std::size_t kSamples = 9;
  constexpr int kVerySlowFactor = 5;
  latest_ = {request, took};
  if (!fastest_ || took <= fastest_->took) fastest_ = latest_;
  recent_latencies_.push_back(took);
  if (recent_latencies_.size() < kSamples) {
    const bool is_very_slow = took > kVerySlowFactor * tolerated_latency();
    return is_very_slow ? Latency::kHigh : Latency::kUnknown;
  }
  std::ranges::sort(recent_latencies_);
  const auto median = recent_latencies_[kSamples / 2];
  recent_latencies_.clear();
  lowest_median_ = now - last_normal_latency_time_ > std::chrono::hours{6} ? median : std::min(lowest_median_, median);
  if (median > tolerated_latency()) return Latency::kHigh;
  last_normal_latency_time_ = now;
  return Latency::kNormal;
}

Duration Canaries::tolerated_latency() const { return 2 * lowest_median_ + Duration{20}; }

}  // namespace tidemark::collect
