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

  std::vector<model::Finding> poll_for(const std::vector<Sample>& samples) {
    testing::Evaluated evaluation;
    for (const auto& sample : samples) {
      topic.total_bytes = sample.total;
      topic.bytes_in = sample.published;
      topic.epoch = sample.epoch;
      topic.messages_in = sample.messages;
      evaluation = poll(kStart + sample.minute * kMinute);
    }
    return findings_of(evaluation, "growth_without_publishers");
  }
};

}  // namespace

TEST_CASE("growth_without_publishers fires if storage grows by more than was published") {
  struct Row {
    const char* why;
    std::vector<Sample> samples;
    std::optional<std::int64_t> grown;
  };
  const std::vector<Row> rows{
      {"nothing is published", {{0, 100, 0}, {40, 900, 0}}, 800},
      {"continuous growth accumulates", {{0, 100, 0}, {20, 300, 0}, {40, 500, 0}, {60, 900, 0}}, 800},
      {"growth within the tolerance", {{0, 1000, 0}, {40, 2100, 1000}}, {}},
      {"growth above the tolerance", {{0, 1000, 0}, {40, 2200, 1000}}, 1200},
      {"small messages with the broker's metadata", {{0, 0, 0}, {40, 119'000, 100'000, 0, 1000}}, {}},
      {"markers beside small messages", {{0, 0, 0}, {40, 190'000, 100'000, 0, 1000}}, 190'000},
      {"one sample", {{0, 900, 0}}, {}},
      {"not long enough", {{0, 100, 0}, {20, 900, 0}}, {}},
      {"topic reloaded between samples", {{0, 100, 50}, {40, 900, 0, 1}}, {}},
      {"a load that only the counter shows", {{0, 100, 50}, {40, 900, 0}}, {}},
      {"storage shrinks", {{0, 900, 0}, {40, 100, 0}}, {}},
      {"trimmed, then growing", {{0, 900, 0}, {20, 100, 0}, {50, 200, 0}}, 100},
      {"it grew once and stopped", {{0, 100, 0}, {40, 900, 0}, {80, 900, 0}}, {}},
      {"a burst, then normal growth", {{0, 100, 0}, {20, 9000, 0}, {40, 9500, 500}}, 9400},
      {"a window after the burst", {{0, 100, 0}, {20, 9000, 0}, {40, 9500, 500}, {50, 9700, 700}}, {}},
      {"bursts that come again", {{0, 100, 0}, {20, 900, 0}, {40, 1000, 100}, {45, 1800, 100}, {70, 1900, 200}}, 1800},
      {"explained first, and then not", {{0, 0, 0}, {40, 1000, 1000}, {80, 1500, 1000}}, 500},
      {"possible reload during a monitoring gap", {{0, 500, 100}, {100, 1000, 200}}, {}},
      {"growth before a monitoring gap is discarded", {{0, 0, 0}, {20, 500, 0}, {100, 900, 0}}, {}},
      {"growth after a monitoring gap counts", {{0, 0, 0}, {100, 900, 0}, {140, 1300, 0}}, 400},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    GrowthBench bench;
    const auto found = bench.poll_for(row.samples);
    REQUIRE(found.empty() != row.grown.has_value());
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kInfo);
    CHECK(fact<std::int64_t>(found[0], "grown_bytes") == *row.grown);
    CHECK(fact<std::string>(found[0], "replicated_subscriptions") == "sub");
  }
}

TEST_CASE("samples across a monitoring gap are compared if the topic was not reloaded") {
  GrowthBench bench;
  std::size_t expected = 0;
  bench.poll_for({{0, 100, 0}});
  SECTION("the topic was loaded before the gap") {
    bench.topic.epoch_started_ms = kStart - kHour;
    expected = 1;
  }
  SECTION("the open ledger was created before the gap") {
    bench.topic.last_ledger_created_ms = kStart - kHour;
    expected = 1;
  }
  SECTION("both are newer") { bench.topic.epoch_started_ms = bench.topic.last_ledger_created_ms = kStart + kHour; }
  SECTION("the last ledger is closed") {
    bench.topic.last_ledger_created_ms = kStart - kHour;
    bench.topic.ledger_open = false;
  }
  SECTION("no timestamps are available") {}
  CHECK(bench.poll_for({{100, 900, 0}}).size() == expected);
}

TEST_CASE("growth_without_publishers persists across reloads and monitoring gaps") {
  struct Row {
    const char* why;
    Sample sample;
    std::int64_t grown, published;
  };
  const std::vector<Row> rows{
      {"growth continues", {80, 2000, 300}, 1900, 200},
      {"a load", {80, 2000, 0, 1}, 800, 100},
      {"a load that only the counter shows", {80, 2000, 0}, 800, 100},
      {"a monitoring gap", {200, 2000, 300}, 800, 100},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    GrowthBench bench;
    REQUIRE(bench.poll_for({{0, 100, 100}, {40, 900, 200}}).size() == 1);
    const auto found = bench.poll_for({row.sample});
    REQUIRE(found.size() == 1);
    CHECK(found[0].since_ms == kStart);
    CHECK(fact<std::int64_t>(found[0], "grown_bytes") == row.grown);
    CHECK(fact<std::int64_t>(found[0], "published_bytes") == row.published);
    auto later = row.sample;
    later.minute += 20;
    CHECK(bench.poll_for({later}).size() == 1);
    later.minute += 20;
    CHECK(bench.poll_for({later}).empty());
  }
}

TEST_CASE("growth_without_publishers resolves when ledgers are deleted") {
  GrowthBench bench;
  REQUIRE(bench.poll_for({{0, 100, 100}, {40, 900, 200}}).size() == 1);
  CHECK(bench.poll_for({{50, 200, 300}}).empty());
}

TEST_CASE("growth_without_publishers ignores system topics") {
  GrowthBench bench;
  bench.topic.system = true;
  CHECK(bench.poll_for({{0, 100, 0}, {60, 900, 0}}).empty());
}

}  // namespace growth_without_publishers_test
