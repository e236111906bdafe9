#include "support/catch.h"
#include "unit/detect/bench.h"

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

}  // namespace

TEST_CASE("the number of unacknowledged messages does not single out one of two working consumers") {
  Bench bench;
  bench.seen.cursor.acked = {{{101, 29}, {101, 99}}};
  auto& consumers = bench.seen.cursor.consumer_list = {{"c-1", 100, 1, false}, {"c-2", 100, 6, false}};
  bench.poll(kStart, {101, 19}, 2);
  consumers[0].acked_ms = consumers[1].acked_ms = kStart + 28 * kMinute;
  CHECK(bench.poll(kStart + 30 * kMinute, {101, 19}, 2).cursors.at(0).holder == nullptr);
  consumers[1].acked_ms = kStart + 58 * kMinute;
  CHECK(name_of(bench.poll(kStart + 60 * kMinute, {101, 19}, 2).cursors.at(0).holder) == "c-1");
}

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
  CHECK(name_of(cursor.holder) == "c-2");
  CHECK(cursor.age.low_ms == 30 * kMinute);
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
    CHECK(verdict.age.low_ms == 30 * kMinute);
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
  SECTION("the read position advanced, but nothing is acknowledged") {
    cursor.read_position = model::Position{101, 21};
    CHECK(later().state == State::kUnackedBlocked);
  }
  SECTION("everything is sent, but nothing is acknowledged") {
    cursor.read_position = model::Position{103, 50};
    CHECK(later().state == State::kUnackedBlocked);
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
    CHECK(kept.age.low_ms == 50 * kMinute);  // the age is the time since the position last moved
    cursor.consumers_at_ms = cursor.backlog_at_ms = kStart + 51 * kMinute;
    cursor.backlog_entries = 0;
    CHECK(bench.poll(kStart + 51 * kMinute, {101, 19}, 1, false).cursors.at(0).state == State::kOk);
  }
}

TEST_CASE("consumers get time to acknowledge the first messages after a stall") {
  auto bench = unsent();
  auto& cursor = bench.seen.cursor;
  cursor.type = "Shared";
  bench.poll(kStart, {101, 19}, 1);
  REQUIRE(bench.state(kStart + 30 * kMinute, {101, 19}, 1) == State::kStalled);
  cursor.read_position = model::Position{103, 50};
  cursor.messages_out = 250;
  cursor.unacked_messages = 230;
  cursor.consumer_list = {{"c-1", 0, 230, false}};
  CHECK(bench.state(kStart + 31 * kMinute, {101, 19}, 1) != State::kUnackedBlocked);
  CHECK(bench.state(kStart + 41 * kMinute, {101, 19}, 1) == State::kUnackedBlocked);
}

TEST_CASE("a consumer that keeps receiving without acknowledging is not reported as lagging") {
  auto bench = unsent();
  auto& cursor = bench.seen.cursor;
  const auto state_at = [&](int minute, model::Position position) {
    const auto now = kStart + minute * kMinute;
    cursor.connected_since_ms = now;  // the job restarts all the time
    cursor.read_position = model::Position{103, minute % 50};
    cursor.messages_out = cursor.backlog_entries = 230 + minute;
    return bench.state(now, position, 1);
  };
  for (int minute = 0; minute < 30; ++minute) CHECK(state_at(minute, {101, 19}) == State::kOk);
  for (int minute = 30; minute < 90; ++minute) CHECK(state_at(minute, {101, 19}) == State::kUnackedBlocked);
  CHECK(state_at(90, {101, 20}) == State::kLagging);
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

}  // namespace stuck_test
