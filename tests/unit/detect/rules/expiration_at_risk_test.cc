#include "unit/detect/rules/topic_bench.h"

namespace expiration_at_risk_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr const char* kRule = "expiration_at_risk";

// A consumer that connects for one hour every third day, until day 9.
struct Visitor {
  TopicBench bench;
  model::CursorView* cursor;

  Visitor() {
    bench.snapshot.interval = Duration{kDay};
    bench.ns.expiration_minutes = 4 * 1440;
    cursor = &bench.add("sub", {102, 9});
    for (int day = 0; day <= 9; day += 3) {
      cursor->consumers = 1;
      bench.poll(kStart + day * kDay);
      cursor->consumers = 0;
      bench.poll(kStart + day * kDay + kHour);
    }
  }

  std::vector<model::Finding> on(double day) {
    return findings_of(bench.poll(kStart + static_cast<TimeMs>(day * kDay)), kRule);
  }
};

}  // namespace

TEST_CASE("expiration_at_risk protects periodic consumers") {
  Visitor visitor;
  SECTION("expiration is shorter than 1.5 times the longest pause") {
    const auto found = visitor.on(11);
    REQUIRE(found.size() == 1);
    CHECK(found[0].cursor == "sub");
    CHECK(fact<std::int64_t>(found[0], "longest_pause_seconds") == 3 * kDay / 1000);
    CHECK(fact<std::int64_t>(found[0], "latest_return_seconds") == 4.5 * kDay / 1000);
    CHECK(found[0].summary ==
          "The consumer's longest pause was 3d (4d 12h with a 50% margin). The subscription expires after 4d.");
    CHECK(fact<std::int64_t>(found[0], "expiration_minutes") == 4 * 1440);
    CHECK(fact<std::int64_t>(found[0], "expires_ms") == kStart + 13 * kDay + kHour);
  }
  SECTION("the consumer is no longer expected") { CHECK(visitor.on(14).empty()); }
  SECTION("expiration is long enough") {
    visitor.bench.ns.expiration_minutes = 5 * 1440;
    CHECK(visitor.on(11).empty());
  }
  SECTION("the broker default applies") {
    visitor.bench.ns.expiration_minutes.reset();
    visitor.bench.snapshot.defaults.expiration_minutes = 1440;
    CHECK(visitor.on(11).size() == 1);
    visitor.bench.snapshot.defaults.expiration_minutes = 0;
    CHECK(visitor.on(11).empty());
  }
  SECTION("a consumer is connected") {
    visitor.cursor->consumers = 1;
    CHECK(visitor.on(11).empty());
  }
  SECTION("there is no backlog") {
    visitor.cursor->mark_delete = model::Position{103, 49};
    CHECK(visitor.on(11).empty());
  }
  SECTION("the subscription is replicated") {
    visitor.cursor->replicated = true;
    CHECK(visitor.on(11).empty());
  }
  SECTION("the topic is unloaded") {
    visitor.bench.topic.loaded = model::Loaded::kNo;
    CHECK(visitor.on(11).empty());
  }
}

}  // namespace expiration_at_risk_test
