#include "unit/builders/cluster_builder.h"

namespace deletion_blocked_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

bool blocked(const results::Evaluation& evaluation) { return !findings_of(evaluation, "deletion_blocked").empty(); }

// Returns a topic with no producer and one inactive subscription without backlog.
ClusterBuilder inactive_topic() {
  ClusterBuilder cluster;
  cluster.snapshot.interval = Duration{4 * kDay};  // avoids monitoring gaps between the polls
  cluster.topic.publishers = 0;
  cluster.add_cursor({.name = "sub", .mark_delete = kCaughtUp});
  return cluster;
}

}  // namespace

TEST_CASE("deletion_blocked fires if an inactive topic has only unused subscriptions") {
  auto cluster = inactive_topic();
  CHECK_FALSE(blocked(cluster.poll(kStart)));
  CHECK_FALSE(blocked(cluster.poll(kStart + 8 * kDay - kMinute)));
  const auto found = findings_of(cluster.poll(kStart + 8 * kDay), "deletion_blocked");
  REQUIRE(found.size() == 1);
  CHECK(found[0].level == model::Level::kTopic);
  CHECK(found[0].severity == model::Severity::kInfo);
  CHECK(detail_of<std::int64_t>(found[0], "subscriptions") == 1);
  CHECK(detail_of<std::string>(found[0], "source") == "observed");
  SECTION("a producer came and left") {
    cluster.topic.publishers = 1;
    cluster.poll(kStart + 9 * kDay);
    cluster.topic.publishers = 0;
    cluster.topic.ledgers = model::Ledgers{{{.id = 103, .entries = 51, .bytes = 510}}};
    CHECK_FALSE(blocked(cluster.poll(kStart + 9 * kDay + kMinute)));
  }
  SECTION("messages were published between two polls") {
    cluster.topic.messages_in = 260;
    cluster.topic.ledgers = model::Ledgers{{{.id = 103, .entries = 60, .bytes = 600}}};
    CHECK_FALSE(blocked(cluster.poll(kStart + 9 * kDay)));
  }
  SECTION("a consumer is connected") {
    cluster.topic.cursors.at(0).consumers = 1;
    CHECK_FALSE(blocked(cluster.poll(kStart + 9 * kDay)));
  }
  SECTION("a reader is connected") {
    auto& reader = cluster.add_cursor({.name = "reader-1", .mark_delete = kCaughtUp});
    reader.kind = model::CursorKind::kReader;
    reader.consumers = 1;
    CHECK_FALSE(blocked(cluster.poll(kStart + 9 * kDay)));
  }
  SECTION("the topic has a replicator") {
    cluster.add_cursor({.name = "pulsar.repl.b", .mark_delete = kCaughtUp}).kind = model::CursorKind::kReplicator;
    CHECK_FALSE(blocked(cluster.poll(kStart + 9 * kDay)));
  }
  SECTION("the subscription is silenced") {
    cluster.topic.cursors.at(0).properties["tidemark.keep"] = "yes";
    CHECK_FALSE(blocked(cluster.poll(kStart + 9 * kDay)));
  }
  SECTION("no subscription at all") {
    cluster.topic.cursors.clear();
    CHECK_FALSE(blocked(cluster.poll(kStart + 9 * kDay)));
  }
}

TEST_CASE("deletion_blocked blames the subscriptions only if the broker would delete the topic without them") {
  auto cluster = inactive_topic();
  cluster.snapshot.defaults.inactive_topics = {.deletes = true, .when_caught_up = false};
  cluster.ns.inactive_topics = {.deletes = true, .when_caught_up = false};
  std::string reason;
  SECTION("deletion is on") { reason = "because it has 1 inactive subscription"; }
  SECTION("deletion is off on the broker, which overrides the namespace") {
    cluster.snapshot.defaults.inactive_topics->deletes = false;
    reason = "The broker never deletes inactive topics";
  }
  SECTION("deletion is off in the namespace") {
    cluster.ns.inactive_topics->deletes = false;
    reason = "inactive topic policy keeps it";
  }
  cluster.poll(kStart);
  const auto found = findings_of(cluster.poll(kStart + 8 * kDay), "deletion_blocked");
  REQUIRE(found.size() == 1);
  INFO(found[0].summary);
  CHECK(found[0].summary.find(reason) != std::string::npos);
}

// The cursor has no backlog, so nothing can have been published since it last advanced.
TEST_CASE("deletion_blocked fires in the first poll if a caught-up cursor last advanced nine days ago") {
  auto cluster = inactive_topic();
  auto& sub = cluster.topic.cursors.at(0);
  sub.flow_ms = sub.mark_delete_advanced_ms = kStart - 9 * kDay;
  CHECK(blocked(cluster.poll(kStart)));
  SECTION("the producer count is unknown") {
    cluster.topic.publishers.reset();
    CHECK_FALSE(blocked(cluster.poll(kStart + kMinute)));
  }
}

TEST_CASE("deletion_blocked fires if the topic was loaded nine days ago and its message counter is still zero") {
  auto cluster = inactive_topic();
  auto& sub = cluster.topic.cursors.at(0);
  sub.mark_delete = model::Position{103, 10};
  sub.flow_ms = kStart - 9 * kDay;
  CHECK_FALSE(blocked(cluster.poll(kStart)));
  cluster.topic.epoch_started_ms = kStart - 9 * kDay;
  CHECK_FALSE(blocked(cluster.poll(kStart + kMinute)));
  cluster.topic.messages_in = 0;
  CHECK(blocked(cluster.poll(kStart + 2 * kMinute)));
}

TEST_CASE("deletion_blocked fires for a topic that has stayed unloaded for eight days") {
  auto cluster = inactive_topic();
  cluster.topic.loaded = model::Loaded::kNo;
  cluster.topic.publishers.reset();
  cluster.topic.cursors.at(0).cursor_state.clear();
  CHECK_FALSE(blocked(cluster.poll(kStart)));
  CHECK(blocked(cluster.poll(kStart + 8 * kDay)));
}

}  // namespace deletion_blocked_test
