#pragma once
// The limits on the rate, the concurrency and the retries of requests. They read no clock, and are not thread-safe.

#include <chrono>

#include "base/time.h"

namespace tidemark::collect {

using Instant = std::chrono::time_point<std::chrono::steady_clock, Duration>;
using Spacing = std::chrono::duration<double, std::milli>;  // the time between two requests

inline Instant steady_now() { return std::chrono::floor<Duration>(std::chrono::steady_clock::now()); }

// Spreads requests evenly over time.
class RateLimiter {
 public:
  // Returns when a request may be sent, which is `earliest` or later. The next one must wait for `spacing` after that.
  Instant reserve(Instant earliest, Spacing spacing);

 private:
  std::chrono::time_point<std::chrono::steady_clock, Spacing> next_request_time_;
};

// Slows requests down after HTTP 429, until their rate is below the server's httpRequestsMaxPerSecond. The rate is
// found by trial, because Pulsar sends no Retry-After header.
class Throttle {
 public:
  void on_response(int status);
  // Returns when the next request may be sent, which is `earliest` or later.
  Instant reserve(Instant earliest) { return limiter_.reserve(earliest, spacing_); }

 private:
  RateLimiter limiter_;
  Spacing spacing_{0};
  bool last_status_was_429_ = false;
};

// The number of requests that may be in flight, with additive increase and multiplicative decrease (AIMD) as in
// Netflix's concurrency-limits. A limit below 1 means one request at a time, with pauses in between.
class ConcurrencyLimit {
 public:
  explicit ConcurrencyLimit(int initial) : limit_(initial) {}

  void set_max(int max);
  // How many requests may be in flight at once. At least 1.
  int allowed_in_flight() const;
  // The minimum time between two requests. Zero unless the limit is below 1.
  Spacing spacing() const;
  // True if a request was sent after the latest decrease of the limit, so that its result reflects that decrease.
  bool was_sent_after_decrease(Instant sent) const { return sent >= last_decrease_time_; }

  void on_success(Duration took);
  // Halves the limit after a failed request, unless the request was sent before the previous decrease.
  void on_error(Instant sent, Instant now);
  // Lowers the limit because the server's latency is `excess` times the tolerated latency. The limit does not rise
  // again until on_normal_latency() is called or 100 requests have succeeded.
  void on_high_latency(double excess, Instant now);
  void on_normal_latency() { responses_until_increase_ = 0; }

 private:
  double limit_;
  int max_ = 1;
  int responses_until_increase_ = 0;
  Duration latency_{0};
  Instant last_decrease_time_;
};

// Limits retries to a share of all requests, so that they do not multiply the load on a failing cluster. The share,
// 20%, is the default of Envoy's retry budget.
class RetryBudget {
 public:
  static constexpr double kShareOfRequests = 0.2;
  static constexpr double kExtraRetriesPerSecond = 10;  // retries allowed per second in addition to the share
  static constexpr double kMaxSavedRetries = 20;

  // Call for each request that is not a retry. Adds kShareOfRequests retries to the budget.
  void on_first_attempt();
  // Returns when a retry may be sent, which is `now` unless the budget is exhausted.
  Instant reserve(Instant now);

 private:
  double available_retries_ = kMaxSavedRetries;  // negative if retries have been reserved for a future time
  Instant last_refill_time_;
};

}  // namespace tidemark::collect
