#include "support/catch.h"
#include "unit/detect/bench.h"
#include "unit/detect/rules/topic_bench.h"

namespace lag_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// A topic with enough entries for any backlog that the lag tests report.
Bench long_topic() {
  Bench bench;
  bench.seen.topic.ledgers = model::Ledgers{{{101, 100000, 1000000, {}, false}}};
  return bench;
}

}  // namespace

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

}  // namespace lag_test
