// The default topic has closed ledgers 101 and 102 (1000 bytes each) and open ledger 103 (500 bytes).
#include <map>

#include "unit/builders/cluster_builder.h"

namespace held_without_cursor_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Severity;

namespace {

constexpr const char* kRule = "held_without_cursor";

std::map<std::string, std::int64_t> held_bytes(const results::Evaluation& evaluation) {
  std::map<std::string, std::int64_t> causes;
  for (const auto& finding : findings_of(evaluation, kRule)) {
    causes[std::string(name_of(finding.cause))] += detail_of<std::int64_t>(finding, "bytes").value();
  }
  return causes;
}

using Held = std::map<std::string, std::int64_t>;

Severity severity(const results::Evaluation& evaluation) { return findings_of(evaluation, kRule).at(0).severity; }

}  // namespace

TEST_CASE("an acknowledged open ledger is reported as open_ledger, and as rollover_overdue once it is too old") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "sub", .mark_delete = kCaughtUp});
  cluster.topic.ledgers = model::Ledgers{{{.id = 103, .entries = 50, .bytes = 500}}};
  cluster.topic.last_ledger_created_ms = kStart - 4 * kHour;
  CHECK(held_bytes(cluster.poll(kStart)) == Held{{"open_ledger", 500}});
  cluster.snapshot.defaults.max_rollover_minutes = 240;
  CHECK(held_bytes(cluster.poll(kStart + 13 * kMinute)) == Held{{"open_ledger", 500}});
  const auto evaluation = cluster.poll(kStart + 15 * kMinute);
  CHECK(held_bytes(evaluation) == Held{{"rollover_overdue", 500}});
  CHECK(severity(evaluation) == Severity::kWarning);
  SECTION("a cursor pins the open ledger") {
    cluster.topic.cursors.at(0).mark_delete = model::Position{103, 48};
    CHECK(held_bytes(cluster.poll(kStart + 16 * kMinute)).empty());
  }
  SECTION("the size is below held_min_bytes") {
    cluster.thresholds.held_min_bytes = 501;
    CHECK(held_bytes(cluster.poll(kStart + 16 * kMinute)).empty());
  }
}

TEST_CASE("a full open ledger is rollover_overdue only with publish traffic and after the minimum rollover time") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "sub", .mark_delete = kCaughtUp});
  cluster.topic.ledgers = model::Ledgers{{{.id = 103, .entries = 50, .bytes = 500}}};
  cluster.topic.last_ledger_created_ms = kStart - kHour;
  cluster.snapshot.defaults.max_rollover_minutes = 240;
  cluster.snapshot.defaults.min_rollover_minutes = 10;
  cluster.snapshot.defaults.max_ledger_entries = 40;
  CHECK(held_bytes(cluster.poll(kStart)) == Held{{"open_ledger", 500}});
  cluster.topic.rate_in = 0.5;
  CHECK(held_bytes(cluster.poll(kStart + kMinute)) == Held{{"rollover_overdue", 500}});
  cluster.snapshot.defaults.min_rollover_minutes = 120;
  CHECK(held_bytes(cluster.poll(kStart + 2 * kMinute)) == Held{{"open_ledger", 500}});
}

TEST_CASE("retained bytes are reported with the policy source") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "sub", .mark_delete = {103, 10}});
  cluster.ns.retention = model::Retention{.minutes = -1, .megabytes = -1};
  const auto evaluation = cluster.poll(kStart);
  CHECK(held_bytes(evaluation) == Held{{"retention", kClosedLedgerBytes}});
  CHECK(severity(evaluation) == Severity::kInfo);
  CHECK(detail_of<std::string>(findings_of(evaluation, kRule).at(0), "retention_source") == "namespace");
  cluster.ns.retention.reset();
  CHECK(held_bytes(cluster.poll(kStart + kMinute)).empty());
  cluster.snapshot.defaults.retention = model::Retention{.minutes = -1, .megabytes = -1};
  CHECK(detail_of<std::string>(findings_of(cluster.poll(kStart + 2 * kMinute), kRule).at(0), "retention_source") ==
        "broker");
  cluster.snapshot.topic_policies[cluster.topic.name].retention = model::Retention{.minutes = -1, .megabytes = -1};
  CHECK(detail_of<std::string>(findings_of(cluster.poll(kStart + 3 * kMinute), kRule).at(0), "retention_source") ==
        "topic");
}

TEST_CASE("retention keeps the closed ledgers of a topic without cursors") {
  ClusterBuilder cluster;
  cluster.ns.retention = model::Retention{.minutes = -1, .megabytes = -1};
  CHECK(held_bytes(cluster.poll(kStart)) == Held{{"retention", kClosedLedgerBytes}, {"open_ledger", 500}});
}

TEST_CASE("recently released ledgers are reported as pending_trim") {
  ClusterBuilder cluster;
  auto& sub = cluster.add_cursor({.name = "sub", .mark_delete = {101, 10}});
  CHECK(held_bytes(cluster.poll(kStart)).empty());
  sub.mark_delete = model::Position{102, 10};
  const auto evaluation = cluster.poll(kStart + kMinute);
  CHECK(held_bytes(evaluation) == Held{{"pending_trim", 1000}});
  CHECK(severity(evaluation) == Severity::kInfo);
  CHECK(held_bytes(cluster.poll(kStart + 3 * kMinute)) == Held{{"pending_trim", 1000}});
  CHECK(held_bytes(cluster.poll(kStart + 8 * kMinute)).empty());
}

// pending_trim means that the broker will delete acknowledged ledgers at its next retention check.
TEST_CASE("in the first polls, pending_trim requires a recent broker timestamp of the cursor's advance") {
  ClusterBuilder cluster;
  auto& sub = cluster.add_cursor({.name = "sub", .mark_delete = {102, 10}});
  CHECK(held_bytes(cluster.poll(kStart)).empty());
  sub.mark_delete_advanced_ms = kStart - kMinute;
  CHECK(held_bytes(cluster.poll(kStart + kMinute)) == Held{{"pending_trim", 1000}});
  cluster.snapshot.defaults.retention_check_seconds = 5;
  CHECK(held_bytes(cluster.poll(kStart + 2 * kMinute)).empty());
}

TEST_CASE("ledgers released by a removed cursor are pending_trim") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "live", .mark_delete = {103, 10}});
  cluster.add_cursor({.name = "gone", .mark_delete = {101, 10}});
  cluster.poll(kStart);
  cluster.topic.cursors.pop_back();
  CHECK(held_bytes(cluster.poll(kStart + kMinute)) == Held{{"pending_trim", kClosedLedgerBytes}});
}

TEST_CASE("before Pulsar 2.8.2 a slow reader pins ledgers") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "sub", .mark_delete = {103, 10}});
  cluster.add_cursor({.name = "reader-1", .mark_delete = {102, 5}}).kind = model::CursorKind::kReader;
  CHECK(held_bytes(cluster.poll(kStart)).empty());
  cluster.snapshot.version = "2.8.2";
  CHECK(held_bytes(cluster.poll(kStart + kMinute)).empty());
  cluster.snapshot.version = "2.8.1";
  const auto evaluation = cluster.poll(kStart + 2 * kMinute);
  CHECK(held_bytes(evaluation) == Held{{"reader", 1000}});
  CHECK(severity(evaluation) == Severity::kWarning);
  CHECK(detail_of<std::string>(findings_of(evaluation, kRule).at(0), "reader") == "reader-1");
}

TEST_CASE("on Pulsar 2.x a cursor on the last entry keeps a closed ledger") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "sub", .mark_delete = {102, 99}});
  cluster.snapshot.version = "2.10.5";
  CHECK(held_bytes(cluster.poll(kStart)) == Held{{"boundary", 1000}});
  SECTION("Pulsar 3.0 releases the ledger") {
    cluster.history = history::History{};
    cluster.snapshot.version = "3.0.7";
    CHECK(held_bytes(cluster.poll(kStart + kMinute)).empty());
  }
  SECTION("the last ledger is closed and no new ledger exists yet") {
    cluster.topic.ledgers = model::Ledgers{{{.id = 102, .entries = 100, .bytes = 1000}}};
    cluster.topic.ledger_open = false;
    CHECK(held_bytes(cluster.poll(kStart + kMinute)) == Held{{"boundary", 1000}});
  }
}

TEST_CASE("an open ledger below held_min_bytes has no finding but counts in the storage totals") {
  ClusterBuilder cluster;
  cluster.thresholds.held_min_bytes = 501;
  cluster.add_cursor({.name = "sub", .mark_delete = kCaughtUp});
  const auto evaluation = cluster.poll(kStart);
  CHECK(held_bytes(evaluation).empty());
  CHECK(evaluation.storage.stored[model::Cause::kOpenLedger] == 500);
}

TEST_CASE("an unloaded topic keeps its acknowledged ledgers") {
  ClusterBuilder cluster;
  cluster.topic.loaded = model::Loaded::kNo;
  auto& sub = cluster.add_cursor({.name = "sub", .mark_delete = {103, 10}});
  sub.cursor_state.clear();
  const auto evaluation = cluster.poll(kStart);
  CHECK(held_bytes(evaluation) == Held{{"unloaded", kClosedLedgerBytes}});
  CHECK(severity(evaluation) == Severity::kWarning);
  SECTION("the last ledger counts if it is acknowledged and its size is known") {
    sub.mark_delete = kCaughtUp;
    CHECK(held_bytes(cluster.poll(kStart + kMinute)) == Held{{"unloaded", 2500}});
    cluster.topic.ledgers = model::Ledgers{{{.id = 101, .entries = 100, .bytes = 1000}, {.id = 103}}};
    CHECK(held_bytes(cluster.poll(kStart + 2 * kMinute)) == Held{{"unloaded", 1000}});
  }
  SECTION("retention takes precedence as the cause") {
    cluster.ns.retention = model::Retention{.minutes = -1, .megabytes = -1};
    sub.mark_delete = kCaughtUp;
    CHECK(held_bytes(cluster.poll(kStart + kMinute)) == Held{{"retention", 2500}});
  }
}

TEST_CASE("held_without_cursor ignores outdated positions") {
  ClusterBuilder cluster;
  auto& sub = cluster.add_cursor({.name = "sub", .mark_delete = kCaughtUp});
  sub.position_outdated = true;
  CHECK(held_bytes(cluster.poll(kStart)).empty());
}

// Pulsar 2.x does not report when a ledger was closed.
TEST_CASE("on Pulsar 2.x, retention counts from the poll that first saw a ledger closed") {
  ClusterBuilder cluster;
  cluster.snapshot.version = "2.10.5";
  cluster.ns.retention = model::Retention{.minutes = 30, .megabytes = -1};
  cluster.add_cursor({.name = "sub", .mark_delete = {101, 10}});
  cluster.topic.ledgers = model::Ledgers{{{.id = 101, .entries = 100, .bytes = 1000}}};
  const auto first = [&](TimeMs now) { return cluster.poll(now).cursors.at(0).reclaimable_bytes; };
  CHECK(first(kStart) == 0);
  cluster.topic.ledgers =
      model::Ledgers{{{.id = 101, .entries = 100, .bytes = 1000}, {.id = 102, .entries = 20, .bytes = 200}}};
  CHECK(first(kStart + kMinute) == 0);
  CHECK(first(kStart + 31 * kMinute) == 0);
  CHECK(first(kStart + 32 * kMinute) == 1000);
  SECTION("the close time was not observed") {
    cluster.history = history::History{};
    CHECK_FALSE(first(kStart + 33 * kMinute));
  }
}

}  // namespace held_without_cursor_test
