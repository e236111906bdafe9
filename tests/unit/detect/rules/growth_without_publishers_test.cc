#include "unit/detect/rules/topic_bench.h"

namespace growth_without_publishers_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct Sample {
  int minute;
  std::int64_t total, published;
  std::uint64_t epoch = 0;
  std::int64_t messages = 0;
};

struct GrowthBench : TopicBench {
  GrowthBench() {
    snapshot.interval = Duration{20 * kMinute};
    add("sub", {102, 9}).replicated = true;
  }

  std::vector<model::Finding> watch(const std::vector<Sample>& looks) {
    model::Evaluation evaluation;
    for (const auto& look : looks) {
      topic.total_bytes = look.total;
      topic.bytes_in = look.published;
      topic.epoch = look.epoch;
      topic.messages_in = look.messages;
      evaluation = poll(kStart + look.minute * kMinute);
    }
    return findings_of(evaluation, "growth_without_publishers");
  }
};

}  // namespace

TEST_CASE("storage that grows by more than was published") {
  struct Row {
    const char* why;
    std::vector<Sample> looks;
    std::optional<std::int64_t> grown;
  };
  const std::vector<Row> rows{
      {"nobody publishes", {{0, 100, 0}, {40, 900, 0}}, 800},
      {"all that it grew by while it goes on", {{0, 100, 0}, {20, 300, 0}, {40, 500, 0}, {60, 900, 0}}, 800},
      {"published, with what was on its way", {{0, 1000, 0}, {40, 2100, 1000}}, {}},
      {"more than that", {{0, 1000, 0}, {40, 2200, 1000}}, 1200},
      {"small messages with the broker's metadata", {{0, 0, 0}, {40, 119'000, 100'000, 0, 1000}}, {}},
      {"markers beside small messages", {{0, 0, 0}, {40, 190'000, 100'000, 0, 1000}}, 190'000},
      {"one look", {{0, 900, 0}}, {}},
      {"not long enough", {{0, 100, 0}, {20, 900, 0}}, {}},
      {"loaded anew in between", {{0, 100, 50}, {40, 900, 0, 1}}, {}},
      {"a load that only the counter shows", {{0, 100, 50}, {40, 900, 0}}, {}},
      {"less than it was", {{0, 900, 0}, {40, 100, 0}}, {}},
      {"trimmed, then growing", {{0, 900, 0}, {20, 100, 0}, {50, 200, 0}}, 100},
      {"it grew once and stopped", {{0, 100, 0}, {40, 900, 0}, {80, 900, 0}}, {}},
      {"a burst, and then what is published", {{0, 100, 0}, {20, 9000, 0}, {40, 9500, 500}}, 9400},
      {"a window after the burst", {{0, 100, 0}, {20, 9000, 0}, {40, 9500, 500}, {50, 9700, 700}}, {}},
      {"bursts that come again", {{0, 100, 0}, {20, 900, 0}, {40, 1000, 100}, {45, 1800, 100}, {70, 1900, 200}}, 1800},
      {"explained first, and then not", {{0, 0, 0}, {40, 1000, 1000}, {80, 1500, 1000}}, 500},
      // 300 were published before the load, and 200 since: so much as the counter showed before it.
      {"nobody looked while it was loaded anew", {{0, 500, 100}, {100, 1000, 200}}, {}},
      {"what came before a time without looks is forgotten", {{0, 0, 0}, {20, 500, 0}, {100, 900, 0}}, {}},
      {"and what comes behind it counts", {{0, 0, 0}, {100, 900, 0}, {140, 1300, 0}}, 400},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    GrowthBench bench;
    const auto found = bench.watch(row.looks);
    REQUIRE(found.empty() != row.grown.has_value());
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kInfo);
    CHECK(fact<std::int64_t>(found[0], "grown_bytes") == *row.grown);
    CHECK(fact<std::string>(found[0], "replicated_subscriptions") == "sub");
  }
}

TEST_CASE("looks that are far apart are compared where a document shows that no load lies between them") {
  GrowthBench bench;
  std::size_t expected = 0;
  bench.watch({{0, 100, 0}});
  SECTION("a cursor made before") {
    bench.topic.epoch_started_ms = kStart - kHour;
    expected = 1;
  }
  SECTION("the open ledger was") {
    bench.topic.last_ledger_created_ms = kStart - kHour;
    expected = 1;
  }
  SECTION("both are newer") { bench.topic.epoch_started_ms = bench.topic.last_ledger_created_ms = kStart + kHour; }
  SECTION("a ledger that is closed tells nothing") {
    bench.topic.last_ledger_created_ms = kStart - kHour;
    bench.topic.ledger_open = false;
  }
  SECTION("no time is told") {}
  CHECK(bench.watch({{100, 900, 0}}).size() == expected);
}

TEST_CASE("what is said stands over what cannot be compared") {
  struct Row {
    const char* why;
    Sample look;  // 40 minutes after it was said, of 800 bytes of which 100 were published
    std::int64_t grown, published;
  };
  const std::vector<Row> rows{
      {"it goes on", {80, 2000, 300}, 1900, 200},
      {"a load", {80, 2000, 0, 1}, 800, 100},
      {"a load that only the counter shows", {80, 2000, 0}, 800, 100},
      {"nobody looked for a while", {200, 2000, 300}, 800, 100},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    GrowthBench bench;
    REQUIRE(bench.watch({{0, 100, 100}, {40, 900, 200}}).size() == 1);
    const auto found = bench.watch({row.look});
    REQUIRE(found.size() == 1);
    CHECK(found[0].since_ms == kStart);
    CHECK(fact<std::int64_t>(found[0], "grown_bytes") == row.grown);
    CHECK(fact<std::int64_t>(found[0], "published_bytes") == row.published);
    auto later = row.look;
    later.minute += 20;
    CHECK(bench.watch({later}).size() == 1);
    later.minute += 20;
    CHECK(bench.watch({later}).empty());  // nothing came for longer than detect.lag_window
  }
}

TEST_CASE("what is said ends with a deletion of ledgers") {
  GrowthBench bench;
  REQUIRE(bench.watch({{0, 100, 100}, {40, 900, 200}}).size() == 1);
  CHECK(bench.watch({{50, 200, 300}}).empty());
}

TEST_CASE("a system topic grows by what the broker writes") {
  GrowthBench bench;
  bench.topic.system = true;
  CHECK(bench.watch({{0, 100, 0}, {60, 900, 0}}).empty());
}

}  // namespace growth_without_publishers_test
