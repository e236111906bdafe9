#include "poller/inventory/schedule/schedule.h"

#include <functional>
#include <vector>

#include "support/catch.h"
#include "unit/poller/inventory/responses.h"

namespace schedule_test {

using namespace tidemark;
using namespace tidemark::testing;
using topics::InspectionReason;

namespace {

const inventory::RefreshIntervals kIntervals(/*abandoned_after=*/std::chrono::hours{8 * 24},
                                             /*stuck_after=*/std::chrono::minutes{30});

// Returns the broker stats of a topic whose entries have 10 bytes. Each consumer receives one entry per second.
pulsar::BrokerStatsTopic topic_with(const SubscriptionSpec& sub) {
  pulsar::BrokerStatsTopic topic;
  topic.name = kOrders;
  pulsar::BrokerStatsSubscription subscription;
  subscription.name = sub.name;
  subscription.backlog_entries = sub.backlog;
  subscription.consumers = sub.consumers;
  subscription.load.rate_out = sub.consumers;
  topic.subscriptions = {subscription};
  topic.backlog_bytes = sub.backlog * 10;
  return topic;
}

// Returns a topic whose consumer keeps up with six messages per second. Its messages have 10 bytes.
pulsar::BrokerStatsTopic busy_topic() {
  pulsar::BrokerStatsTopic topic = topic_with({.backlog = 0, .consumers = 1});
  topic.messages_in = 100'000;
  topic.bytes_in = 1'000'000;
  topic.rate_in = topic.subscriptions[0].load.rate_out = 6;
  return topic;
}

// Leaves one entry of the first subscription unacknowledged, at the start of the last `entries`.
void add_hole(pulsar::BrokerStatsTopic& topic, std::int64_t entries) {
  topic.subscriptions[0].backlog_entries = 1;
  topic.subscriptions[0].acked_ranges = 1;
  topic.subscriptions[0].read_ahead = entries;
  topic.backlog_bytes = entries * 10;
}

// Polls once a minute for an hour, and returns the minutes in which the topic is inspected. `edit` changes busy_topic()
// for each minute.
std::vector<int> inspected_minutes(const std::function<void(int, pulsar::BrokerStatsTopic&)>& edit,
                                   const inventory::Options& options = {}) {
  const inventory::IntervalsByTopic intervals(options);
  topics::TopicRecord entry;
  std::vector<int> minutes;
  for (int minute = 0; minute < 60; ++minute) {
    const TimeMs now = kStart + minute * kMinute;
    pulsar::BrokerStatsTopic topic = busy_topic();
    edit(minute, topic);
    entry.ingest_broker_stats(topic, "broker-0:8080", now);
    inventory::schedule_after_broker_stats(entry, /*force=*/false, now, intervals.for_topic(entry));
    if (!entry.schedule.due_ms) continue;
    minutes.push_back(minute);
    inventory::schedule_after_inspection(entry, now, intervals.for_topic(entry));
  }
  return minutes;
}

const std::vector<int> kEveryTenMinutes{0, 10, 20, 30, 40, 50};

}  // namespace

TEST_CASE("messages in flight on a busy topic cause an inspection in a scan, but not in the daemon") {
  const bool has_hole = GENERATE(true, false);
  const auto in_flight = [&](int minute, pulsar::BrokerStatsTopic& topic) {
    if (minute % 3 == 2) return;
    topic.backlog_bytes = 30;
    if (has_hole) add_hole(topic, /*entries=*/3);
  };
  CHECK(inspected_minutes(in_flight).empty());
  inventory::Options scan;
  scan.single_scan = true;
  CHECK(inspected_minutes(in_flight, scan).at(0) == 0);
}

TEST_CASE("an unsent backlog is inspected once it is older than the previous poll") {
  const bool is_batched = GENERATE(false, true);
  const auto stalls_at_minute_20 = [&](int minute, pulsar::BrokerStatsTopic& topic) {
    const std::int64_t polls_behind = std::clamp(minute, 0, 1) + std::max(0, minute - 20);
    topic.publishers = 1;
    topic.messages_in += 100 * minute;
    topic.bytes_in += 1'000'000 * minute;
    topic.backlog_bytes = 1'000'000 * polls_behind;
    topic.subscriptions[0].backlog_entries = (is_batched ? 1 : 100) * polls_behind;
    topic.rate_in = topic.subscriptions[0].load.rate_out = 0;
  };
  CHECK(inspected_minutes(stalls_at_minute_20).at(0) == 21);
}

TEST_CASE("a new acknowledgment hole is inspected in the poll in which it reaches detect.stuck_after") {
  const auto growing_hole = [](int minute, pulsar::BrokerStatsTopic& topic) { add_hole(topic, 3 + 360 * minute); };
  CHECK(inspected_minutes(growing_hole) == std::vector<int>{10, 20, 30, 40, 50});
}

TEST_CASE("an old acknowledgment hole or unexplained backlog is inspected from the daemon's first poll") {
  constexpr std::int64_t kMessagesInElevenMinutes = 11 * 360;
  std::function<void(int, pulsar::BrokerStatsTopic&)> edit;
  SECTION("a hole in single messages, beside a larger backlog without a consumer") {
    edit = [](int, pulsar::BrokerStatsTopic& topic) {
      add_hole(topic, kMessagesInElevenMinutes);
      topic.subscriptions.push_back({.name = "unused", .consumers = 0, .backlog_entries = 90'000});
    };
  }
  SECTION("a hole in batches, beside more messages in flight") {
    edit = [](int, pulsar::BrokerStatsTopic& topic) {
      add_hole(topic, /*entries=*/40);
      topic.backlog_bytes = kMessagesInElevenMinutes * 10;
      topic.subscriptions.push_back({.name = "world", .consumers = 1, .backlog_entries = 2, .load = {.rate_out = 600}});
    };
  }
  SECTION("bytes that no subscription counts") {
    edit = [](int, pulsar::BrokerStatsTopic& topic) { topic.backlog_bytes = kMessagesInElevenMinutes * 10; };
  }
  SECTION("a few such bytes on a topic without traffic") {
    edit = [](int, pulsar::BrokerStatsTopic& topic) {
      topic.backlog_bytes = 10;
      topic.rate_in = 0;
    };
  }
  CHECK(inspected_minutes(edit) == kEveryTenMinutes);
}

TEST_CASE("a replicator whose backlog comes and goes is inspected once in ten minutes") {
  const auto busy_replicator = [](int minute, pulsar::BrokerStatsTopic& topic) {
    topic.replicators.push_back({.cluster = "far", .connected = true, .backlog_entries = minute % 2 == 0 ? 3 : 0});
  };
  CHECK(inspected_minutes(busy_replicator) == kEveryTenMinutes);
}

TEST_CASE("broker stats determine the inspection reason") {
  CHECK(topics::inspection_reason(topic_with({.backlog = 0, .consumers = 1})) == InspectionReason::kNone);
  CHECK(topics::inspection_reason(topic_with({.backlog = 50, .consumers = 1})) == InspectionReason::kNone);
  CHECK(topics::inspection_reason(topic_with({.backlog = 0, .consumers = 0})) == InspectionReason::kNoConsumer);
  CHECK(topics::inspection_reason(topic_with({.backlog = 5, .consumers = 0})) == InspectionReason::kUnconsumedBacklog);
  auto odd = topic_with({.backlog = -1, .consumers = 1});
  CHECK(topics::inspection_reason(odd) == InspectionReason::kAnomaly);
  odd = topic_with({.backlog = 0, .consumers = 0});
  odd.subscriptions[0].acked_ranges = 3;
  CHECK(topics::inspection_reason(odd) == InspectionReason::kAnomaly);
  odd = topic_with({.backlog = 0, .consumers = 1});
  odd.replicators.push_back({.cluster = "far", .connected = true, .backlog_entries = 7});
  CHECK(topics::inspection_reason(odd) == InspectionReason::kAnomaly);
}

TEST_CASE("a topic with both a possibly stuck cursor and an unconsumed backlog is inspected as an anomaly") {
  auto topic = topic_with({.backlog = 5, .consumers = 1});
  topic.subscriptions.push_back(
      {.name = "left", .type = pulsar::SubscriptionType::kNone, .consumers = 0, .backlog_entries = 5});
  CHECK(topics::inspection_reason(topic) == InspectionReason::kUnconsumedBacklog);
  SECTION("no messages are dispatched") { topic.subscriptions[0].load.rate_out = 0; }
  SECTION("the subscription is blocked on unacknowledged messages") {
    topic.subscriptions[0].load.blocked_on_unacked = true;
  }
  SECTION("a replicator has a backlog") {
    topic.replicators.push_back({.cluster = "far", .connected = true, .backlog_entries = 7});
  }
  CHECK(topics::inspection_reason(topic) == InspectionReason::kAnomaly);
}

TEST_CASE("a topic whose dispatch stops every other minute is inspected at most once in ten minutes") {
  topics::TopicRecord entry;
  auto topic = topic_with({.backlog = 5, .consumers = 1});
  topic.subscriptions.push_back(
      {.name = "left", .type = pulsar::SubscriptionType::kNone, .consumers = 0, .backlog_entries = 5});
  int requested = 0;
  for (int minute = 0; minute < 60; ++minute) {
    const auto now = kStart + minute * kMinute;
    topic.subscriptions[0].load.rate_out = minute % 2;
    topic.subscriptions[0].backlog_entries = 5 - minute % 2;
    entry.ingest_broker_stats(topic, "broker-0:8080", now);
    inventory::schedule_after_broker_stats(entry, /*force=*/false, now, kIntervals);
    if (!entry.schedule.due_ms) continue;
    ++requested;
    inventory::schedule_after_inspection(entry, now, kIntervals);
  }
  CHECK(requested >= 3);
  CHECK(requested <= 6);
}

TEST_CASE("acknowledgement holes in an unconsumed backlog are not an anomaly") {
  auto topic = topic_with({.backlog = 5, .consumers = 1});
  topic.subscriptions.push_back({.name = "left",
                                 .type = pulsar::SubscriptionType::kNone,
                                 .consumers = 0,
                                 .backlog_entries = 5,
                                 .acked_ranges = 3});
  CHECK(topics::inspection_reason(topic) == InspectionReason::kUnconsumedBacklog);
}

// ingest_broker_stats() returns true if the topic needs an immediate inspection.
TEST_CASE("shrinking storage triggers inspections for a day after a cleanup") {
  topics::TopicRecord entry;
  entry.ingest_internal_stats({}, kStart);
  auto topic = topic_with({.backlog = 0, .consumers = 1});
  topic.subscriptions.push_back(
      {.name = "gone", .type = pulsar::SubscriptionType::kNone, .consumers = 0, .backlog_entries = 5});
  topic.subscriptions.push_back({.name = "reader", .type = pulsar::SubscriptionType::kExclusive, .consumers = 1});
  topic.storage_bytes = 1000;
  const auto broker_stats = [&](TimeMs at) { return entry.ingest_broker_stats(topic, "broker-0:8080", at); };
  broker_stats(kStart);
  SECTION("a subscription without consumers was deleted") {
    topic.subscriptions.erase(topic.subscriptions.begin() + 1);
    CHECK(broker_stats(kStart + kMinute));
    CHECK_FALSE(broker_stats(kStart + 2 * kMinute));
    topic.storage_bytes = 400;
    CHECK(broker_stats(kStart + 3 * kMinute));
    CHECK_FALSE(broker_stats(kStart + 4 * kMinute));
    broker_stats(kStart + 48 * kHour);
    topic.storage_bytes = 100;
    CHECK_FALSE(broker_stats(kStart + 48 * kHour + kMinute));
  }
  SECTION("a reader disconnected") {
    topic.subscriptions.pop_back();
    broker_stats(kStart + kMinute);
    topic.storage_bytes = 400;
    CHECK_FALSE(broker_stats(kStart + 2 * kMinute));
  }
}

TEST_CASE("a forced inspection stays due even if the topic then looks healthy") {
  topics::TopicRecord entry;
  entry.ingest_broker_stats(topic_with({.backlog = 0, .consumers = 1}), "broker", kStart);
  inventory::schedule_after_broker_stats(entry, /*force=*/true, kStart, kIntervals);
  CHECK(entry.schedule.due_ms == kStart);
  inventory::schedule_after_broker_stats(entry, /*force=*/false, kStart + kMinute, kIntervals);
  CHECK(entry.schedule.due_ms == kStart);
  inventory::schedule_after_inspection(entry, kStart + 2 * kMinute, kIntervals);
  CHECK_FALSE(entry.schedule.due_ms);
  inventory::schedule_after_broker_stats(entry, /*force=*/false, kStart + 3 * kMinute, kIntervals);
  CHECK_FALSE(entry.schedule.due_ms);
}

// Deleting a subscription loads the topic, so a load can be the only sign of a cleanup.
TEST_CASE("a previously unloaded topic is inspected when it loads and while its storage shrinks") {
  topics::TopicRecord entry;
  entry.ingest_info({}, kStart);
  pulsar::BrokerStatsTopic topic;
  topic.storage_bytes = 1000;
  CHECK(entry.ingest_broker_stats(topic, "broker-0:8080", kStart + kMinute));
  entry.ingest_internal_stats({}, kStart + kMinute);
  CHECK_FALSE(entry.ingest_broker_stats(topic, "broker-0:8080", kStart + 2 * kMinute));
  topic.storage_bytes = 0;
  CHECK(entry.ingest_broker_stats(topic, "broker-0:8080", kStart + 3 * kMinute));
}

TEST_CASE("the age of a backlog is reused until its cursor moves") {
  topics::TopicRecord entry;
  const auto inspect = [&](int minute, std::int64_t entry_id, OptionalTime published_ms) {
    pulsar::InternalStats internal;
    internal.cursors.emplace_back().name = "sub";
    internal.cursors[0].mark_delete = model::Position{7, entry_id};
    entry.ingest_internal_stats(internal, kStart + minute * kMinute);
    pulsar::TopicStats stats;
    stats.subscriptions.emplace_back().name = "sub";
    stats.subscriptions[0].backlog_entries = 5;
    stats.subscriptions[0].earliest_publish_ms = published_ms;
    entry.ingest_stats(stats, kStart + minute * kMinute);
    return entry.stats.response.unpack().subscriptions.at(0).earliest_publish_ms;
  };
  const OptionalTime published_ms = kStart - kMinute;
  CHECK(inspect(0, /*entry_id=*/3, published_ms) == published_ms);
  CHECK(inspect(1, /*entry_id=*/3, {}) == published_ms);
  CHECK_FALSE(inspect(2, /*entry_id=*/4, {}));
  CHECK_FALSE(inspect(3, /*entry_id=*/3, {}));
}

TEST_CASE("the metadata is read once more after a cursor was opened") {
  topics::TopicRecord entry;
  pulsar::InternalInfo info;
  info.cursors.emplace_back().name = "sub";
  const auto wants_info_after_poll = [&](int seconds, TimeMs opened_ms) {
    const TimeMs now = kStart + seconds * 1000;
    entry.ingest_info(info, now);
    inventory::schedule_after_info(entry, now, kIntervals);
    pulsar::InternalStats internal;
    internal.cursors.emplace_back().name = "sub";
    internal.cursors[0].ledger_switched_ms = opened_ms;
    entry.ingest_internal_stats(internal, now);
    pulsar::TopicStats stats;
    stats.subscriptions.emplace_back().name = "sub";
    entry.ingest_stats(stats, now);
    entry.schedule_info_for_new_subscriptions(Duration{0});
    return entry.rare().info_schedule.forced;
  };
  CHECK(wants_info_after_poll(0, kStart));
  CHECK_FALSE(wants_info_after_poll(15, kStart));
  CHECK(wants_info_after_poll(30, kStart + 29'000));
  CHECK_FALSE(wants_info_after_poll(45, kStart + 29'000));
}

TEST_CASE("a backlog that does not shrink despite consumers triggers an inspection") {
  topics::TopicRecord entry;
  const auto poll = [&](std::int64_t backlog, TimeMs now) {
    entry.ingest_broker_stats(topic_with({.backlog = backlog, .consumers = 1}), "broker-0:8080", now);
    inventory::schedule_after_broker_stats(entry, /*force=*/false, now, kIntervals);
    return entry.schedule.due_ms == now;
  };
  CHECK_FALSE(poll(/*backlog=*/50, kStart));
  CHECK_FALSE(poll(/*backlog=*/60, kStart + 9 * kMinute));
  SECTION("the backlog has not shrunk for ten minutes") { CHECK(poll(/*backlog=*/50, kStart + 10 * kMinute)); }
  SECTION("a smaller backlog restarts the timer") {
    CHECK_FALSE(poll(/*backlog=*/49, kStart + 10 * kMinute));
    CHECK_FALSE(poll(/*backlog=*/55, kStart + 19 * kMinute));
    CHECK(poll(/*backlog=*/55, kStart + 20 * kMinute));
  }
  SECTION("an empty backlog restarts the timer") {
    CHECK_FALSE(poll(/*backlog=*/0, kStart + 10 * kMinute));
    CHECK_FALSE(poll(/*backlog=*/90, kStart + 11 * kMinute));
  }
}

TEST_CASE("a backlog of more than ten minutes of dispatch is inspected in the first poll") {
  auto topic = topic_with({.backlog = 600, .consumers = 1});  // ten minutes at one entry per second
  topic.messages_in = 100'000;
  topic.bytes_in = 1'000'000;
  const auto reason_of = [](const pulsar::BrokerStatsTopic& stats) {
    topics::TopicRecord entry;
    entry.ingest_broker_stats(stats, "broker-0:8080", kStart);
    inventory::schedule_after_broker_stats(entry, /*force=*/false, kStart, kIntervals);
    return entry.schedule.reason;
  };
  CHECK(reason_of(topic) == InspectionReason::kNone);
  SECTION("single messages") { topic.subscriptions[0].backlog_entries = 601; }
  SECTION("batches") {
    topic.backlog_bytes = 6010;
    auto with_leak = topic;
    with_leak.subscriptions.push_back(
        {.name = "left", .type = pulsar::SubscriptionType::kNone, .consumers = 0, .backlog_entries = 601});
    CHECK(reason_of(with_leak) == InspectionReason::kUnconsumedBacklog);
  }
  CHECK(reason_of(topic) == InspectionReason::kAnomaly);
}

TEST_CASE("a topic with delayed messages is due for inspection whenever it has a backlog") {
  topics::TopicRecord entry;
  const bool restarted = GENERATE(false, true);
  if (restarted) {
    entry.has_delayed_messages = true;
  } else {
    pulsar::TopicStats stats;
    stats.subscriptions.emplace_back().delayed_entries = 5;
    entry.ingest_stats(stats, kStart - kMinute);
  }
  const auto due = [&](std::int64_t backlog, TimeMs now) {
    entry.ingest_broker_stats(topic_with({.backlog = backlog, .consumers = 1}), "broker-0:8080", now);
    inventory::schedule_after_broker_stats(entry, /*force=*/false, now, kIntervals);
    return entry.schedule.due_ms.has_value();
  };
  CHECK(due(/*backlog=*/50, kStart));
  CHECK_FALSE(due(/*backlog=*/0, kStart + kMinute));
  CHECK(due(/*backlog=*/40, kStart + 2 * kMinute));
  entry.ingest_stats({}, kStart + 2 * kMinute);
  CHECK_FALSE(due(/*backlog=*/39, kStart + 3 * kMinute));
}

TEST_CASE("an unchanged backlog is inspected after 1, 2, 4, 6 and 6 hours") {
  topics::TopicRecord entry;
  entry.ingest_broker_stats(topic_with({.backlog = 5, .consumers = 0}), "broker-0:8080", kStart);
  inventory::schedule_after_broker_stats(entry, /*force=*/false, kStart, kIntervals);
  CHECK(entry.schedule.due_ms == kStart);
  TimeMs now = kStart;
  for (const int hours : {1, 2, 4, 6, 6}) {
    inventory::schedule_after_inspection(entry, now, kIntervals);
    CHECK(entry.schedule.interval == Duration{hours * kHour});
    inventory::schedule_after_broker_stats(entry, /*force=*/false, now + hours * kHour - kMinute, kIntervals);
    CHECK_FALSE(entry.schedule.due_ms);
    now += hours * kHour;
    inventory::schedule_after_broker_stats(entry, /*force=*/false, now, kIntervals);
    CHECK(entry.schedule.due_ms == now);
  }
  // A cursor movement resets the interval.
  for (const auto* position : {"7:19", "7:20"})
    entry.ingest_internal_stats(pulsar::decode_internal_stats(internal_stats_json(position)).value(), now);
  inventory::schedule_after_inspection(entry, now, kIntervals);
  CHECK(entry.schedule.interval == Duration{kHour});
}

TEST_CASE("a topic with a warning about a subscription is inspected within each topology interval") {
  const inventory::IntervalsByTopic intervals(inventory::Options{});
  topics::TopicRecord entry;
  entry.has_subscription_warning = GENERATE(false, true);
  std::vector<int> minutes;
  for (int minute = 0; minute < 30; ++minute) {
    const TimeMs now = kStart + minute * kMinute;
    entry.ingest_broker_stats(topic_with({.backlog = 100, .consumers = 0}), "broker-0:8080", now);
    inventory::schedule_after_broker_stats(entry, /*force=*/false, now, intervals.for_topic(entry));
    if (!entry.schedule.due_ms) continue;
    minutes.push_back(minute);
    inventory::schedule_after_inspection(entry, now, intervals.for_topic(entry));
  }
  CHECK(minutes == (entry.has_subscription_warning ? std::vector{0, 9, 18, 27} : std::vector{0}));
}

TEST_CASE("refresh intervals shrink with the thresholds but never exceed their defaults") {
  const inventory::RefreshIntervals short_windows(/*abandoned_after=*/std::chrono::hours{8},
                                                  /*stuck_after=*/std::chrono::minutes{3});
  CHECK(short_windows.no_consumer == Duration{kHour});
  CHECK(short_windows.min_for_idle_backlog == Duration{150'000});
  CHECK(short_windows.max_for_idle_backlog == Duration{15 * kMinute});
  CHECK(short_windows.anomaly == Duration{kMinute});
  const inventory::RefreshIntervals long_windows(/*abandoned_after=*/std::chrono::hours{24 * 365},
                                                 /*stuck_after=*/std::chrono::hours{24});
  CHECK(long_windows.no_consumer == kIntervals.no_consumer);
  CHECK(long_windows.min_for_idle_backlog == kIntervals.min_for_idle_backlog);
  CHECK(long_windows.max_for_idle_backlog == kIntervals.max_for_idle_backlog);
  CHECK(long_windows.anomaly == kIntervals.anomaly);
}

TEST_CASE("a subscription without consumers or backlog is inspected daily") {
  topics::TopicRecord entry;
  entry.ingest_broker_stats(topic_with({.backlog = 0, .consumers = 0}), "broker-0:8080", kStart);
  inventory::schedule_after_broker_stats(entry, /*force=*/false, kStart, kIntervals);
  CHECK(entry.schedule.due_ms == kStart);
  inventory::schedule_after_inspection(entry, kStart, kIntervals);
  CHECK(entry.schedule.interval == Duration{24 * kHour});
}

TEST_CASE("a topic is inspected at once only if its condition gets worse") {
  topics::TopicRecord entry;
  const auto due_after = [&](std::int64_t backlog, int consumers, TimeMs now) {
    entry.ingest_broker_stats(topic_with({.backlog = backlog, .consumers = consumers}), "broker-0:8080", now);
    inventory::schedule_after_broker_stats(entry, /*force=*/false, now, kIntervals);
    const bool due = entry.schedule.due_ms == now;
    if (due) inventory::schedule_after_inspection(entry, now, kIntervals);
    return due;
  };
  CHECK(due_after(/*backlog=*/0, /*consumers=*/0, kStart));
  CHECK_FALSE(due_after(/*backlog=*/0, /*consumers=*/0, kStart + kMinute));
  // A producer publishes, so the subscription now has a backlog.
  CHECK(due_after(/*backlog=*/5, /*consumers=*/0, kStart + 2 * kMinute));
  CHECK_FALSE(due_after(/*backlog=*/9, /*consumers=*/0, kStart + 3 * kMinute));
  CHECK_FALSE(due_after(/*backlog=*/0, /*consumers=*/0, kStart + 4 * kMinute));
}

TEST_CASE("a new consumer or an unexplained backlog change in the broker stats triggers an immediate inspection") {
  const auto triggers_inspection = [](const pulsar::BrokerStatsTopic& before, pulsar::BrokerStatsTopic now,
                                      bool read_before = true) {
    topics::TopicRecord entry;
    auto first = before;
    first.messages_in = 100;
    now.messages_in += 100;
    entry.ingest_broker_stats(first, "b", kStart);
    if (read_before)
      entry.ingest_internal_stats(pulsar::decode_internal_stats(internal_stats_json("7:19")).value(), kStart);
    return entry.ingest_broker_stats(now, "b", kStart + kMinute);
  };
  CHECK_FALSE(
      triggers_inspection(topic_with({.backlog = 5, .consumers = 0}), topic_with({.backlog = 5, .consumers = 0})));
  CHECK(triggers_inspection(topic_with({.backlog = 5, .consumers = 0}), topic_with({.backlog = 5, .consumers = 1})));
  CHECK(triggers_inspection(topic_with({.backlog = 5, .consumers = 0}), topic_with({.backlog = 4, .consumers = 0})));
  CHECK(triggers_inspection(topic_with({.backlog = 5, .consumers = 0}), topic_with({.backlog = 9, .consumers = 0})));
  // The backlog grew by the number of published messages, so the cursor did not move.
  auto published = topic_with({.backlog = 9, .consumers = 0});
  published.messages_in = 4;
  CHECK_FALSE(triggers_inspection(topic_with({.backlog = 5, .consumers = 0}), published));
  // With a consumer, a shrinking backlog is normal and a sudden increase indicates a seek.
  CHECK_FALSE(
      triggers_inspection(topic_with({.backlog = 500, .consumers = 1}), topic_with({.backlog = 5, .consumers = 1})));
  CHECK(triggers_inspection(topic_with({.backlog = 5, .consumers = 1}), topic_with({.backlog = 500, .consumers = 1})));
  // A topic that was never inspected has no earlier positions to compare with.
  CHECK_FALSE(triggers_inspection(topic_with({.backlog = 5, .consumers = 1}),
                                  topic_with({.backlog = 500, .consumers = 1}), /*read_before=*/false));
}

}  // namespace schedule_test
