#include "unit/detect/rules/topic_bench.h"

namespace deletion_blocked_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

bool blocked(const results::Evaluation& evaluation) { return !findings_of(evaluation, "deletion_blocked").empty(); }

// Returns a topic with no producer and one inactive subscription without backlog.
TopicBench silent() {
  TopicBench bench;
  bench.snapshot.interval = Duration{4 * kDay};  // avoids monitoring gaps between the polls
  bench.topic.publishers = 0;
  bench.add("sub", {103, 49});
  return bench;
}

}  // namespace

TEST_CASE("deletion_blocked fires if an inactive topic has only unused subscriptions") {
  auto bench = silent();
  CHECK_FALSE(blocked(bench.poll(kStart)));
  CHECK_FALSE(blocked(bench.poll(kStart + 8 * kDay - kMinute)));
  const auto found = findings_of(bench.poll(kStart + 8 * kDay), "deletion_blocked");
  REQUIRE(found.size() == 1);
  CHECK(found[0].level == model::Level::kTopic);
  CHECK(found[0].severity == model::Severity::kInfo);
  CHECK(fact<std::int64_t>(found[0], "subscriptions") == 1);
  CHECK(fact<std::string>(found[0], "source") == "observed");
  SECTION("a producer came and left") {
    bench.topic.publishers = 1;
    bench.poll(kStart + 9 * kDay);
    bench.topic.publishers = 0;
    bench.topic.ledgers = model::Ledgers{{{103, 51, 510, {}, false}}};
    CHECK_FALSE(blocked(bench.poll(kStart + 9 * kDay + kMinute)));
  }
  SECTION("messages were published between two polls") {
    bench.topic.messages_in = 260;
    bench.topic.ledgers = model::Ledgers{{{103, 60, 600, {}, false}}};
    CHECK_FALSE(blocked(bench.poll(kStart + 9 * kDay)));
  }
  SECTION("a consumer is connected") {
    bench.topic.cursors.at(0).consumers = 1;
    CHECK_FALSE(blocked(bench.poll(kStart + 9 * kDay)));
  }
  SECTION("a reader is connected") {
    auto& reader = bench.add("reader-1", {103, 49});
    reader.kind = model::CursorKind::kReader;
    reader.consumers = 1;
    CHECK_FALSE(blocked(bench.poll(kStart + 9 * kDay)));
  }
  SECTION("the topic has a replicator") {
    bench.add("pulsar.repl.b", {103, 49}).kind = model::CursorKind::kReplicator;
    CHECK_FALSE(blocked(bench.poll(kStart + 9 * kDay)));
  }
  SECTION("the subscription is silenced") {
    bench.topic.cursors.at(0).properties["tidemark.keep"] = "yes";
    CHECK_FALSE(blocked(bench.poll(kStart + 9 * kDay)));
  }
  SECTION("no subscription at all") {
    bench.topic.cursors.clear();
    CHECK_FALSE(blocked(bench.poll(kStart + 9 * kDay)));
  }
}

TEST_CASE("an old caught-up cursor proves that nothing was published") {
  auto bench = silent();
  auto& sub = bench.topic.cursors.at(0);
  sub.flow_ms = sub.mark_delete_advanced_ms = kStart - 9 * kDay;
  CHECK(blocked(bench.poll(kStart)));
  SECTION("the producer count is unknown") {
    bench.topic.publishers.reset();
    CHECK_FALSE(blocked(bench.poll(kStart + kMinute)));
  }
}

TEST_CASE("a zero message counter proves that nothing was published since the topic load") {
  auto bench = silent();
  auto& sub = bench.topic.cursors.at(0);
  sub.mark_delete = model::Position{103, 10};
  sub.flow_ms = kStart - 9 * kDay;
  CHECK_FALSE(blocked(bench.poll(kStart)));
  bench.topic.epoch_started_ms = kStart - 9 * kDay;
  CHECK_FALSE(blocked(bench.poll(kStart + kMinute)));
  bench.topic.messages_in = 0;
  CHECK(blocked(bench.poll(kStart + 2 * kMinute)));
}

TEST_CASE("an unloaded topic has no producers for as long as it is known to be unloaded") {
  auto bench = silent();
  bench.topic.loaded = model::Loaded::kNo;
  bench.topic.publishers.reset();
  bench.topic.cursors.at(0).cursor_state.clear();
  CHECK_FALSE(blocked(bench.poll(kStart)));
  CHECK(blocked(bench.poll(kStart + 8 * kDay)));
}

}  // namespace deletion_blocked_test
