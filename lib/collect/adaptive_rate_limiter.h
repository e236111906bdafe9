#pragma once
// Limits the request rate to one broker. Each error or unusually slow response halves the rate, and normal responses
// gradually restore it. Times are milliseconds on the caller's steady clock. Not thread-safe.

#include <cstdint>
#include <random>

#include "base/time.h"

namespace tidemark::collect {

class AdaptiveRateLimiter {
 public:
  // A rate of 0 means unlimited. `seed` initializes the random jitter between requests.
  explicit AdaptiveRateLimiter(double requests_per_second, std::uint64_t seed);

  // Counts one request against the rate limit and returns when it may be sent, which is `now` or later.
  std::int64_t next_slot(std::int64_t now);

  // Adjusts the request rate to a response's status and latency. HTTP 412, 429, 5xx and status 0 (no response) reduce
  // the rate.
  void on_response(int status, Duration took);

  // Whether the last five requests all failed without a response.
  bool is_unresponsive() const;

 private:
  double spacing_ms_;
  double slowdown_ = 1;
  int failures_ = 0;     // consecutive requests without a response
  double usual_ms_ = 0;  // moving average of the latency of normal responses
  double next_ms_ = 0;
  std::minstd_rand random_;
};

}  // namespace tidemark::collect
