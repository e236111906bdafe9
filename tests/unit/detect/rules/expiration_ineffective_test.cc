#include "unit/detect/rules/topic_bench.h"

namespace expiration_ineffective_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// Fixture with an inactive subscription and an expiration time of one day.
struct ExpirationBench : TopicBench {
  model::CursorView& cursor;

  explicit ExpirationBench(const char* version) : cursor(add("sub", {102, 9})) {
    snapshot.version = version;
    snapshot.interval = Duration{kHour};
    ns.expiration_minutes = 24 * 60;
  }
  ExpirationBench(const ExpirationBench&) = delete;
  ExpirationBench& operator=(const ExpirationBench&) = delete;

  void load(TimeMs at) {
    ++topic.epoch;
    topic.epoch_started_ms = at;
  }

  // Polls hourly and returns the last findings. Reloads the topic every `reload_every` hours, or never if it is 0.
  std::vector<model::Finding> poll_for(int hours, int reload_every = 0) {
    testing::Evaluated evaluation;
    for (int hour = 0; hour <= hours; ++hour) {
      const auto now = kStart + hour * kHour;
      if (reload_every != 0 && hour % reload_every == 0) load(now);
      evaluation = poll(now);
    }
    return findings_of(evaluation, "expiration_ineffective");
  }
};

}  // namespace

TEST_CASE("expiration_ineffective fires if topic loads keep restarting the expiration timer") {
  struct Row {
    const char* version;
    bool fires;
  };
  for (const auto& row : {Row{"2.10.5", false}, Row{"3.0.7", false}, Row{"3.2.4", true}, Row{"4.0.7", true},
                          Row{"4.2.4", true}, Row{"5.0.1", false}, Row{"", false}}) {
    INFO(row.version);
    ExpirationBench bench(row.version);
    const auto found = bench.poll_for(25, 5);
    REQUIRE(found.empty() != row.fires);
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(found[0].ns == "acme/shop");
    CHECK(fact<std::string>(found[0], "cause") == "reloaded");
    CHECK(fact<std::int64_t>(found[0], "reloads") == 5);
    CHECK(fact<std::int64_t>(found[0], "subscriptions") == 1);
    CHECK(fact<std::string>(found[0], "worst_cursor") == "sub");
  }
}

TEST_CASE("expiration_ineffective requires an overdue subscription and a known cause") {
  CHECK(ExpirationBench("4.0.7").poll_for(24, 5).empty());
  CHECK(ExpirationBench("4.0.7").poll_for(30).empty());
  ExpirationBench connected("4.0.7");
  connected.cursor.consumers = 1;
  CHECK(connected.poll_for(30, 5).empty());
  ExpirationBench off("4.0.7");
  off.ns.expiration_minutes = 0;
  CHECK(off.poll_for(30, 5).empty());
  ExpirationBench kept("4.0.7");
  kept.cursor.properties["tidemark.keep"] = "yearly";
  CHECK(kept.poll_for(30, 5).empty());
  // The last topic load is older than the expiration time, so it is not the cause.
  ExpirationBench settled("4.0.7");
  settled.load(kStart - kHour);
  CHECK(settled.poll_for(30).empty());
}

TEST_CASE("topic loads are counted from the subscription's last activity") {
  ExpirationBench bench("4.0.7");
  bench.cursor.consumers = 1;
  CHECK(bench.poll_for(10, 2).empty());
  bench.cursor.consumers = 0;
  testing::Evaluated evaluation;
  for (int hour = 11; hour <= 40; ++hour) {
    if (hour % 10 == 0) bench.load(kStart + hour * kHour);
    evaluation = bench.poll(kStart + hour * kHour);
  }
  const auto found = findings_of(evaluation, "expiration_ineffective");
  REQUIRE(found.size() == 1);
  CHECK(fact<std::int64_t>(found[0], "reloads") == 3);
}

TEST_CASE("unloaded topics and replicated subscriptions never expire, on any version") {
  for (const auto* version : {"2.10.5", "4.0.7", "5.0.1"}) {
    INFO(version);
    ExpirationBench unloaded(version);
    unloaded.topic.loaded = model::Loaded::kNo;
    auto found = unloaded.poll_for(25);
    REQUIRE(found.size() == 1);
    CHECK(fact<std::string>(found[0], "cause") == "unloaded");
    CHECK(found[0].summary.ends_with("because brokers do not check unloaded topics."));
    ExpirationBench replicated(version);
    replicated.cursor.replicated = true;
    found = replicated.poll_for(25);
    REQUIRE(found.size() == 1);
    CHECK(fact<std::string>(found[0], "cause") == "replicated");
    CHECK(found[0].summary.ends_with("because replicated subscriptions never expire."));
  }
}

TEST_CASE("expiration_ineffective counts a subscription on a partitioned topic once") {
  ExpirationBench bench("4.0.7");
  bench.cursor.replicated = true;
  Evaluated evaluation;
  for (int hour = 0; hour <= 25; ++hour) evaluation = bench.poll_partitions(kStart + hour * kHour, 3);
  const auto found = findings_of(evaluation, "expiration_ineffective");
  REQUIRE(found.size() == 1);
  CHECK(fact<std::int64_t>(found[0], "subscriptions") == 1);
  CHECK(found[0].summary.starts_with("1 subscription did not expire"));
}

TEST_CASE("expiration_ineffective reads the right verdicts if only some partitions are detailed") {
  const int inactive = GENERATE(0, 1, 2);
  ExpirationBench bench("4.0.7");
  bench.options.detail = detect::Detail::kFindings;
  bench.thresholds = {};  // the open ledger of a healthy partition is then too small for a finding
  bench.cursor.replicated = true;
  const auto consume_others = [&](int partition, model::TopicView& view) {
    if (partition == inactive) return;
    view.ledgers = model::Ledgers{{view.ledgers.list().back()}};
    view.cursors[0].consumers = 1;
    view.cursors[0].mark_delete = model::Position{103, 49};
    view.cursors[0].backlog_entries = 0;
  };
  Evaluated evaluation;
  for (int hour = 0; hour <= 25; ++hour) evaluation = bench.poll_partitions(kStart + hour * kHour, 3, consume_others);
  REQUIRE(evaluation.detailed_topics().size() == 1);
  const auto found = findings_of(evaluation, "expiration_ineffective");
  REQUIRE(found.size() == 1);
  CHECK(fact<std::int64_t>(found[0], "subscriptions") == 1);
  CHECK(fact<std::string>(found[0], "worst_topic") == bench.topic.name + "-partition-" + std::to_string(inactive));

  bench.options.max_detail_bytes = 0;
  CHECK(bench.poll_partitions(kStart + 26 * kHour, 3, consume_others).omitted.topics == 1);
}

}  // namespace expiration_ineffective_test
