#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <random>

#include "base/time.h"

namespace tidemark::collect {

// Detects that a broker is slowing down, by comparing its recent median latency with its lowest median. The lowest
// median includes the network round trip, so a distant broker does not count as slow. Not thread-safe.
class LatencyBackoff {
 public:
  void add(Duration latency);

  // The minimum time between requests. It is 0 up to a tolerated latency of twice the lowest median plus 20 ms. Above
  // that it is twice the excess, so a very slow broker has a request in flight only half of the time. At most 10 s.
  double spacing_ms() const;

 private:
  std::deque<Duration> recent_;
  double median_ms_ = 0;
  std::optional<double> baseline_ms_;
};

// Limits the request rate to one broker. Each error or unusually slow response halves the rate, and normal responses
// gradually restore it. Times are milliseconds on the caller's steady clock. Not thread-safe.
class AdaptiveRateLimiter {
 public:
  // A rate of 0 means unlimited. `seed` initializes the random jitter between requests. Set `follow_latency` if
  // the rate is high enough to load a broker: a moderate rise in latency then also reduces it (see LatencyBackoff).
  explicit AdaptiveRateLimiter(double requests_per_second, std::uint64_t seed, bool follow_latency);

  // Counts one request against the rate limit and returns when it may be sent, which is `now` or later.
  std::int64_t next_slot(std::int64_t now);

  // Adjusts the request rate to a response's status and latency. HTTP 412, 429, 5xx and status 0 (no response) reduce
  // the rate.
  void on_response(int status, Duration took);

  // Whether the last five requests all failed without a response, or the last 30 with HTTP 429.
  bool is_unresponsive() const;

 private:
  double spacing_ms_;
  double slowdown_ = 1;
  int failures_ = 0;     // consecutive requests without a response
  double usual_ms_ = 0;  // moving average of the latency of normal responses
  int rejections_ = 0;   // consecutive HTTP 429 responses
  // The time between requests that keeps them below the server's own rate limit, learned from HTTP 429.
  double throttled_ms_ = 0;
  std::optional<LatencyBackoff> latency_;
  double next_ms_ = 0;
  std::minstd_rand random_;
};

}  // namespace tidemark::collect
