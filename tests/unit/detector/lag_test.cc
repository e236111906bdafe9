#include "support/catch.h"
#include "unit/builders/cluster_builder.h"
#include "unit/builders/subscription_builder.h"

namespace lag_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// A topic with enough entries for any backlog that the lag tests report.
SubscriptionBuilder subscription_on_large_topic() {
  SubscriptionBuilder sub;
  sub.topic.ledgers = model::Ledgers{{{.id = 101, .entries = 100000, .bytes = 1000000}}};
  return sub;
}

}  // namespace

TEST_CASE("a subscription becomes lagging only after a new response, not because time has passed") {
  ClusterBuilder cluster;
  cluster.snapshot.interval = Duration{kHour};
  auto& cursor = cluster.add_cursor({.name = "sub", .mark_delete = {101, 9}});
  cursor.consumers = 1;
  cursor.backlog_entries = 40;
  CHECK(cluster.poll(kStart).cursors.at(0).state == State::kOk);
  CHECK(cluster.poll_without_data(kStart + kHour).cursors.at(0).state == State::kOk);
  CHECK(cluster.poll(kStart + 2 * kHour).cursors.at(0).state == State::kLagging);
}

TEST_CASE("a subscription does not become lagging while its count of delayed messages is outdated") {
  ClusterBuilder cluster;
  cluster.snapshot.interval = Duration{kHour};
  auto& cursor = cluster.add_cursor({.name = "sub", .mark_delete = {101, 9}});
  cursor.consumers = 1;
  cursor.backlog_entries = cursor.delayed_entries = 40;
  cluster.poll(kStart);
  cluster.broker_stats_only = true;
  cursor.backlog_entries = 90;
  CHECK(cluster.poll(kStart + kHour).cursors.at(0).state != State::kLagging);
  cursor.backlog_entries = 200;  // exceeds the backlog at the start of the window
  CHECK(cluster.poll(kStart + 2 * kHour).cursors.at(0).state != State::kLagging);
  cluster.broker_stats_only = false;
  CHECK(cluster.poll(kStart + 3 * kHour).cursors.at(0).state != State::kLagging);  // the lag window starts here
  CHECK(cluster.poll(kStart + 4 * kHour).cursors.at(0).state == State::kLagging);
}

TEST_CASE("the lag window starts when the backlog exceeds the messages in flight") {
  SubscriptionBuilder sub = subscription_on_large_topic();
  sub.topic.rate_in = 1;
  const auto state_at = [&](int minute, std::int64_t backlog) {
    sub.topic.messages_in = 1000 + 60 * minute;
    sub.topic.bytes_in = 10 * *sub.topic.messages_in;
    sub.topic.backlog_bytes = 10 * backlog;
    sub.cursor.backlog_entries = backlog;
    return sub.state_at(kStart + minute * kMinute, {.mark_delete = {101, 19 + minute}, .consumers = 1});
  };
  for (int minute = 0; minute < 40; ++minute) CHECK(state_at(minute, /*backlog=*/30) == State::kOk);
  for (int minute = 40; minute < 70; ++minute) CHECK(state_at(minute, /*backlog=*/5000) == State::kOk);
  CHECK(state_at(70, /*backlog=*/5000) == State::kLagging);
}

// By default, lag is measured over 30 minutes. lag_floor is ten minutes of traffic, which is 600 entries here.
TEST_CASE("consumers that do not keep up are reported as lagging") {
  auto sub = subscription_on_large_topic();
  auto& cursor = sub.cursor;
  sub.topic.messages_in = 1000;
  cursor.backlog_entries = 600;
  CHECK(sub.state_at(kStart, {.mark_delete = {101, 19}, .consumers = 1}) == State::kOk);
  sub.topic.messages_in = 2800;  // 60 messages per minute
  const auto state_with_backlog = [&](std::int64_t backlog) {
    cursor.backlog_entries = backlog;
    return sub.state_at(kStart + 30 * kMinute, {.mark_delete = {101, 20}, .consumers = 1});
  };
  SECTION("a backlog equal to lag_floor is healthy") { CHECK(state_with_backlog(600) == State::kOk); }
  SECTION("a backlog above lag_floor that is not shrinking is lagging") {
    CHECK(state_with_backlog(601) == State::kLagging);
  }
  SECTION("a shrinking backlog is healthy") { CHECK(state_with_backlog(599) == State::kOk); }
  SECTION("batching is taken into account") {
    sub.topic.entries_per_message = 0.1;
    CHECK(state_with_backlog(600) == State::kLagging);
  }
  SECTION("without publishing any persistent backlog is lagging") {
    sub.topic.messages_in = 1000;
    CHECK(state_with_backlog(600) == State::kLagging);
  }
  SECTION("the summary describes the cause of the lag") {
    const auto line = [&](std::int64_t messages_in, std::int64_t permits) {
      sub.topic.messages_in = messages_in;
      cursor.type = "Shared";
      cursor.consumer_list = {{.name = "c-1", .available_permits = permits, .unacked_messages = 0}};
      cursor.backlog_entries = 6000;
      const auto evaluation = sub.poll(kStart + 30 * kMinute, {.mark_delete = {101, 20}, .consumers = 1});
      REQUIRE(evaluation.findings.size() == 1);
      return evaluation.findings[0].summary;
    };
    const std::string rest = ". The backlog of 6000 entries is not shrinking.";
    CHECK(line(/*messages_in=*/2800, /*permits=*/10) == "Consumption is not keeping up with publishing" + rest);
    CHECK(line(/*messages_in=*/2800, /*permits=*/0) == "Consumption is not keeping up with publishing" + rest);
    CHECK(line(/*messages_in=*/1000, /*permits=*/10) ==
          "Backlog is not being consumed although publishing has stopped" + rest);
    CHECK(line(/*messages_in=*/1000, /*permits=*/0) ==
          "Consumers have no available permits and publishing has stopped" + rest);
  }
  SECTION("an empty backlog is healthy") {
    cursor.delayed_entries = 1;
    CHECK(state_with_backlog(0) == State::kOk);
  }
  SECTION("lagging ends only when the backlog is clearly smaller") {
    REQUIRE(state_with_backlog(620) == State::kLagging);
    const auto next = [&](int minute, std::int64_t backlog) {
      sub.topic.messages_in = 2800 + 60 * (minute - 30);
      cursor.backlog_entries = backlog;
      return sub.state_at(kStart + minute * kMinute, {.mark_delete = {101, 20}, .consumers = 1});
    };
    CHECK(next(/*minute=*/31, /*backlog=*/590) == State::kLagging);
    CHECK(next(/*minute=*/32, /*backlog=*/630) == State::kLagging);
    CHECK(next(/*minute=*/33, /*backlog=*/585) == State::kLagging);
    CHECK(next(/*minute=*/34, /*backlog=*/470) == State::kOk);
    CHECK(next(/*minute=*/35, /*backlog=*/590) == State::kOk);
  }
  SECTION("lag is not reported before a full window has passed") {
    cursor.backlog_entries = 900;
    CHECK(sub.state_at(kStart + 29 * kMinute, {.mark_delete = {101, 20}, .consumers = 1}) == State::kOk);
  }
  SECTION("a reconnecting consumer starts a new window") {
    cursor.backlog_entries = 900;
    sub.poll(kStart + 20 * kMinute, {.mark_delete = {101, 20}, .consumers = 0});
    CHECK(sub.state_at(kStart + 30 * kMinute, {.mark_delete = {101, 20}, .consumers = 1}) == State::kOk);
    cursor.backlog_entries = 9000;
    CHECK(sub.state_at(kStart + 60 * kMinute, {.mark_delete = {101, 20}, .consumers = 1}) == State::kLagging);
  }
}

// Broker stats report the backlog every minute, but the delayed count is fetched less often.
TEST_CASE("delayed messages published since the last topic stats do not count as lag") {
  auto sub = subscription_on_large_topic();
  auto& cursor = sub.cursor;
  const auto broker_stats = [&](int minute, std::int64_t backlog) {
    cursor.backlog_entries = backlog;
    cursor.backlog_at_ms = cursor.consumers_at_ms = cursor.position_at_ms = kStart + minute * kMinute;
    sub.topic.messages_in = 1000 + 60 * minute;
    return sub.poll_without_reading(*cursor.backlog_at_ms).cursors.at(0).state;
  };
  const auto topic_stats = [&](int minute, std::int64_t backlog, std::int64_t delayed) {
    cursor.backlog_entries = backlog;
    cursor.delayed_entries = delayed;
    sub.topic.messages_in = 1000 + 60 * minute;
    return sub.state_at(kStart + minute * kMinute, {.consumers = 1});
  };
  // Only five messages are due.
  CHECK(topic_stats(/*minute=*/0, /*backlog=*/600, /*delayed=*/595) == State::kOk);
  for (int minute = 1; minute < 120; ++minute) CHECK(broker_stats(minute, 600 + 10 * minute) == State::kOk);
  CHECK(topic_stats(/*minute=*/120, /*backlog=*/1800, /*delayed=*/1795) == State::kOk);

  // Topic stats show a due backlog. The state stays `lagging` until newer topic stats contradict it.
  CHECK(topic_stats(/*minute=*/160, /*backlog=*/1900, /*delayed=*/600) == State::kLagging);
  CHECK(broker_stats(/*minute=*/161, /*backlog=*/1910) == State::kLagging);
  CHECK(broker_stats(/*minute=*/170, /*backlog=*/1800) == State::kLagging);
  // A backlog below an outdated delayed count must not switch the state to `delayed`.
  CHECK(broker_stats(/*minute=*/170, /*backlog=*/590) == State::kLagging);
  CHECK(topic_stats(/*minute=*/171, /*backlog=*/600, /*delayed=*/600) == State::kDelayed);
  CHECK(broker_stats(/*minute=*/172, /*backlog=*/610) == State::kDelayed);
  CHECK(broker_stats(/*minute=*/173, /*backlog=*/590) == State::kDelayed);
  CHECK(topic_stats(/*minute=*/180, /*backlog=*/610, /*delayed=*/600) == State::kOk);
  CHECK(broker_stats(/*minute=*/181, /*backlog=*/590) == State::kOk);
}

}  // namespace lag_test
