#include "collect/canaries.h"

#include <algorithm>
#include <cstddef>

namespace tidemark::collect {

Canaries::Latency Canaries::add(const inventory::Request& request, Duration took, Instant now) {
  constexpr std::size_t kSamples = 9;
  latest_ = {request, took};
  if (!fastest_ || took <= fastest_->took) fastest_ = latest_;
  samples_.push_back(took);
  if (samples_.size() < kSamples) return Latency::kUnknown;
  std::ranges::sort(samples_);
  const auto median = samples_[kSamples / 2];
  samples_.clear();
  lowest_median_ = now - last_normal_ > std::chrono::hours{6} ? median : std::min(lowest_median_, median);
  if (median > tolerated_latency()) return Latency::kHigh;
  last_normal_ = now;
  return Latency::kNormal;
}

Duration Canaries::tolerated_latency() const { return 2 * lowest_median_ + Duration{20}; }

}  // namespace tidemark::collect
