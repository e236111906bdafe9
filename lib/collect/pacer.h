#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <vector>

#include "base/time.h"

namespace tidemark::collect {

// What a broker does to answer a request. Latencies are comparable only for the same work.
enum class Work : std::uint8_t {
  kMemory,   // includes refusing a request
  kStorage,  // reads the metadata store or a bookie
};

// Sets the number of requests in flight to one broker, or to the metadata store, from their latency and errors.
//
// That number works like TCP's congestion window (RFC 5681): it grows slowly with normal responses, and shrinks by a
// factor at most once per round trip. Below 1, there are pauses between the requests. Latency is normal up to twice
// the lowest median plus 20 ms. The lowest median includes the network, so a distant broker does not count as slow.
// After six hours without a normal median, the higher latency becomes the normal one.
//
// Times are milliseconds on the caller's steady clock. Not thread-safe.
class Pacer {
 public:
  struct Limits {
    double requests_per_second = std::numeric_limits<double>::infinity();
    int in_flight = 1;
  };

  explicit Pacer(int initial_in_flight) : window_(initial_in_flight) {}

  void set_limits(Limits limits) { limits_ = limits; }
  // How many requests may be in flight now. It is at least 1.
  int allowed_in_flight() const;
  // Counts one request against the rate limit and returns when it may be sent, which is `now` or later.
  std::int64_t next_slot(std::int64_t now);

  // HTTP 412, 429, 5xx and status 0 (no response) halve the window.
  void on_response(int status, std::int64_t sent_ms, Duration took, Work work);
  // Whether the last five round trips and ten seconds brought no response, or the last 30 round trips HTTP 429, or the
  // last 100 HTTP 502 or above. The latter take about a minute.
  bool is_unresponsive() const;
  // Whether a request that needs only a broker's memory has waited far longer than such requests usually take. Until
  // their median is known, the latest response of any kind stands in for it.
  bool is_overdue(Duration waited) const;

 private:
  struct Latency {
    std::vector<double> samples_ms;  // since the last median was taken
    double lowest_median_ms = std::numeric_limits<double>::infinity();
    std::int64_t normal_at_ms = 0;  // when the last normal median was taken
    std::int64_t slow_until = 0;    // after a high median, the window does not grow until `responses_` reaches this
  };

  void check_latency(Latency& latency, std::int64_t now);

  Limits limits_;
  double window_;
  std::int64_t reduced_ms_ = 0;       // when the window last shrank
  std::array<Latency, 2> latencies_;  // by Work
  std::int64_t responses_ = 0;
  double last_latency_ms_ = 0;
  std::int64_t first_failure_ms_ = 0;  // when the first request in `failures_` was sent
  int failures_ = 0;                   // consecutive round trips without a response
  int rejections_ = 0;                 // consecutive round trips with HTTP 429
  int outages_ = 0;                    // consecutive round trips with HTTP 502 or above
  // The time between requests that keeps them below the server's own rate limit, learned from HTTP 429.
  double throttled_ms_ = 0;
  double next_ms_ = 0;
};

}  // namespace tidemark::collect
