#include "collect/adaptive_rate_limiter.h"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace tidemark::collect {
namespace {

constexpr double kMaxSlowdown = 64;
// After a backoff, each normal response multiplies the delay between requests by this factor.
constexpr double kRecovery = 0.7;
// The request rate is reduced when a response takes this many times the broker's average latency.
constexpr double kSlowFactor = 4;
// A latency below this many milliseconds never reduces the request rate.
constexpr double kMinSlowMs = 250;
constexpr double kJitter = 0.2;
constexpr int kMaxFailures = 5;
constexpr int kMaxRejections = 30;
// A broker's httpRequestsMaxPerSecond is shared with other clients, so the rate recovers slowly after HTTP 429: it
// doubles in about 350 responses.
constexpr double kThrottleRecovery = 0.998;

bool is_overload(int status) { return status == 0 || status == 429 || status == 412 || status >= 500; }

// The median of this many responses ignores a garbage collection pause or a few large topics.
constexpr std::size_t kMedianWindow = 9;
constexpr double kToleranceMs = 20;
constexpr double kMaxLatencySpacingMs = 10000;

}  // namespace

AdaptiveRateLimiter::AdaptiveRateLimiter(double requests_per_second, std::uint64_t seed, bool follow_latency)
    : spacing_ms_(requests_per_second > 0 ? 1000 / requests_per_second : 0), random_(static_cast<std::uint32_t>(seed)) {
  if (follow_latency) latency_.emplace();
}

std::int64_t AdaptiveRateLimiter::next_slot(std::int64_t now) {
  const auto at = std::max(next_ms_, static_cast<double>(now));
  std::uniform_real_distribution<double> jitter(1 - kJitter, 1 + kJitter);
  // Back off from a struggling broker even if the rate is unlimited.
  const auto after_errors = slowdown_ > 1 ? std::max(spacing_ms_, 10.0) * slowdown_ : spacing_ms_;
  const auto pause = std::max({after_errors, throttled_ms_, latency_ ? latency_->spacing_ms() : 0.0});
  next_ms_ = at + pause * jitter(random_);
  return static_cast<std::int64_t>(at);
}

bool AdaptiveRateLimiter::is_unresponsive() const { return failures_ >= kMaxFailures || rejections_ >= kMaxRejections; }

void AdaptiveRateLimiter::on_response(int status, Duration took) {
  failures_ = status == 0 ? failures_ + 1 : 0;
  rejections_ = status == 429 ? rejections_ + 1 : 0;
  throttled_ms_ = rejections_ == 1 ? std::clamp(1.5 * throttled_ms_, 20.0, 200.0) : throttled_ms_ * kThrottleRecovery;
  if (latency_ && status == 200) latency_->add(took);
  const auto ms = static_cast<double>(took.count());
  const bool slow = usual_ms_ > 0 && ms > kMinSlowMs && ms > kSlowFactor * usual_ms_;
  if (is_overload(status) || slow) {
    slowdown_ = std::min(kMaxSlowdown, slowdown_ * 2);
    return;
  }
  usual_ms_ = usual_ms_ == 0 ? ms : 0.9 * usual_ms_ + 0.1 * ms;
  slowdown_ = std::max(1.0, slowdown_ * kRecovery);
}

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
