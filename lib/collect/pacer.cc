#include "collect/pacer.h"

#include <algorithm>
#include <cmath>
#include <cstddef>

namespace tidemark::collect {
namespace {

constexpr double kGrowthPerResponse = 1.0 / 8;
constexpr double kMinWindowAfterErrors = 1.0 / 64;
constexpr double kMinWindowWhenSlow = 0.5;
constexpr double kMinPauseMs = 10;
constexpr double kMaxLatencyPauseMs = 10000;
// The median of this many responses ignores a few large topics.
constexpr std::size_t kMedianSamples = 9;
// After a high median, the window does not grow for up to this many responses.
constexpr std::int64_t kSlowResponses = 100;
constexpr double kToleranceMs = 20;
constexpr int kMaxFailures = 5;
constexpr std::int64_t kMinSilenceMs = 10000;  // refused connections fail at once, so their number alone says little
constexpr int kMaxRejections = 30;
constexpr int kMaxOutages = 100;
constexpr Duration kBaselineLifetime = std::chrono::hours{6};
// A broker's httpRequestsMaxPerSecond is shared with other clients, so the rate recovers slowly after HTTP 429: it
// doubles in about 350 responses.
constexpr double kThrottleRecovery = 0.998;

bool is_overload(int status) { return status == 0 || status == 429 || status == 412 || status >= 500; }

}  // namespace

int Pacer::allowed_in_flight() const { return std::clamp(static_cast<int>(window_), 1, limits_.in_flight); }

std::int64_t Pacer::next_slot(std::int64_t now) {
  const auto at = std::max(next_ms_, static_cast<double>(now));
  auto spacing_ms = 1000 / limits_.requests_per_second;
  if (window_ < 1) {
    const auto by_latency = std::min(last_latency_ms_ / kMinWindowWhenSlow, kMaxLatencyPauseMs);
    spacing_ms = std::max(by_latency, std::max(spacing_ms, kMinPauseMs) / window_);
  }
  next_ms_ = at + std::max(spacing_ms, throttled_ms_);
  return static_cast<std::int64_t>(at);
}

bool Pacer::is_unresponsive() const {
  const bool is_silent = failures_ >= kMaxFailures && reduced_ms_ - first_failure_ms_ >= kMinSilenceMs;
  return is_silent || rejections_ >= kMaxRejections || outages_ >= kMaxOutages;
}

bool Pacer::is_overdue(Duration waited) const {
  const auto median_ms = latencies_[static_cast<std::size_t>(Work::kMemory)].lowest_median_ms;
  const auto usual_ms = std::isinf(median_ms) ? last_latency_ms_ : median_ms;
  return static_cast<double>(waited.count()) > 10 * (usual_ms + kToleranceMs);
}

void Pacer::on_response(int status, std::int64_t sent_ms, Duration took, Work work) {
  // Ignore requests that were sent before the window last shrank.
  if (sent_ms < reduced_ms_) return;
  if (failures_ == 0) first_failure_ms_ = sent_ms;
  failures_ = status == 0 ? failures_ + 1 : 0;
  rejections_ = status == 429 ? rejections_ + 1 : 0;
  outages_ = status >= 502 ? outages_ + 1 : 0;
  throttled_ms_ = rejections_ == 1 ? std::clamp(1.5 * throttled_ms_, 20.0, 200.0) : throttled_ms_ * kThrottleRecovery;
  window_ = std::min<double>(window_, limits_.in_flight);
  const auto now = sent_ms + took.count();
  if (is_overload(status)) {
    window_ = std::max(window_ / 2, kMinWindowAfterErrors);
    reduced_ms_ = now;
    return;
  }
  ++responses_;
  auto& latency = latencies_.at(static_cast<std::size_t>(status == 200 ? work : Work::kMemory));
  last_latency_ms_ = latency.samples_ms.emplace_back(static_cast<double>(took.count()));
  if (latency.samples_ms.size() == kMedianSamples) check_latency(latency, now);
  const auto is_slow = [this](const Latency& one) { return responses_ < one.slow_until; };
  if (std::ranges::none_of(latencies_, is_slow)) window_ += kGrowthPerResponse;
}

void Pacer::check_latency(Latency& latency, std::int64_t now) {
  std::ranges::sort(latency.samples_ms);
  const auto median_ms = latency.samples_ms[kMedianSamples / 2];
  latency.samples_ms.clear();
  const bool is_outdated = Duration{now - latency.normal_at_ms} > kBaselineLifetime;
  latency.lowest_median_ms = is_outdated ? median_ms : std::min(latency.lowest_median_ms, median_ms);
  latency.slow_until = 0;
  const auto tolerated_ms = 2 * latency.lowest_median_ms + kToleranceMs;
  if (median_ms <= tolerated_ms) {
    latency.normal_at_ms = now;
    return;
  }
  latency.slow_until = responses_ + kSlowResponses;
  // If the delay comes from these requests waiting for each other, it is proportional to their number (Little's law).
  constexpr double kHeadroom = 0.75;
  window_ = std::max(window_ * kHeadroom * tolerated_ms / median_ms, kMinWindowWhenSlow);
  reduced_ms_ = now;
}

}  // namespace tidemark::collect
