// The default topic has closed ledgers 101 and 102 (1000 bytes each) and open ledger 103 (500 bytes).
#include <map>

#include "unit/detect/rules/topic_bench.h"

namespace held_without_cursor_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Severity;

namespace {

constexpr const char* kRule = "held_without_cursor";

std::map<std::string, std::int64_t> held(const results::Evaluation& evaluation) {
  std::map<std::string, std::int64_t> causes;
  for (const auto& finding : findings_of(evaluation, kRule)) {
    causes[fact<std::string>(finding, "cause").value()] += fact<std::int64_t>(finding, "bytes").value();
  }
  return causes;
}

using Held = std::map<std::string, std::int64_t>;

Severity severity(const results::Evaluation& evaluation) { return findings_of(evaluation, kRule).at(0).severity; }

}  // namespace

TEST_CASE("the open ledger waits for its rollover, and may be overdue") {
  TopicBench bench;
  bench.add("sub", {103, 49});
  bench.topic.ledgers = model::Ledgers{{{103, 50, 500, {}, false}}};
  bench.topic.last_ledger_created_ms = kStart - 4 * kHour;
  CHECK(held(bench.poll(kStart)) == Held{{"open_ledger", 500}});
  bench.snapshot.defaults.max_rollover_minutes = 240;
  CHECK(held(bench.poll(kStart + 13 * kMinute)) == Held{{"open_ledger", 500}});
  const auto evaluation = bench.poll(kStart + 15 * kMinute);
  CHECK(held(evaluation) == Held{{"rollover_overdue", 500}});
  CHECK(severity(evaluation) == Severity::kWarning);
  SECTION("a cursor pins the open ledger") {
    bench.topic.cursors.at(0).mark_delete = model::Position{103, 48};
    CHECK(held(bench.poll(kStart + 16 * kMinute)).empty());
  }
  SECTION("the size is below held_min_bytes") {
    bench.thresholds.held_min_bytes = 501;
    CHECK(held(bench.poll(kStart + 16 * kMinute)).empty());
  }
}

TEST_CASE("a full ledger rolls over only at the next publish") {
  TopicBench bench;
  bench.add("sub", {103, 49});
  bench.topic.ledgers = model::Ledgers{{{103, 50, 500, {}, false}}};
  bench.topic.last_ledger_created_ms = kStart - kHour;
  bench.snapshot.defaults.max_rollover_minutes = 240;
  bench.snapshot.defaults.min_rollover_minutes = 10;
  bench.snapshot.defaults.max_ledger_entries = 40;
  CHECK(held(bench.poll(kStart)) == Held{{"open_ledger", 500}});
  bench.topic.rate_in = 0.5;
  CHECK(held(bench.poll(kStart + kMinute)) == Held{{"rollover_overdue", 500}});
  bench.snapshot.defaults.min_rollover_minutes = 120;
  CHECK(held(bench.poll(kStart + 2 * kMinute)) == Held{{"open_ledger", 500}});
}

TEST_CASE("retained bytes are reported with the policy source") {
  TopicBench bench;
  bench.add("sub", {103, 10});
  bench.ns.retention = model::Retention{-1, -1};
  const auto evaluation = bench.poll(kStart);
  CHECK(held(evaluation) == Held{{"retention", 2000}});
  CHECK(severity(evaluation) == Severity::kInfo);
  CHECK(fact<std::string>(findings_of(evaluation, kRule).at(0), "retention_source") == "namespace");
  bench.ns.retention.reset();
  CHECK(held(bench.poll(kStart + kMinute)).empty());
  bench.snapshot.defaults.retention = model::Retention{-1, -1};
  CHECK(fact<std::string>(findings_of(bench.poll(kStart + 2 * kMinute), kRule).at(0), "retention_source") == "broker");
  bench.snapshot.topic_policies[bench.topic.name].retention = model::Retention{-1, -1};
  CHECK(fact<std::string>(findings_of(bench.poll(kStart + 3 * kMinute), kRule).at(0), "retention_source") == "topic");
}

TEST_CASE("retention keeps the closed ledgers of a topic without cursors") {
  TopicBench bench;
  bench.ns.retention = model::Retention{-1, -1};
  CHECK(held(bench.poll(kStart)) == Held{{"retention", 2000}, {"open_ledger", 500}});
}

TEST_CASE("recently released ledgers are reported as pending_trim") {
  TopicBench bench;
  auto& sub = bench.add("sub", {101, 10});
  CHECK(held(bench.poll(kStart)).empty());
  sub.mark_delete = model::Position{102, 10};
  const auto evaluation = bench.poll(kStart + kMinute);
  CHECK(held(evaluation) == Held{{"pending_trim", 1000}});
  CHECK(severity(evaluation) == Severity::kInfo);
  CHECK(held(bench.poll(kStart + 3 * kMinute)) == Held{{"pending_trim", 1000}});
  CHECK(held(bench.poll(kStart + 8 * kMinute)).empty());
}

TEST_CASE("without history, pending_trim requires a broker timestamp") {
  TopicBench bench;
  auto& sub = bench.add("sub", {102, 10});
  CHECK(held(bench.poll(kStart)).empty());
  sub.mark_delete_advanced_ms = kStart - kMinute;
  CHECK(held(bench.poll(kStart + kMinute)) == Held{{"pending_trim", 1000}});
  bench.snapshot.defaults.retention_check_seconds = 5;
  CHECK(held(bench.poll(kStart + 2 * kMinute)).empty());
}

TEST_CASE("ledgers released by a removed cursor are pending_trim") {
  TopicBench bench;
  bench.add("live", {103, 10});
  bench.add("gone", {101, 10});
  bench.poll(kStart);
  bench.topic.cursors.pop_back();
  CHECK(held(bench.poll(kStart + kMinute)) == Held{{"pending_trim", 2000}});
}

TEST_CASE("before Pulsar 2.8.2 a slow reader pins ledgers") {
  TopicBench bench;
  bench.add("sub", {103, 10});
  bench.add("reader-1", {102, 5}).kind = model::CursorKind::kReader;
  CHECK(held(bench.poll(kStart)).empty());
  bench.snapshot.version = "2.8.2";
  CHECK(held(bench.poll(kStart + kMinute)).empty());
  bench.snapshot.version = "2.8.1";
  const auto evaluation = bench.poll(kStart + 2 * kMinute);
  CHECK(held(evaluation) == Held{{"reader", 1000}});
  CHECK(severity(evaluation) == Severity::kWarning);
  CHECK(fact<std::string>(findings_of(evaluation, kRule).at(0), "reader") == "reader-1");
}

TEST_CASE("on Pulsar 2.x a cursor on the last entry keeps a closed ledger") {
  TopicBench bench;
  bench.add("sub", {102, 99});
  bench.snapshot.version = "2.10.5";
  CHECK(held(bench.poll(kStart)) == Held{{"boundary", 1000}});
  SECTION("Pulsar 3.0 releases the ledger") {
    bench.history = history::History{};
    bench.snapshot.version = "3.0.7";
    CHECK(held(bench.poll(kStart + kMinute)).empty());
  }
  SECTION("the last ledger is closed and no new ledger exists yet") {
    bench.topic.ledgers = model::Ledgers{{{102, 100, 1000, {}, false}}};
    bench.topic.ledger_open = false;
    CHECK(held(bench.poll(kStart + kMinute)) == Held{{"boundary", 1000}});
  }
}

TEST_CASE("held bytes count in the storage totals even without a finding") {
  TopicBench bench;
  bench.thresholds.held_min_bytes = 501;
  bench.add("sub", {103, 49});
  const auto evaluation = bench.poll(kStart);
  CHECK(held(evaluation).empty());
  CHECK(evaluation.storage.stored[results::StorageCause::kOpenLedger] == 500);
}

TEST_CASE("an unloaded topic keeps its acknowledged ledgers") {
  TopicBench bench;
  bench.topic.loaded = model::Loaded::kNo;
  auto& sub = bench.add("sub", {103, 10});
  sub.cursor_state.clear();
  const auto evaluation = bench.poll(kStart);
  CHECK(held(evaluation) == Held{{"unloaded", 2000}});
  CHECK(severity(evaluation) == Severity::kWarning);
  SECTION("the last ledger counts if it is acknowledged and its size is known") {
    sub.mark_delete = model::Position{103, 49};
    CHECK(held(bench.poll(kStart + kMinute)) == Held{{"unloaded", 2500}});
    bench.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false}, {103, {}, {}, {}, false}}};
    CHECK(held(bench.poll(kStart + 2 * kMinute)) == Held{{"unloaded", 1000}});
  }
  SECTION("retention takes precedence as the cause") {
    bench.ns.retention = model::Retention{-1, -1};
    sub.mark_delete = model::Position{103, 49};
    CHECK(held(bench.poll(kStart + kMinute)) == Held{{"retention", 2500}});
  }
}

TEST_CASE("held_without_cursor ignores outdated positions") {
  TopicBench bench;
  auto& sub = bench.add("sub", {103, 49});
  sub.position_outdated = true;
  CHECK(held(bench.poll(kStart)).empty());
}

TEST_CASE("observed close times are used on Pulsar 2.x, which reports none") {
  TopicBench bench;
  bench.snapshot.version = "2.10.5";
  bench.ns.retention = model::Retention{30, -1};
  bench.add("sub", {101, 10});
  bench.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false}}};
  const auto first = [&](TimeMs now) { return bench.poll(now).cursors.at(0).reclaimable_bytes; };
  CHECK(first(kStart) == 0);
  bench.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false}, {102, 20, 200, {}, false}}};
  CHECK(first(kStart + kMinute) == 0);
  CHECK(first(kStart + 31 * kMinute) == 0);
  CHECK(first(kStart + 32 * kMinute) == 1000);
  SECTION("the close time was not observed") {
    bench.history = history::History{};
    CHECK_FALSE(first(kStart + 33 * kMinute));
  }
}

}  // namespace held_without_cursor_test
