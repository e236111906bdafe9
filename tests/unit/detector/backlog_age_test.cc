#include "unit/builders/cluster_builder.h"

namespace backlog_age_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Severity;
using model::State;

namespace {

// A subscription without consumers whose backlog starts in a ledger that was closed 20 days ago. The topic was loaded a
// minute ago.
struct JustLoadedTopic : ClusterBuilder {
  JustLoadedTopic() {
    topic.ledgers = model::Ledgers{{{.id = 101, .entries = 100, .bytes = 1000, .closed_ms = kStart - 20 * kDay},
                                    {.id = 102, .entries = 100, .bytes = 1000, .closed_ms = kStart - kDay},
                                    {.id = 103, .entries = 50, .bytes = 500}}};
    topic.total_bytes = 2500;
    topic.refresh_interval = Duration{kHour};
    auto& added = add_cursor({.name = "sub", .mark_delete = {101, 19}});
    added.cursor_state = "NoLedger";
    added.ledger_switched_ms = kStart - kMinute;
    added.created_ms = kStart - 30 * kDay;
    added.backlog_entries = kBacklogEntries;
  }

  model::CursorView& cursor() { return topic.cursors.front(); }
  model::CursorVerdict verdict(TimeMs now = kStart) { return poll(now).cursors.at(0); }
};

}  // namespace

TEST_CASE("the backlog age comes from the publish time, a ledger timestamp or the first poll") {
  JustLoadedTopic cluster;
  SECTION("the close time of the ledger") { CHECK(cluster.verdict().backlog_age_ms == 20 * kDay); }
  SECTION("an unloaded topic") {
    cluster.topic.loaded = model::Loaded::kNo;
    CHECK(cluster.verdict().backlog_age_ms == 20 * kDay);
  }
  SECTION("the position is at the end of a ledger") {
    cluster.cursor().mark_delete = model::Position{101, 99};
    CHECK(cluster.verdict().backlog_age_ms == kDay);
  }
  SECTION("the publish time dates a message in the open ledger") {
    cluster.cursor().mark_delete = model::Position{103, 9};
    cluster.cursor().earliest_publish_ms = kStart - kHour;
    CHECK(cluster.verdict().backlog_age_ms == kHour);
  }
  SECTION("without timestamps, the age counts from the first poll") {
    cluster.cursor().mark_delete = model::Position{103, 9};
    CHECK(cluster.verdict().backlog_age_ms == std::int64_t{0});
    CHECK(cluster.verdict(kStart + kMinute).backlog_age_ms == kMinute);
  }
  SECTION("Pulsar 2.x reports only when the last ledger was created") {
    cluster.topic.ledgers = orders_topic().ledgers;
    cluster.topic.last_ledger_created_ms = kStart - kHour;
    CHECK(cluster.verdict().backlog_age_ms == kHour);
  }
  SECTION("an outdated position is not used while a consumer is connected") {
    cluster.cursor().consumers = 1;
    CHECK(cluster.verdict().backlog_age_ms == 20 * kDay);
    cluster.broker_stats_only = true;
    CHECK(cluster.verdict(kStart + 3 * kMinute).backlog_age_ms == std::int64_t{0});
  }
  SECTION("no backlog") {
    cluster.cursor().mark_delete = kCaughtUp;
    cluster.cursor().backlog_entries = 0;
    CHECK(!cluster.verdict().backlog_age_ms);
  }
}

TEST_CASE("a partitioned subscription has the age of its oldest backlog") {
  JustLoadedTopic cluster;
  const auto evaluation = cluster.poll_partitions(kStart, 3, [](int partition, model::TopicView& topic) {
    topic.cursors.front().mark_delete = model::Position{102, 0};
    if (partition != 1) return;
    topic.cursors.front().mark_delete = model::Position{101, 19};
    topic.cursors.front().consumers = 1;
  });
  const auto merged = evaluation.find_subscription(cluster.topic.name, "sub");
  REQUIRE(merged.has_value());
  CHECK(merged->state == State::kIdle);
  CHECK(merged->backlog_age_ms == 20 * kDay);
}

TEST_CASE(
    "a subscription with an old backlog is suspect and reclaimable, but not yet plannable, just after a topic load") {
  JustLoadedTopic cluster;
  const auto evaluation = cluster.poll(kStart);
  const auto& verdict = evaluation.cursors.at(0);
  CHECK(verdict.state == State::kSuspect);
  CHECK(!is_plannable(verdict));
  CHECK(verdict.reconnect_wait_end_ms == kStart + 59 * kMinute);
  CHECK(evaluation.totals().pinned.reclaimable_bytes == kClosedLedgerBytes);
  CHECK(evaluation.storage.stored[model::Cause::kReconnecting] == kBacklogBytes);
  const auto finding = findings_of(evaluation, "suspect").at(0);
  CHECK(finding.severity == Severity::kWarning);
  CHECK(finding.summary.starts_with("Suspect: the backlog is at least 20d old"));

  const auto during_outage = cluster.poll_without_data(kStart + 5 * kMinute);
  CHECK(during_outage.cursors.at(0).state == State::kUnknown);
  CHECK(during_outage.cursors.at(0).last_state == State::kSuspect);
  CHECK(during_outage.totals().pinned.reclaimable_bytes == kClosedLedgerBytes);
}

TEST_CASE("a partitioned suspect is reclaimable at once, and plannable an hour after its last partition was loaded") {
  JustLoadedTopic cluster;
  const auto load_first_partition_earlier = [](int partition, model::TopicView& topic) {
    if (partition == 0) topic.cursors.front().ledger_switched_ms = kStart - 2 * kHour;
  };
  for (int minute = 0; minute <= 60; ++minute) {
    INFO("minute " << minute);
    const auto evaluation = cluster.poll_partitions(kStart + minute * kMinute, 2, load_first_partition_earlier);
    CHECK(evaluation.totals().pinned.reclaimable_bytes == 2 * kClosedLedgerBytes);
    CHECK(is_plannable(evaluation.find_subscription(cluster.topic.name, "sub").value()) == (minute >= 59));
  }
}

TEST_CASE("a suspect with no consumer for two hours is reclaimable in the first poll and during an outage") {
  JustLoadedTopic cluster;
  // The topic was loaded two hours ago, and no consumer has connected since.
  cluster.cursor().ledger_switched_ms = kStart - 2 * kHour;
  const auto evaluation = cluster.poll(kStart);
  CHECK(evaluation.cursors.at(0).state == State::kSuspect);
  CHECK(evaluation.totals().pinned.reclaimable_bytes == kClosedLedgerBytes);
  CHECK(cluster.poll_without_data(kStart + 5 * kMinute).totals().pinned.reclaimable_bytes == kClosedLedgerBytes);
}

TEST_CASE("a silenced suspect has info severity and adds no reclaimable bytes") {
  JustLoadedTopic cluster;
  cluster.cursor().ledger_switched_ms = kStart - 2 * kHour;
  cluster.cursor().properties["tidemark.keep"] = "audit";
  const auto evaluation = cluster.poll(kStart);
  CHECK(findings_of(evaluation, "suspect").at(0).severity == Severity::kInfo);
  CHECK(evaluation.totals().pinned.reclaimable_bytes == 0);
}

TEST_CASE("a subscription is idle instead of suspect if it was used recently or its backlog is young") {
  JustLoadedTopic cluster;
  auto& cursor = cluster.cursor();
  SECTION("the backlog is young") { cursor.mark_delete = model::Position{102, 0}; }
  SECTION("created at the earliest position") { cursor.created_ms = kStart - 7 * kDay; }
  SECTION("a consumer requested messages") { cursor.flow_ms = kStart - kMinute / 2; }
  SECTION("a recent message was acknowledged") { cursor.acked = {{.after = {101, 20}, .through = {103, 5}}}; }
  SECTION("an administrator reset the cursor") {
    cursor.cursor_state = "Open";
    cursor.cursor_ledger_last_entry = 1;
  }
  SECTION("a poll saw a consumer") {
    cursor.consumers = 1;
    cluster.poll(kStart - 2 * kMinute);
    cursor.consumers = 0;
  }
  const auto verdict = cluster.verdict();
  CHECK(verdict.state == State::kIdle);
  CHECK(verdict.severity == Severity::kInfo);
}

TEST_CASE("measured_ms gives the time of the last inspection only if the topic's size has changed since") {
  JustLoadedTopic cluster;
  CHECK(!cluster.verdict().measured_ms);
  cluster.broker_stats_only = true;
  CHECK(!cluster.verdict(kStart + 2 * kMinute).measured_ms);
  cluster.topic.total_bytes = 2600;
  CHECK(cluster.verdict(kStart + 3 * kMinute).measured_ms == kStart);
  cluster.broker_stats_only = false;
  CHECK(!cluster.verdict(kStart + 4 * kMinute).measured_ms);
}

}  // namespace backlog_age_test
