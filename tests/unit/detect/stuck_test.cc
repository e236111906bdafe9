#include "detect/rules/disk/disks.h"
#include "support/catch.h"
#include "unit/detect/bench.h"
#include "unit/detect/rules/topic_bench.h"

namespace stuck_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

model::Fact fact(const model::CursorVerdict& verdict, const std::string& name) {
  const auto& all = verdict.evidence;
  const auto at = std::find_if(all.begin(), all.end(), [&](const auto& f) { return f.first == name; });
  return at == all.end() ? model::Fact{} : at->second;
}

// A subscription with undispatched backlog and a consumer that has available permits.
Bench unsent() {
  Bench bench;
  auto& cursor = bench.seen.cursor;
  cursor.type = "Exclusive";
  cursor.consumer_list = {{"c-1", 1000, 0, false}};
  cursor.read_position = model::Position{101, 20};
  cursor.messages_out = 20;
  cursor.backlog_entries = 230;
  bench.seen.topic.last_confirmed = model::Position{103, 49};
  bench.seen.topic.messages_in = 1000;
  return bench;
}

// A topic with enough entries for any backlog that the lag tests report.
Bench long_topic() {
  Bench bench;
  bench.seen.topic.ledgers = model::Ledgers{{{101, 100000, 1000000, {}, false}}};
  return bench;
}

Bench internal(model::CursorKind kind) {
  Bench bench;
  bench.seen.cursor.kind = kind;
  return bench;
}

}  // namespace

TEST_CASE("a hole that persists for stuck_after is reported as ack_hole") {
  Bench bench;
  bench.seen.cursor.acked = {{{101, 29}, {101, 99}}};
  bench.seen.cursor.consumer_list = {{"c-1", 100, 3, false}, {"c-2", 100, 9, false}};
  CHECK(bench.state(kStart, {101, 19}, 2) == State::kOk);
  const auto evaluation = bench.poll(kStart + 30 * kMinute, {101, 19}, 2);
  const auto& cursor = evaluation.cursors.at(0);
  CHECK(cursor.state == State::kAckHole);
  REQUIRE(cursor.hole.has_value());
  CHECK(cursor.hole->entries == 10);
  CHECK(cursor.hole->acked_entries_behind == 70);
  CHECK(cursor.hole->holder == "c-2");
  CHECK(cursor.age_low_ms == 30 * kMinute);
  CHECK(has_finding(evaluation, "ack_hole"));

  SECTION("the cursor advances") { CHECK(bench.state(kStart + 31 * kMinute, {101, 20}, 2) == State::kOk); }
  SECTION("delayed messages explain the hole") {
    bench.seen.cursor.delayed_entries = 10;
    bench.seen.cursor.backlog_entries = 160;
    bench.seen.cursor.type = "Shared";
    CHECK(bench.state(kStart + 31 * kMinute, {101, 19}, 2) == State::kOk);
  }
  SECTION("an open transaction may explain the hole") {
    bench.seen.topic.open_transactions = 1;
    CHECK(bench.state(kStart + 31 * kMinute, {101, 19}, 2) == State::kOk);
  }
  SECTION("transactions that end do not explain the hole") {
    bench.seen.topic.open_transactions = 1;
    bench.seen.topic.ended_transactions = 284;
    CHECK(bench.state(kStart + 31 * kMinute, {101, 19}, 2) == State::kAckHole);
  }
  SECTION("replicators are also checked") {
    bench.seen.cursor.kind = model::CursorKind::kReplicator;
    CHECK(bench.state(kStart + 31 * kMinute, {101, 19}, 0) == State::kAckHole);
  }
}

TEST_CASE("stuck time is measured up to the last position read") {
  Bench bench;
  bench.seen.topic.refresh_interval = Duration{kHour};
  bench.seen.cursor.acked = {{{101, 29}, {101, 99}}};
  const auto unread = [&](TimeMs now, TimeMs read_at) {
    bench.seen.at(now, {101, 19}, 2);
    bench.seen.cursor.position_at_ms = bench.seen.cursor.stats_at_ms = read_at;
    return bench.poll(now, {101, 19}, 2, false).cursors.at(0).state;
  };
  CHECK(bench.state(kStart, {101, 19}, 2) == State::kOk);
  CHECK(bench.state(kStart + 20 * kMinute, {101, 19}, 2) == State::kOk);
  CHECK(unread(kStart + 40 * kMinute, kStart + 20 * kMinute) == State::kOk);
  CHECK(bench.state(kStart + 41 * kMinute, {101, 19}, 2) == State::kAckHole);
  CHECK(unread(kStart + 50 * kMinute, kStart + 41 * kMinute) == State::kAckHole);
}

TEST_CASE("consumers blocked by unacknowledged messages are reported") {
  Bench bench;
  bench.seen.cursor.type = "Shared";
  bench.seen.cursor.unacked_messages = 50;
  bench.poll(kStart, {101, 19}, 2);
  const auto later = [&] { return bench.state(kStart + 30 * kMinute, {101, 19}, 2); };
  SECTION("the subscription is blocked") {
    bench.seen.cursor.blocked_on_unacked = true;
    CHECK(later() == State::kUnackedBlocked);
  }
  SECTION("a blocked flag without unacknowledged messages is ignored") {
    bench.seen.cursor.blocked_on_unacked = true;
    bench.seen.cursor.unacked_messages = 0;
    CHECK(later() == State::kOk);
  }
  SECTION("all consumers are blocked") {
    bench.seen.cursor.consumer_list = {{"a", 980, 25, true}, {"b", 0, 25, false}};
    CHECK(later() == State::kUnackedBlocked);
  }
  SECTION("only one of two consumers is blocked") {
    bench.seen.cursor.consumer_list = {{"a", 980, 25, true}, {"b", 900, 0, false}};
    CHECK(later() == State::kOk);
    bench.seen.cursor.type = "Key_Shared";
    const auto evaluation = bench.poll(kStart + 31 * kMinute, {101, 19}, 2);
    CHECK(evaluation.cursors.at(0).state == State::kUnackedBlocked);
    CHECK(fact(evaluation.cursors.at(0), "holder") == model::Fact{std::string("a")});
    // A consumer need not have a name.
    bench.seen.cursor.consumer_list.at(0).name.clear();
    CHECK(fact(bench.poll(kStart + 32 * kMinute, {101, 19}, 2).cursors.at(0), "holder") == model::Fact{nullptr});
  }
}

TEST_CASE("a subscription is stalled if nothing is dispatched despite available permits") {
  auto bench = unsent();
  auto& cursor = bench.seen.cursor;
  CHECK(bench.state(kStart, {101, 19}, 1) == State::kOk);
  bench.seen.topic.messages_in = 1'000'000;  // a high publish rate keeps the backlog below the lag threshold
  const auto later = [&] { return bench.poll(kStart + 30 * kMinute, {101, 19}, 1).cursors.at(0); };
  SECTION("the stall is reported only after stuck_after") {
    CHECK(bench.state(kStart + 29 * kMinute, {101, 19}, 1) == State::kOk);
    const auto verdict = later();
    CHECK(verdict.state == State::kStalled);
    CHECK(fact(verdict, "false_block") == model::Fact{false});
    CHECK(verdict.age_low_ms == 30 * kMinute);
  }
  SECTION("a spurious blocked flag on the subscription appears in the evidence") {
    cursor.blocked_on_unacked = true;
    CHECK(fact(later(), "false_block") == model::Fact{true});
  }
  SECTION("a spurious blocked flag on a consumer appears in the evidence") {
    cursor.consumer_list = {{"c-1", 1000, 0, true}};
    CHECK(fact(later(), "false_block") == model::Fact{true});
  }
  SECTION("a message was dispatched") {
    cursor.messages_out = 21;
    CHECK(later().state == State::kOk);
  }
  SECTION("the read position advanced") {
    cursor.read_position = model::Position{101, 21};
    CHECK(later().state == State::kOk);
  }
  SECTION("nothing is left to send") {
    cursor.read_position = model::Position{103, 50};
    CHECK(later().state == State::kOk);
  }
  SECTION("the whole backlog is delayed") {
    cursor.delayed_entries = 230;
    CHECK(later().state == State::kDelayed);
  }
  SECTION("no consumer has permits") {
    cursor.consumer_list = {{"c-1", 0, 0, false}};
    CHECK(later().state == State::kOk);
  }
  SECTION("only a standby consumer has permits") {
    cursor.type = "Failover";
    cursor.active_consumer = "c-2";
    cursor.consumer_list = {{"c-1", 1000, 0, false}, {"c-2", 0, 0, false}};
    CHECK(later().state == State::kOk);
    cursor.active_consumer = "";
    CHECK(bench.state(kStart + 31 * kMinute, {101, 19}, 1) == State::kOk);
  }
  SECTION("a short transaction neither hides nor explains a stall") {
    REQUIRE(later().state == State::kStalled);
    bench.seen.topic.open_transactions = 1;
    const auto verdict = bench.poll(kStart + 31 * kMinute, {101, 19}, 1).cursors.at(0);
    CHECK(verdict.state == State::kStalled);
    CHECK(fact(verdict, "cause") == model::Fact{});
  }
  SECTION("an open transaction blocks dispatch") {
    bench.seen.topic.open_transactions = 1;
    CHECK(later().state == State::kOk);
    CHECK(bench.state(kStart + 59 * kMinute, {101, 19}, 1) == State::kOk);
    const auto verdict = bench.poll(kStart + 60 * kMinute, {101, 19}, 1).cursors.at(0);
    CHECK(verdict.state == State::kStalled);
    CHECK(fact(verdict, "cause") == model::Fact{std::string_view("open_transaction")});
  }
  SECTION("a topic reload restarts the timer") {
    ++bench.seen.topic.epoch;
    CHECK(later().state == State::kOk);
  }
  SECTION("the finding is retained on stale data and cleared when the backlog is empty") {
    REQUIRE(later().state == State::kStalled);
    cursor.consumers_at_ms = cursor.backlog_at_ms = kStart + 50 * kMinute;
    const auto kept = bench.poll(kStart + 50 * kMinute, {101, 19}, 1, false).cursors.at(0);
    CHECK(kept.state == State::kUnknown);
    CHECK(kept.last_state == State::kStalled);
    CHECK(kept.age_low_ms == 50 * kMinute);  // the age is the time since the position last moved
    cursor.consumers_at_ms = cursor.backlog_at_ms = kStart + 51 * kMinute;
    cursor.backlog_entries = 0;
    CHECK(bench.poll(kStart + 51 * kMinute, {101, 19}, 1, false).cursors.at(0).state == State::kOk);
  }
}

TEST_CASE("consumer details stay valid until their refresh is overdue") {
  auto bench = unsent();
  auto& cursor = bench.seen.cursor;
  bench.seen.topic.refresh_interval = Duration{10 * kMinute};
  bench.state(kStart, {101, 19}, 1);
  bench.seen.topic.messages_in = 1'000'000;
  const auto read = kStart + 30 * kMinute;
  const auto holds = [&](State state, bool positions) {
    for (auto now = read + kMinute; now <= read + 13 * kMinute; now += kMinute) {
      INFO((now - read) / kMinute);
      cursor.consumers_at_ms = cursor.backlog_at_ms = now;
      if (positions) cursor.position_at_ms = now;
      const auto verdict = bench.poll(now, {101, 19}, 1, false).cursors.at(0);
      const bool stale = now > read + 12 * kMinute;  // the refresh interval plus two polls
      CHECK(verdict.state == (stale ? State::kUnknown : state));
      CHECK(verdict.last_state == (stale ? std::optional(state) : std::nullopt));
    }
  };
  SECTION("stalled subscription") {
    REQUIRE(bench.state(read, {101, 19}, 1) == State::kStalled);
    holds(State::kStalled, GENERATE(true, false));
  }
  SECTION("blocked consumers") {
    cursor.type = "Shared";
    cursor.consumer_list = {{"a", 0, 25, false}};
    cursor.messages_out = 21;
    REQUIRE(bench.state(read, {101, 19}, 1) == State::kUnackedBlocked);
    holds(State::kUnackedBlocked, GENERATE(true, false));
  }
}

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
      detect::observe_disks(snapshot, bench.thresholds, bench.history.series());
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

TEST_CASE("evaluating the same response twice does not complete the lag window") {
  TopicBench bench;
  bench.snapshot.interval = Duration{kHour};
  auto& cursor = bench.add("sub", {101, 9});
  cursor.consumers = 1;
  cursor.backlog_entries = 40;
  CHECK(bench.poll(kStart).cursors.at(0).state == State::kOk);
  CHECK(bench.poll_without_data(kStart + kHour).cursors.at(0).state == State::kOk);
  CHECK(bench.poll(kStart + 2 * kHour).cursors.at(0).state == State::kLagging);
}

TEST_CASE("lag detection requires a current delayed count") {
  TopicBench bench;
  bench.snapshot.interval = Duration{kHour};
  auto& cursor = bench.add("sub", {101, 9});
  cursor.consumers = 1;
  cursor.backlog_entries = cursor.delayed_entries = 40;
  bench.poll(kStart);
  bench.broker_stats_only = true;
  cursor.backlog_entries = 90;
  CHECK(bench.poll(kStart + kHour).cursors.at(0).state != State::kLagging);
  cursor.backlog_entries = 200;  // exceeds the backlog at the start of the window
  CHECK(bench.poll(kStart + 2 * kHour).cursors.at(0).state != State::kLagging);
  bench.broker_stats_only = false;
  CHECK(bench.poll(kStart + 3 * kHour).cursors.at(0).state != State::kLagging);  // the lag window starts here
  CHECK(bench.poll(kStart + 4 * kHour).cursors.at(0).state == State::kLagging);
}

TEST_CASE("consumers that do not keep up are reported as lagging") {
  auto bench = long_topic();
  auto& cursor = bench.seen.cursor;
  bench.seen.topic.messages_in = 1000;
  cursor.backlog_entries = 600;
  CHECK(bench.state(kStart, {101, 19}, 1) == State::kOk);
  bench.seen.topic.messages_in = 2800;  // 60 messages per minute
  const auto state = [&](std::int64_t backlog) {
    cursor.backlog_entries = backlog;
    return bench.state(kStart + 30 * kMinute, {101, 20}, 1);
  };
  SECTION("a backlog equal to lag_floor is healthy") { CHECK(state(600) == State::kOk); }
  SECTION("a backlog above lag_floor that is not shrinking is lagging") { CHECK(state(601) == State::kLagging); }
  SECTION("a shrinking backlog is healthy") { CHECK(state(599) == State::kOk); }
  SECTION("batching is taken into account") {
    bench.seen.topic.entries_per_message = 0.1;
    CHECK(state(600) == State::kLagging);
  }
  SECTION("without publishing any persistent backlog is lagging") {
    bench.seen.topic.messages_in = 1000;
    CHECK(state(600) == State::kLagging);
  }
  SECTION("the summary describes the cause of the lag") {
    const auto line = [&](std::int64_t messages_in, std::int64_t permits) {
      bench.seen.topic.messages_in = messages_in;
      cursor.type = "Shared";
      cursor.consumer_list = {{"c-1", permits, 0, false}};
      cursor.backlog_entries = 6000;
      const auto evaluation = bench.poll(kStart + 30 * kMinute, {101, 20}, 1);
      REQUIRE(evaluation.findings.size() == 1);
      return evaluation.findings[0].summary;
    };
    const std::string rest = ". The backlog of 6000 entries is not shrinking.";
    CHECK(line(2800, 10) == "Consumption is not keeping up with publishing" + rest);
    CHECK(line(2800, 0) == "Consumption is not keeping up with publishing" + rest);
    CHECK(line(1000, 10) == "Backlog is not being consumed although publishing has stopped" + rest);
    CHECK(line(1000, 0) == "Consumers have no available permits and publishing has stopped" + rest);
  }
  SECTION("an empty backlog is healthy") {
    cursor.delayed_entries = 1;
    CHECK(state(0) == State::kOk);
  }
  SECTION("lagging ends only when the backlog is clearly smaller") {
    REQUIRE(state(620) == State::kLagging);
    const auto next = [&](int minute, std::int64_t backlog) {
      bench.seen.topic.messages_in = 2800 + 60 * (minute - 30);
      cursor.backlog_entries = backlog;
      return bench.state(kStart + minute * kMinute, {101, 20}, 1);
    };
    CHECK(next(31, 590) == State::kLagging);
    CHECK(next(32, 630) == State::kLagging);
    CHECK(next(33, 585) == State::kLagging);
    CHECK(next(34, 470) == State::kOk);
    CHECK(next(35, 590) == State::kOk);
  }
  SECTION("lag is not reported before a full window has passed") {
    cursor.backlog_entries = 900;
    CHECK(bench.state(kStart + 29 * kMinute, {101, 20}, 1) == State::kOk);
  }
  SECTION("a reconnecting consumer starts a new window") {
    cursor.backlog_entries = 900;
    bench.state(kStart + 20 * kMinute, {101, 20}, 0);
    CHECK(bench.state(kStart + 30 * kMinute, {101, 20}, 1) == State::kOk);
    cursor.backlog_entries = 9000;
    CHECK(bench.state(kStart + 60 * kMinute, {101, 20}, 1) == State::kLagging);
  }
}

// Broker stats report the backlog every minute, but the delayed count is fetched less often.
TEST_CASE("delayed messages published since the last topic stats do not count as lag") {
  auto bench = long_topic();
  auto& cursor = bench.seen.cursor;
  const auto broker_stats = [&](int minute, std::int64_t backlog) {
    cursor.backlog_entries = backlog;
    cursor.backlog_at_ms = cursor.consumers_at_ms = cursor.position_at_ms = kStart + minute * kMinute;
    bench.seen.topic.messages_in = 1000 + 60 * minute;
    return bench.poll(cursor.backlog_at_ms, {101, 19}, 1, false).cursors.at(0).state;
  };
  const auto statistics = [&](int minute, std::int64_t backlog, std::int64_t delayed) {
    cursor.backlog_entries = backlog;
    cursor.delayed_entries = delayed;
    bench.seen.topic.messages_in = 1000 + 60 * minute;
    return bench.state(kStart + minute * kMinute, {101, 19}, 1);
  };
  // Only five messages are due.
  CHECK(statistics(0, 600, 595) == State::kOk);
  for (int minute = 1; minute < 120; ++minute) CHECK(broker_stats(minute, 600 + 10 * minute) == State::kOk);
  CHECK(statistics(120, 1800, 1795) == State::kOk);

  // Topic stats show a due backlog. The state stays `lagging` until newer topic stats contradict it.
  CHECK(statistics(160, 1900, 600) == State::kLagging);
  CHECK(broker_stats(161, 1910) == State::kLagging);
  CHECK(broker_stats(170, 1800) == State::kLagging);
  // A backlog below an outdated delayed count must not switch the state to `delayed`.
  CHECK(broker_stats(170, 590) == State::kLagging);
  CHECK(statistics(171, 600, 600) == State::kDelayed);
  CHECK(broker_stats(172, 610) == State::kDelayed);
  CHECK(broker_stats(173, 590) == State::kDelayed);
  CHECK(statistics(180, 610, 600) == State::kOk);
  CHECK(broker_stats(181, 590) == State::kOk);
}

}  // namespace stuck_test
