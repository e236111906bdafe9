#include "collect/adaptive_rate_limiter.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "support/catch.h"

namespace adaptive_rate_limiter_test {

using namespace tidemark;

// Simulates a scan with two requests in flight and a limit of 500 per second.
struct Scan {
  collect::AdaptiveRateLimiter limiter{500, 1, /*follow_latency=*/true};
  std::array<std::int64_t, 2> free_at_ms{};

  // Returns the number of requests per second.
  double send(int requests, std::int64_t latency_ms, int status = 200) {
    const auto start_ms = std::ranges::max(free_at_ms);
    for (int i = 0; i < requests; ++i) {
      auto& at_ms = *std::ranges::min_element(free_at_ms);
      at_ms = limiter.next_slot(at_ms) + latency_ms;
      limiter.on_response(status, Duration{latency_ms});
    }
    return 1000.0 * requests / static_cast<double>(std::max<std::int64_t>(1, std::ranges::max(free_at_ms) - start_ms));
  }
};

TEST_CASE("a fast broker is read at the rate limit") {
  const auto rate = Scan{}.send(1000, 1);
  CHECK(rate > 480);
  CHECK(rate < 520);
}

TEST_CASE("a distant broker does not count as slow") { CHECK(Scan{}.send(100, 200) > 9.9); }

TEST_CASE("a slowed broker gets less than one request at a time until it recovers") {
  for (const int latency_ms : {80, 200, 3000}) {
    INFO(latency_ms);
    Scan scan;
    scan.send(100, 3);
    scan.send(10, latency_ms);
    const auto in_flight = scan.send(500, latency_ms) * latency_ms / 1000;
    CHECK(in_flight < 0.8);
    CHECK(in_flight > 0.25);
    scan.send(20, 3);
    CHECK(scan.send(100, 3) > 450);
  }
}

TEST_CASE("a gradual slowdown does not become the baseline") {
  Scan scan;
  for (int latency_ms = 3; latency_ms < 200; ++latency_ms) scan.send(20, latency_ms);
  CHECK(scan.send(100, 200) < 4);
}

TEST_CASE("one short pause does not reduce the rate") {
  Scan scan;
  scan.send(100, 3);
  scan.send(2, 200);
  CHECK(scan.send(20, 3) > 400);
}

TEST_CASE("the rate recovers slowly after HTTP 429") {
  Scan scan;
  scan.send(1, 1, 429);
  CHECK(scan.send(200, 1) < 70);
  scan.send(1500, 1);
  CHECK(scan.send(100, 1) > 450);
  scan.send(29, 1, 429);
  CHECK_FALSE(scan.limiter.is_unresponsive());
  scan.send(1, 1, 429);
  CHECK(scan.limiter.is_unresponsive());
}

}  // namespace adaptive_rate_limiter_test
