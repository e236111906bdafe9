#include "unit/builders/cluster_builder.h"

namespace growth_without_publishers_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct Sample {
  int minute;
  std::int64_t stored, published;
  std::uint64_t epoch = 0;
  std::int64_t messages = 0;
};

struct ReplicatedTopic : ClusterBuilder {
  ReplicatedTopic() {
    snapshot.interval = Duration{20 * kMinute};
    add_cursor({.name = "sub", .mark_delete = {102, 9}}).replicated = true;
  }

  std::vector<model::Finding> findings_after(const std::vector<Sample>& samples) {
    testing::Evaluated evaluation;
    for (const auto& sample : samples) {
      topic.total_bytes = sample.stored;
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
      {.why = "nothing is published",
       .samples = {{.minute = 0, .stored = 100, .published = 0}, {.minute = 40, .stored = 900, .published = 0}},
       .grown = 800},
      {.why = "continuous growth accumulates",
       .samples = {{.minute = 0, .stored = 100, .published = 0},
                   {.minute = 20, .stored = 300, .published = 0},
                   {.minute = 40, .stored = 500, .published = 0},
                   {.minute = 60, .stored = 900, .published = 0}},
       .grown = 800},
      {.why = "growth within the tolerance",
       .samples = {{.minute = 0, .stored = 1000, .published = 0}, {.minute = 40, .stored = 2100, .published = 1000}},
       .grown = {}},
      {.why = "growth above the tolerance",
       .samples = {{.minute = 0, .stored = 1000, .published = 0}, {.minute = 40, .stored = 2200, .published = 1000}},
       .grown = 1200},
      {.why = "small messages with the broker's metadata",
       .samples = {{.minute = 0, .stored = 0, .published = 0},
                   {.minute = 40, .stored = 119'000, .published = 100'000, .messages = 1000}},
       .grown = {}},
      {.why = "markers beside small messages",
       .samples = {{.minute = 0, .stored = 0, .published = 0},
                   {.minute = 40, .stored = 190'000, .published = 100'000, .messages = 1000}},
       .grown = 190'000},
      {.why = "one sample", .samples = {{.minute = 0, .stored = 900, .published = 0}}, .grown = {}},
      {.why = "not long enough",
       .samples = {{.minute = 0, .stored = 100, .published = 0}, {.minute = 20, .stored = 900, .published = 0}},
       .grown = {}},
      {.why = "topic reloaded between samples",
       .samples = {{.minute = 0, .stored = 100, .published = 50},
                   {.minute = 40, .stored = 900, .published = 0, .epoch = 1}},
       .grown = {}},
      {.why = "a load that only the counter shows",
       .samples = {{.minute = 0, .stored = 100, .published = 50}, {.minute = 40, .stored = 900, .published = 0}},
       .grown = {}},
      {.why = "storage shrinks",
       .samples = {{.minute = 0, .stored = 900, .published = 0}, {.minute = 40, .stored = 100, .published = 0}},
       .grown = {}},
      {.why = "trimmed, then growing",
       .samples = {{.minute = 0, .stored = 900, .published = 0},
                   {.minute = 20, .stored = 100, .published = 0},
                   {.minute = 50, .stored = 200, .published = 0}},
       .grown = 100},
      {.why = "it grew once and stopped",
       .samples = {{.minute = 0, .stored = 100, .published = 0},
                   {.minute = 40, .stored = 900, .published = 0},
                   {.minute = 80, .stored = 900, .published = 0}},
       .grown = {}},
      {.why = "a burst, then normal growth",
       .samples = {{.minute = 0, .stored = 100, .published = 0},
                   {.minute = 20, .stored = 9000, .published = 0},
                   {.minute = 40, .stored = 9500, .published = 500}},
       .grown = 9400},
      {.why = "a window after the burst",
       .samples = {{.minute = 0, .stored = 100, .published = 0},
                   {.minute = 20, .stored = 9000, .published = 0},
                   {.minute = 40, .stored = 9500, .published = 500},
                   {.minute = 50, .stored = 9700, .published = 700}},
       .grown = {}},
      {.why = "bursts that come again",
       .samples = {{.minute = 0, .stored = 100, .published = 0},
                   {.minute = 20, .stored = 900, .published = 0},
                   {.minute = 40, .stored = 1000, .published = 100},
                   {.minute = 45, .stored = 1800, .published = 100},
                   {.minute = 70, .stored = 1900, .published = 200}},
       .grown = 1800},
      {.why = "explained first, and then not",
       .samples = {{.minute = 0, .stored = 0, .published = 0},
                   {.minute = 40, .stored = 1000, .published = 1000},
                   {.minute = 80, .stored = 1500, .published = 1000}},
       .grown = 500},
      {.why = "possible reload during a monitoring gap",
       .samples = {{.minute = 0, .stored = 500, .published = 100}, {.minute = 100, .stored = 1000, .published = 200}},
       .grown = {}},
      {.why = "growth before a monitoring gap is discarded",
       .samples = {{.minute = 0, .stored = 0, .published = 0},
                   {.minute = 20, .stored = 500, .published = 0},
                   {.minute = 100, .stored = 900, .published = 0}},
       .grown = {}},
      {.why = "growth after a monitoring gap counts",
       .samples = {{.minute = 0, .stored = 0, .published = 0},
                   {.minute = 100, .stored = 900, .published = 0},
                   {.minute = 140, .stored = 1300, .published = 0}},
       .grown = 400},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    ReplicatedTopic cluster;
    const auto found = cluster.findings_after(row.samples);
    REQUIRE(found.empty() != row.grown.has_value());
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kInfo);
    CHECK(detail_of<std::int64_t>(found[0], "grown_bytes") == *row.grown);
    CHECK(detail_of<std::string>(found[0], "replicated_subscriptions") == "sub");
  }
}

TEST_CASE("samples across a monitoring gap are compared if the topic was not reloaded") {
  ReplicatedTopic cluster;
  std::size_t expected = 0;
  cluster.findings_after({{.minute = 0, .stored = 100, .published = 0}});
  SECTION("the topic was loaded before the gap") {
    cluster.topic.epoch_started_ms = kStart - kHour;
    expected = 1;
  }
  SECTION("the open ledger was created before the gap") {
    cluster.topic.last_ledger_created_ms = kStart - kHour;
    expected = 1;
  }
  SECTION("both are newer") { cluster.topic.epoch_started_ms = cluster.topic.last_ledger_created_ms = kStart + kHour; }
  SECTION("the last ledger is closed") {
    cluster.topic.last_ledger_created_ms = kStart - kHour;
    cluster.topic.ledger_open = false;
  }
  SECTION("no timestamps are available") {}
  CHECK(cluster.findings_after({{.minute = 100, .stored = 900, .published = 0}}).size() == expected);
}

TEST_CASE("growth_without_publishers persists across reloads and monitoring gaps") {
  struct Row {
    const char* why;
    Sample sample;
    std::int64_t grown, published;
  };
  const std::vector<Row> rows{
      {.why = "growth continues",
       .sample = {.minute = 80, .stored = 2000, .published = 300},
       .grown = 1900,
       .published = 200},
      {.why = "a load",
       .sample = {.minute = 80, .stored = 2000, .published = 0, .epoch = 1},
       .grown = 800,
       .published = 100},
      {.why = "a load that only the counter shows",
       .sample = {.minute = 80, .stored = 2000, .published = 0},
       .grown = 800,
       .published = 100},
      {.why = "a monitoring gap",
       .sample = {.minute = 200, .stored = 2000, .published = 300},
       .grown = 800,
       .published = 100},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    ReplicatedTopic cluster;
    REQUIRE(cluster
                .findings_after(
                    {{.minute = 0, .stored = 100, .published = 100}, {.minute = 40, .stored = 900, .published = 200}})
                .size() == 1);
    const auto found = cluster.findings_after({row.sample});
    REQUIRE(found.size() == 1);
    CHECK(found[0].since_ms == kStart);
    CHECK(detail_of<std::int64_t>(found[0], "grown_bytes") == row.grown);
    CHECK(detail_of<std::int64_t>(found[0], "published_bytes") == row.published);
    auto later = row.sample;
    later.minute += 20;
    CHECK(cluster.findings_after({later}).size() == 1);
    later.minute += 20;
    CHECK(cluster.findings_after({later}).empty());
  }
}

TEST_CASE("growth_without_publishers resolves when ledgers are deleted") {
  ReplicatedTopic cluster;
  REQUIRE(cluster
              .findings_after(
                  {{.minute = 0, .stored = 100, .published = 100}, {.minute = 40, .stored = 900, .published = 200}})
              .size() == 1);
  CHECK(cluster.findings_after({{.minute = 50, .stored = 200, .published = 300}}).empty());
}

TEST_CASE("growth_without_publishers is not reported from stats that are more than two polls old") {
  ReplicatedTopic cluster;
  cluster.findings_after({{.minute = 0, .stored = 100, .published = 0}, {.minute = 40, .stored = 900, .published = 0}});
  const auto fires_at = [&](int minute) {
    return !findings_of(cluster.poll_without_data(kStart + minute * kMinute), "growth_without_publishers").empty();
  };
  CHECK(fires_at(/*minute=*/80));
  CHECK_FALSE(fires_at(/*minute=*/100));
}

TEST_CASE("growth_without_publishers ignores system topics") {
  ReplicatedTopic cluster;
  cluster.topic.system = true;
  CHECK(
      cluster
          .findings_after({{.minute = 0, .stored = 100, .published = 0}, {.minute = 60, .stored = 900, .published = 0}})
          .empty());
}

}  // namespace growth_without_publishers_test
