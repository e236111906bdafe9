#include "poller/collect/limits.h"

#include <algorithm>
#include <utility>

namespace tidemark::collect {

Instant RateLimiter::reserve(Instant earliest, Spacing spacing) {
  if (next_request_time_ < earliest) next_request_time_ = earliest;
  return std::chrono::floor<Duration>(std::exchange(next_request_time_, next_request_time_ + spacing));
}

void Throttle::on_response(int status) {
  // Other clients share the server's limit, so the rate recovers slowly: it doubles in about 350 responses.
  constexpr double kSpacingFactorPerSuccess = 0.998;
  const bool is_rejected = status == 429;
  if (!is_rejected) spacing_ *= kSpacingFactorPerSuccess;
  // A server at its rate limit rejects all requests for a while. Slow down only once for each series of rejections.
  if (is_rejected && !last_status_was_429_) spacing_ = std::clamp(1.5 * spacing_, Spacing{20}, Spacing{250});
  last_status_was_429_ = is_rejected;
}

void ConcurrencyLimit::set_max(int max) {
  max_ = max;
  limit_ = std::min<double>(limit_, max);
}

int ConcurrencyLimit::allowed_in_flight() const { return std::max(1, static_cast<int>(limit_)); }

Spacing ConcurrencyLimit::spacing() const {
  return limit_ < 1 ? std::min<Spacing>(latency_ / limit_, std::chrono::seconds{10}) : Spacing{0};
}

void ConcurrencyLimit::on_success(Duration took) {
  constexpr double kIncrease = 1.0 / 8;
  latency_ = took;
  if (responses_until_increase_ > 0) {
    --responses_until_increase_;
  } else {
    limit_ = std::min<double>(limit_ + kIncrease, max_);
  }
}

void ConcurrencyLimit::on_error(Instant sent, Instant now) {
  if (!was_sent_after_decrease(sent)) return;
  // A concurrency limit below 1 means pauses between requests. The minimum of 1/16, with an assumed latency of 10 ms,
  // allows about six requests per second.
  limit_ = std::max(limit_ / 2, 1.0 / 16);
  latency_ = Duration{10};
  last_decrease_time_ = now;
}

// If Tidemark's own requests queue up in the server, latency is proportional to their number (Little's law). Dividing
// the limit by `excess` then restores the tolerated latency.
void ConcurrencyLimit::on_high_latency(double excess, Instant now) {
  constexpr double kHeadroom = 0.75;
  limit_ = std::max(limit_ * kHeadroom / excess, 0.5);
  responses_until_increase_ = 100;
  last_decrease_time_ = now;
}

void RetryBudget::on_first_attempt() {
  available_retries_ = std::min(available_retries_ + kShareOfRequests, kMaxSavedRetries);
}

Instant RetryBudget::reserve(Instant now) {
  using Seconds = std::chrono::duration<double>;
  const Seconds elapsed = now - std::exchange(last_refill_time_, now);
  available_retries_ = std::min(available_retries_ + elapsed.count() * kExtraRetriesPerSecond, kMaxSavedRetries) - 1;
  return now + std::chrono::ceil<Duration>(Seconds{std::max(0.0, -available_retries_) / kExtraRetriesPerSecond});
}

}  // namespace tidemark::collect
