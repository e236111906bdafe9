#include "detect/forecast/disk_history.h"
#include "support/catch.h"
#include "unit/detect/bench.h"

namespace internal_cursor_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

Bench internal(model::CursorKind kind) {
  Bench bench;
  bench.seen.cursor.kind = kind;
  return bench;
}

}  // namespace

TEST_CASE("a replicator is stalled if it is disconnected or stops while its backlog grows") {
  auto bench = internal(model::CursorKind::kReplicator);
  auto& cursor = bench.seen.cursor;
  cursor.connected = true;
  cursor.backlog_entries = 230;
  SECTION("disconnected with backlog") {
    cursor.connected = false;
    CHECK(bench.state(kStart, {101, 19}) == State::kOk);
    CHECK(bench.state(kStart + 14 * kMinute, {101, 19}) == State::kOk);
    CHECK(bench.state(kStart + 15 * kMinute, {101, 19}) == State::kStalled);
    cursor.connected = true;
    CHECK(bench.state(kStart + 16 * kMinute, {101, 19}) == State::kOk);
  }
  SECTION("the position is fresh but the backlog count is stale") {
    cursor.connected = false;
    bench.state(kStart, {101, 19});
    CHECK(bench.state(kStart + 15 * kMinute, {101, 19}) == State::kStalled);
    cursor.position_at_ms = kStart + 18 * kMinute;
    const auto verdict = bench.poll(kStart + 18 * kMinute, {101, 19}, 0, false).cursors.at(0);
    CHECK(verdict.state == State::kUnknown);
    CHECK(verdict.last_state == State::kStalled);
  }
  SECTION("disconnected without backlog") {
    cursor.connected = false;
    cursor.backlog_entries = 0;
    bench.state(kStart, {103, 49});
    CHECK(bench.state(kStart + 15 * kMinute, {103, 49}) == State::kOk);
  }
  SECTION("the position has not been read since the backlog appeared") {
    bench.seen.topic.refresh_interval = Duration{6 * kHour};
    cursor.backlog_entries = 0;
    bench.state(kStart, {103, 49});
    bench.state(kStart + kHour, {103, 49});
    const auto broker_stats = [&](int minute, std::int64_t backlog) {
      cursor.backlog_entries = backlog;
      cursor.backlog_at_ms = kStart + kHour + minute * kMinute;
      return bench.poll(cursor.backlog_at_ms, {103, 49}, 0, false).cursors.at(0).state;
    };
    CHECK(broker_stats(30, 1) == State::kOk);
    CHECK(broker_stats(31, 0) == State::kOk);
    for (int minute = 32; minute < 60; ++minute) CHECK(broker_stats(minute, minute) == State::kOk);
    bench.seen.topic.refresh_interval = Duration{0};
    CHECK(bench.state(kStart + 2 * kHour, {103, 49}) == State::kStalled);
  }
  SECTION("the position is unchanged and the backlog grows") {
    bench.state(kStart, {101, 19});
    CHECK(bench.state(kStart + 15 * kMinute, {101, 19}) == State::kOk);
    cursor.backlog_entries = 231;
    CHECK(bench.state(kStart + 16 * kMinute, {101, 19}) == State::kStalled);
    CHECK(bench.state(kStart + 17 * kMinute, {101, 20}) == State::kOk);
  }
}

// Disk usage grows by 4 percentage points per day for a week, and then the replicator disconnects.
TEST_CASE("a disconnected replicator is critical while a disk is filling") {
  struct Row {
    const char* name;
    double per_day;
    std::int64_t more;  // backlog growth in entries
    model::Severity severity;
  };
  const std::vector<Row> rows{{"the disk fills", 0.04, 1, model::Severity::kCritical},
                              {"no more is published", 0.04, 0, model::Severity::kWarning},
                              {"the disk does not fill", 0, 1, model::Severity::kWarning}};
  for (const auto& row : rows) {
    INFO(row.name);
    auto bench = internal(model::CursorKind::kReplicator);
    auto& cursor = bench.seen.cursor;
    cursor.connected = false;
    cursor.backlog_entries = 230;
    model::BookieView bookie;
    bookie.name = "bookie-1:8000";
    bookie.reachable = true;
    for (int hour = 0; hour < 7 * 24; ++hour) {
      bookie.dir_usage_ratio["_data"] = 0.6 + row.per_day * hour / 24;
      model::Snapshot snapshot;
      snapshot.at_ms = kStart - (7 * 24 - hour) * 60 * kMinute;
      snapshot.bookies = {bookie};
      detect::observe_disks(snapshot, {}, bench.thresholds, bench.history.series());
    }
    bench.bookies = {bookie};
    (void)bench.poll(kStart, {101, 19});
    cursor.backlog_entries = 230 + row.more;
    const auto evaluation = bench.poll(kStart + 15 * kMinute, {101, 19});
    REQUIRE(evaluation.cursors.at(0).state == State::kStalled);
    CHECK(evaluation.cursors.at(0).severity == row.severity);
    const auto found = std::find_if(evaluation.findings.begin(), evaluation.findings.end(),
                                    [](const auto& finding) { return finding.rule == "stalled"; });
    REQUIRE(found != evaluation.findings.end());
    CHECK(found->severity == row.severity);
    CHECK((found->summary.find("disks are forecast to fill up") != std::string::npos) ==
          (row.severity == model::Severity::kCritical));
  }
}

TEST_CASE("compaction is overdue at twice its threshold") {
  auto bench = internal(model::CursorKind::kCompaction);
  const auto after = [&](TimeMs time) {
    bench.state(kStart, {101, 19});
    return bench.state(kStart + time, {101, 19});
  };
  SECTION("backlog above twice the threshold") {
    bench.compaction_threshold = 1149;
    CHECK(after(29 * kMinute) == State::kOk);
    CHECK(after(30 * kMinute) == State::kStalled);
  }
  SECTION("backlog at exactly twice the threshold") {
    bench.compaction_threshold = 1150;
    CHECK(after(30 * kMinute) == State::kOk);
  }
  SECTION("without a threshold only the time limit applies") {
    CHECK(after(23 * kHour) == State::kOk);
    CHECK(after(24 * kHour) == State::kStalled);
  }
}

TEST_CASE("a deduplication cursor is stalled only beyond twice its snapshot interval") {
  auto bench = internal(model::CursorKind::kDedup);
  bench.dedup_interval = 115;
  SECTION("backlog above twice the interval") { bench.dedup_interval = 114; }
  bench.state(kStart, {101, 19});
  const bool above = bench.dedup_interval == 114;
  CHECK(bench.state(kStart + 100 * kDay, {101, 19}) == (above ? State::kStalled : State::kOk));
}

TEST_CASE("a deduplication cursor in state NoLedger has not moved since the topic was loaded") {
  auto bench = internal(model::CursorKind::kDedup);
  bench.dedup_interval = 10;
  bench.seen.cursor.cursor_state = "NoLedger";
  bench.seen.cursor.ledger_switched_ms = kStart - kHour;
  CHECK(bench.state(kStart, {101, -1}) == State::kStalled);
}

TEST_CASE("other internal cursors are stalled after internal_stuck_after") {
  auto bench = internal(model::CursorKind::kSystem);
  bench.state(kStart, {101, 19});
  CHECK(bench.state(kStart + 23 * kHour, {101, 19}) == State::kOk);
  CHECK(bench.state(kStart + 24 * kHour, {101, 19}) == State::kStalled);
}

}  // namespace internal_cursor_test
