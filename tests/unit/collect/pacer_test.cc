#include "collect/pacer.h"

#include <algorithm>
#include <cstdint>
#include <deque>

#include "support/catch.h"

namespace pacer_test {

using namespace tidemark;

// Simulates a scan with up to 16 requests in flight and 500 per second.
struct Scan {
  Scan() { pacer.set_limits({500, 16}); }

  // Returns the number of requests per second.
  double send(int requests, std::int64_t latency_ms, int status = 200) {
    const auto start_ms = now;
    std::deque<std::int64_t> sent_ms;
    const auto receive = [&] {
      now = sent_ms.front() + latency_ms;
      pacer.on_response(status, sent_ms.front(), Duration{latency_ms}, work);
      sent_ms.pop_front();
    };
    for (int i = 0; i < requests; ++i) {
      while (std::ssize(sent_ms) >= pacer.allowed_in_flight()) receive();
      sent_ms.push_back(pacer.next_slot(now));
    }
    while (!sent_ms.empty()) receive();
    return 1000.0 * requests / static_cast<double>(now - start_ms);
  }

  collect::Pacer pacer{2};
  collect::Work work = collect::Work::kStorage;
  std::int64_t now = 0;
};

TEST_CASE("a fast broker is read at the rate limit") {
  const auto rate = Scan{}.send(1000, 1);
  CHECK(rate > 480);
  CHECK(rate < 520);
}

TEST_CASE("a distant broker does not count as slow") { CHECK(Scan{}.send(2000, 200) > 70); }

TEST_CASE("a slowed broker gets less than one request at a time until it recovers") {
  for (const int latency_ms : {80, 200, 3000}) {
    INFO(latency_ms);
    Scan scan;
    scan.send(100, 3);
    scan.send(60, latency_ms);
    const auto in_flight = scan.send(500, latency_ms) * latency_ms / 1000;
    CHECK(in_flight < 0.8);
    CHECK(in_flight > 0.25);
    scan.send(40, 3);
    CHECK(scan.send(100, 3) > 450);
  }
}

TEST_CASE("a gradual slowdown does not become the baseline") {
  Scan scan;
  for (int latency_ms = 3; latency_ms < 200; ++latency_ms) scan.send(20, latency_ms);
  CHECK(scan.send(100, 200) < 4);
}

TEST_CASE("a latency that lasts for hours becomes the baseline") {
  Scan scan;
  scan.send(100, 3);
  while (Duration{scan.now} < std::chrono::hours{5}) scan.send(100, 1000);
  CHECK(scan.pacer.allowed_in_flight() == 1);
  while (Duration{scan.now} < std::chrono::minutes{370}) scan.send(100, 1000);
  CHECK(scan.pacer.allowed_in_flight() == 16);
}

TEST_CASE("a server is unresponsive after about a minute of HTTP 503") {
  Scan scan;
  while (scan.now < 45000) scan.send(1, 1, 503);
  CHECK_FALSE(scan.pacer.is_unresponsive());
  while (scan.now < 75000) scan.send(1, 1, 503);
  CHECK(scan.pacer.is_unresponsive());
}

TEST_CASE("a few seconds of refused connections do not end a scan") {
  Scan scan;
  while (scan.now < 5000) scan.send(1, 1, 0);
  CHECK_FALSE(scan.pacer.is_unresponsive());
  while (scan.now < 12000) scan.send(1, 1, 0);
  CHECK(scan.pacer.is_unresponsive());
}

TEST_CASE("a request is overdue only in comparison with the usual latency") {
  Scan scan;
  scan.send(1, 500);
  CHECK_FALSE(scan.pacer.is_overdue(Duration{4000}));
  CHECK(scan.pacer.is_overdue(Duration{6000}));
  scan.work = collect::Work::kMemory;
  scan.send(20, 300);
  CHECK_FALSE(scan.pacer.is_overdue(Duration{2000}));
  scan.send(20, 3);
  CHECK(scan.pacer.is_overdue(Duration{300}));
}

TEST_CASE("fast responses from memory do not make the metadata store look slow") {
  Scan scan;
  scan.send(100, 1, 403);
  scan.work = collect::Work::kMemory;
  scan.send(100, 1);
  scan.work = collect::Work::kStorage;
  CHECK(scan.send(1000, 30) > 400);
}

TEST_CASE("fast responses from memory do not hide a slow metadata store") {
  Scan scan;
  scan.send(200, 3);
  for (int topic = 0; topic < 40; ++topic) {
    scan.work = collect::Work::kStorage;
    scan.send(1, 300);
    scan.work = collect::Work::kMemory;
    scan.send(2, 1);
  }
  CHECK(scan.pacer.allowed_in_flight() == 1);
  scan.send(300, 1);
  CHECK(scan.pacer.allowed_in_flight() == 16);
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
  for (int i = 0; i < 29; ++i) scan.send(1, 1, 429);
  CHECK_FALSE(scan.pacer.is_unresponsive());
  scan.send(1, 1, 429);
  CHECK(scan.pacer.is_unresponsive());
}

TEST_CASE("requests that time out together count as one failure") {
  Scan scan;
  scan.send(200, 3);
  scan.send(16, 30000, 0);
  CHECK(scan.pacer.allowed_in_flight() == 8);
  CHECK_FALSE(scan.pacer.is_unresponsive());
  scan.send(15, 30000, 0);
  CHECK(scan.pacer.is_unresponsive());
}

}  // namespace pacer_test
