#include "topics/assemble.h"

#include "support/catch.h"
#include "unit/poller/inventory/responses.h"

namespace assemble_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Loaded;
using topics::TopicRecord;

namespace {

TopicRecord orders() {
  TopicRecord entry;
  entry.name = kOrders;
  entry.ns = "acme/shop";
  return entry;
}

pulsar::BrokerStatsTopic summary_of(std::vector<SubscriptionSpec> subs) {
  pulsar::BrokerStatsTopic topic;
  topic.name = kOrders;
  for (const auto& sub : subs) {
    pulsar::BrokerStatsSubscription subscription;
    subscription.name = sub.name;
    subscription.consumers = sub.consumers;
    subscription.backlog_entries = sub.backlog;
    topic.subscriptions.push_back(subscription);
  }
  return topic;
}

topics::AssembleContext at(TimeMs now) {
  return {.now = now,
          .stats_period = Duration{kMinute},
          .clocks = nullptr,
          .broker_stats_complete = true,
          .has_broker_stats = true,
          .cursor_names = {}};
}

void ingest_all(TopicRecord& entry, TimeMs now) {
  entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 80, .consumers = 0}}), "broker-0:8080", now);
  entry.ingest_internal_stats(pulsar::decode_internal_stats(internal_stats_json("7:19")).value(), now);
  entry.ingest_stats(pulsar::decode_topic_stats(stats_of({.name = "sub", .backlog = 130, .consumers = 0})).value(),
                     now);
  entry.ingest_info(pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/9)).value(), now);
}

}  // namespace

TEST_CASE("fresh statistics overrule the metadata that was read before them") {
  topics::FreshTopic topic{
      .name = kOrders,
      .info = pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/-1, "deleted")).value()};
  const auto stored = topics::assemble(topic, {.now = kStart});
  CHECK(stored->ns == "acme/shop");
  CHECK(stored->loaded == Loaded::kNo);
  REQUIRE(stored->cursors.size() == 1);
  CHECK(stored->cursors[0].name == "deleted");

  topic.internal = pulsar::decode_internal_stats(internal_stats_json("7:19")).value();
  if (GENERATE(false, true)) topic.stats = pulsar::decode_topic_stats(stats_of({.name = "sub"})).value();
  const auto live = topics::assemble(topic, {.now = kStart});
  CHECK(live->loaded == Loaded::kYes);
  REQUIRE(live->cursors.size() == 1);
  CHECK(live->cursors[0].name == "sub");
  CHECK(live->cursors[0].kind == model::CursorKind::kSubscription);  // not a reader, although the metadata lacks it
}

TEST_CASE("a record reports its largest change once") {
  using topics::Change;
  TopicRecord entry = orders();
  TimeMs now = kStart;
  const auto report = [&](int consumers, std::int64_t messages_in) {
    pulsar::BrokerStatsTopic stats = summary_of({{.consumers = consumers}});
    stats.publishers = 1;
    stats.messages_in = messages_in;
    entry.ingest_broker_stats(stats, "broker-0:8080", now += kMinute);
  };
  report(/*consumers=*/1, /*messages_in=*/10);
  entry.mark_listed(now);
  CHECK(entry.take_change() == Change::kOther);
  report(/*consumers=*/1, /*messages_in=*/10);
  entry.mark_listed(now);
  CHECK(entry.take_change() == Change::kNone);
  report(/*consumers=*/1, /*messages_in=*/20);
  CHECK(entry.take_change() == Change::kTraffic);
  report(/*consumers=*/2, /*messages_in=*/30);
  report(/*consumers=*/2, /*messages_in=*/40);
  CHECK(entry.take_change() == Change::kOther);
  entry.mark_unloaded(now + kMinute, /*max_gap=*/Duration{kHour});
  CHECK(entry.take_change() == Change::kOther);
}

TEST_CASE("an offload counts as failed until a later one succeeds, also in polls that read only broker stats") {
  const auto has_failed = [](OptionalTime offloaded_ms, OptionalTime failed_ms) {
    pulsar::TopicStats stats;
    stats.offloaded_ms = offloaded_ms;
    stats.offload_failed_ms = failed_ms;
    TopicRecord entry = orders();
    entry.ingest_stats(stats, kStart);
    entry.ingest_broker_stats(summary_of({}), "broker-0:8080", kStart + kMinute);
    return topics::assemble(entry, at(kStart + kMinute))->last_offload_failed;
  };
  const TimeMs earlier = kStart - 2 * kMinute;
  const TimeMs later = kStart - kMinute;
  CHECK(has_failed(/*offloaded_ms=*/earlier, /*failed_ms=*/later));
  CHECK(has_failed(/*offloaded_ms=*/std::nullopt, /*failed_ms=*/later));
  CHECK_FALSE(has_failed(/*offloaded_ms=*/later, /*failed_ms=*/earlier));
  CHECK_FALSE(has_failed(/*offloaded_ms=*/std::nullopt, /*failed_ms=*/std::nullopt));
}

TEST_CASE("once the broker stops counting delayed messages, all that no consumer holds may be delayed") {
  const auto delayed_of = [](std::int64_t counted, std::optional<std::int64_t> lookahead) {
    pulsar::TopicStats stats;
    pulsar::StatsSubscription& subscription = stats.subscriptions.emplace_back();
    subscription.name = "sub";
    subscription.backlog_entries = 900'000;
    subscription.load.unacked_messages = 10;
    subscription.delayed_entries = counted;
    TopicRecord entry = orders();
    entry.ingest_stats(stats, kStart);
    topics::AssembleContext context = at(kStart);
    context.fixed_delay_lookahead = lookahead;
    return topics::assemble(entry, context)->cursors.at(0).delayed_entries;
  };
  CHECK(delayed_of(/*counted=*/49'999, /*lookahead=*/{}) == 49'999);
  CHECK(delayed_of(/*counted=*/50'000, /*lookahead=*/{}) == 899'990);
  CHECK(delayed_of(/*counted=*/1'050, /*lookahead=*/1'000) == 899'990);
  CHECK(delayed_of(/*counted=*/50'000, /*lookahead=*/0) == 50'000);
  CHECK(delayed_of(/*counted=*/500'000, /*lookahead=*/{}) == 500'000);
}

TEST_CASE("per-topic responses take precedence over broker stats from the same poll") {
  auto entry = orders();
  ingest_all(entry, kStart);
  const auto view = topics::assemble(entry, at(kStart));
  CHECK(view->loaded == Loaded::kYes);
  REQUIRE(view->cursors.size() == 1);
  const auto& cursor = view->cursors[0];
  CHECK(cursor.mark_delete == model::Position{7, 19});
  CHECK_FALSE(cursor.position_is_lower_bound);
  CHECK(cursor.backlog_entries == 130);
  CHECK(cursor.created_ms.has_value());
  // The open ledger gets its size from internalStats. The closed ledger gets its close time from internal-info.
  CHECK(view->ledgers.find(8)->entries == 50);
  CHECK(view->ledgers.find(8)->bytes == 500);
  CHECK(view->ledgers.find(7)->closed_ms == 1735689600000);
}

TEST_CASE("connected_since_ms is the earliest connection time in the newest response") {
  auto entry = orders();
  entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 80, .consumers = 1}}), "broker-0:8080", kStart);
  auto stats = pulsar::decode_topic_stats(stats_of({.name = "sub", .backlog = 130, .consumers = 3})).value();
  stats.subscriptions.at(0).consumers.at(1).connected_ms = kStart - kHour;
  stats.subscriptions.at(0).consumers.at(2).connected_ms = kStart - 2 * kHour;
  entry.ingest_stats(std::move(stats), kStart);
  CHECK(topics::assemble(entry, at(kStart))->cursors.at(0).connected_since_ms == kStart - 2 * kHour);
  auto broker_stats = summary_of({{.name = "sub", .backlog = 80, .consumers = 1}});
  broker_stats.subscriptions.at(0).connected_ms = kStart + 1000;
  entry.ingest_broker_stats(std::move(broker_stats), "broker-0:8080", kStart + kMinute);
  CHECK(topics::assemble(entry, at(kStart + kMinute))->cursors.at(0).connected_since_ms == kStart + 1000);
  entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 80, .consumers = 0}}), "broker-0:8080",
                            kStart + 2 * kMinute);
  CHECK_FALSE(topics::assemble(entry, at(kStart + 2 * kMinute))->cursors.at(0).connected_since_ms);
}

TEST_CASE("newer broker stats update the consumers but not the position") {
  auto entry = orders();
  ingest_all(entry, kStart);
  entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 140, .consumers = 2}}), "broker-0:8080",
                            kStart + kMinute);
  const auto view = topics::assemble(entry, at(kStart + kMinute));
  CHECK(view->cursors.at(0).consumers == 2);
  CHECK(view->cursors.at(0).consumers_at_ms == kStart + kMinute);
  CHECK(view->cursors.at(0).position_at_ms == kStart);
}

TEST_CASE("a subscription is removed when a newer response omits it") {
  auto entry = orders();
  ingest_all(entry, kStart);
  SECTION("broker stats within one stats period do not remove the subscription") {
    entry.ingest_broker_stats(summary_of({}), "broker-0:8080", kStart + kMinute / 2);
    CHECK(topics::assemble(entry, at(kStart + kMinute / 2))->cursors.size() == 1);
  }
  SECTION("broker stats two periods later remove the subscription") {
    entry.ingest_broker_stats(summary_of({}), "broker-0:8080", kStart + 2 * kMinute);
    CHECK(topics::assemble(entry, at(kStart + 2 * kMinute))->cursors.empty());
  }
  SECTION("topic stats remove the subscription at once") {
    entry.ingest_stats(pulsar::decode_topic_stats(stats_of({.name = "other", .backlog = 0, .consumers = 0})).value(),
                       kStart + 1000);
    const auto view = topics::assemble(entry, at(kStart + 1000));
    REQUIRE(view->cursors.size() == 1);
    CHECK(view->cursors[0].name == "other");
  }
}

TEST_CASE("a removed subscription is not brought back by older metadata") {
  auto entry = orders();
  entry.ingest_info(pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/9, "removed")).value(), kStart);
  const auto names = [&](TimeMs now) {
    std::vector<std::string> found;
    const auto view = topics::assemble(entry, at(now));
    for (const auto& cursor : view->cursors) found.push_back(cursor.name);
    return found;
  };
  SECTION("newer topic stats omit the subscription") {
    entry.ingest_internal_stats(pulsar::decode_internal_stats(internal_stats_json("7:19")).value(), kStart + 1000);
    entry.ingest_stats(pulsar::decode_topic_stats(stats_of({.name = "sub", .backlog = 130, .consumers = 0})).value(),
                       kStart + 1000);
    CHECK(names(kStart + 1000) == std::vector<std::string>{"sub"});
  }
  SECTION("much newer broker stats omit the subscription") {
    entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 80, .consumers = 0}}), "broker-0:8080",
                              kStart + 2 * kMinute);
    CHECK(names(kStart + 2 * kMinute) == std::vector<std::string>{"sub"});
  }
  SECTION("broker stats within one stats period may not list a new subscription yet") {
    entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 80, .consumers = 0}}), "broker-0:8080",
                              kStart + kMinute / 2);
    CHECK(names(kStart + kMinute / 2) == std::vector<std::string>{"removed", "sub"});
  }
}

TEST_CASE("the durable flag identifies a reader regardless of its name") {
  auto entry = orders();
  entry.ingest_broker_stats(summary_of({{.name = "reader-0123456789", .backlog = 5, .consumers = 1}}), "broker-0:8080",
                            kStart);
  CHECK(topics::assemble(entry, at(kStart))->cursors.at(0).kind == model::CursorKind::kReader);
  entry.ingest_stats(pulsar::decode_topic_stats(
                         stats_of({.name = "reader-0123456789", .backlog = 5, .consumers = 1}, /*durable=*/true))
                         .value(),
                     kStart);
  CHECK(topics::assemble(entry, at(kStart))->cursors.at(0).kind == model::CursorKind::kSubscription);
  entry.ingest_stats(pulsar::decode_topic_stats(
                         stats_of({.name = "reader-0123456789", .backlog = 5, .consumers = 1}, /*durable=*/false))
                         .value(),
                     kStart + 1);
  CHECK(topics::assemble(entry, at(kStart + 1))->cursors.at(0).kind == model::CursorKind::kReader);
}

TEST_CASE("a shrinking backlog marks only that subscription's position as outdated") {
  auto entry = orders();
  entry.ingest_broker_stats(
      summary_of({{.name = "a", .backlog = 80, .consumers = 0}, {.name = "b", .backlog = 80, .consumers = 0}}),
      "broker-0:8080", kStart);
  auto internal = pulsar::decode_internal_stats(internal_stats_json("7:19", "2025-01-01T00:00:00Z", "a")).value();
  internal.cursors.push_back(internal.cursors[0]);
  internal.cursors[1].name = "b";
  entry.ingest_internal_stats(internal, kStart);
  entry.ingest_broker_stats(
      summary_of({{.name = "a", .backlog = 60, .consumers = 0}, {.name = "b", .backlog = 80, .consumers = 0}}),
      "broker-0:8080", kStart + kMinute);
  const auto view = topics::assemble(entry, at(kStart + kMinute));
  CHECK(view->cursors.at(0).position_outdated);
  CHECK_FALSE(view->cursors.at(1).position_outdated);
}

TEST_CASE("a subscription created after internal-info was read is not mistaken for a reader") {
  auto entry = orders();
  ingest_all(entry, kStart);
  entry.ingest_broker_stats(
      summary_of({{.name = "new", .backlog = 5, .consumers = 1}, {.name = "sub", .backlog = 80, .consumers = 0}}),
      "broker-0:8080", kStart + kMinute);
  const auto view = topics::assemble(entry, at(kStart + kMinute));
  REQUIRE(view->cursors.size() == 2);
  CHECK(view->cursors[0].name == "new");
  CHECK(view->cursors[0].kind == model::CursorKind::kSubscription);
}

TEST_CASE("a durable subscription can have a name that starts with reader-") {
  auto entry = orders();
  entry.ingest_broker_stats(summary_of({{.name = "reader-billing", .backlog = 5, .consumers = 0}}), "broker-0:8080",
                            kStart);
  CHECK(topics::assemble(entry, at(kStart))->cursors.at(0).kind == model::CursorKind::kSubscription);
}

// In internal-info, a cursor ledger of -1 shows that the topic was closed cleanly.
TEST_CASE("a topic missing from the broker stats is unloaded after one stats period, or at once if closed cleanly") {
  auto entry = orders();
  ingest_all(entry, kStart);
  CHECK(topics::assemble(entry, at(kStart + kMinute))->loaded == Loaded::kUnknown);
  entry.missing_since_ms = kStart + kMinute;
  CHECK(topics::assemble(entry, at(kStart + kMinute))->loaded == Loaded::kUnknown);
  CHECK(topics::assemble(entry, at(kStart + 3 * kMinute))->loaded == Loaded::kNo);

  entry.ingest_info(pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/-1)).value(), kStart + kMinute);
  const auto view = topics::assemble(entry, at(kStart + kMinute));
  CHECK(view->loaded == Loaded::kNo);
  CHECK(view->cursors.at(0).position_at_ms == kStart + kMinute);
  // The last ledger's size comes from the earlier internalStats, because internal-info lacks it.
  CHECK(view->ledgers.find(8)->bytes == 500);
}

TEST_CASE("a topic that was just loaded does not become unloaded while the broker stats fail") {
  auto entry = orders();
  auto info = pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/-1)).value();
  info.modified_ms = kStart - 1000;
  entry.ingest_info(info, kStart);
  entry.missing_since_ms = entry.mutable_rare().missing_ms = kStart;
  auto later = at(kStart + 5 * kMinute);
  later.broker_stats_complete = false;
  CHECK(topics::assemble(entry, later)->loaded == Loaded::kUnknown);
}

TEST_CASE("a topic that was just loaded does not become unloaded if the broker's clock is behind") {
  const auto broker_now = kStart - 10 * kMinute;
  topics::ClockOffset clocks;
  clocks.add_sample("broker-0:8080", broker_now, kStart, kStart);
  auto entry = orders();
  auto info = pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/-1)).value();
  info.modified_ms = broker_now - 1000;
  entry.ingest_info(info, kStart);
  entry.missing_since_ms = entry.mutable_rare().missing_ms = kStart;
  auto context = at(kStart);
  context.clocks = &clocks;
  CHECK(topics::assemble(entry, context)->loaded == Loaded::kUnknown);
}

TEST_CASE("an unloaded topic has no consumers, even if its last stats listed one") {
  auto entry = orders();
  entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 80, .consumers = 1}}), "broker-0:8080", kStart);
  entry.missing_since_ms = entry.mutable_rare().missing_ms = kStart + kMinute;
  entry.ingest_info(pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/-1)).value(), kStart + kMinute);
  const auto view = topics::assemble(entry, at(kStart + kMinute));
  REQUIRE(view->loaded == Loaded::kNo);
  CHECK(view->cursors.at(0).consumers == 0);
  CHECK(view->cursors.at(0).consumers_at_ms == kStart + kMinute);
}

TEST_CASE("an unloaded topic uses internalStats if internal-info is older") {
  auto entry = orders();
  entry.ingest_info(pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/-1)).value(), kStart - kMinute);
  auto internal = pulsar::decode_internal_stats(internal_stats_json("8:19")).value();
  internal.last_confirmed = model::Position{9, 4};
  internal.total_bytes += 70;
  internal.ledgers.back().entries = 50;
  internal.ledgers.back().bytes = 500;
  internal.ledgers.push_back({.id = 9, .entries = 0, .bytes = 0});
  entry.ingest_internal_stats(internal, kStart);
  entry.missing_since_ms = kStart + kMinute;
  const auto view = topics::assemble(entry, at(kStart + 3 * kMinute));
  REQUIRE(view->loaded == Loaded::kNo);
  CHECK(view->ledgers.list().size() == 3);
  CHECK(view->ledgers.find(9)->bytes == 70);
  CHECK(view->cursors.at(0).mark_delete == model::Position{8, 19});
}

TEST_CASE("a stored position moves a cursor back only if it was read after the unload") {
  auto entry = orders();
  const auto info = pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/-1)).value();
  entry.ingest_internal_stats(pulsar::decode_internal_stats(internal_stats_json("8:-1")).value(), kStart);
  entry.ingest_info(info, kStart);
  entry.missing_since_ms = kStart + kMinute;
  const auto now = kStart + 3 * kMinute;
  const auto view = topics::assemble(entry, at(now));
  REQUIRE(view->loaded == Loaded::kNo);
  CHECK(view->cursors.at(0).mark_delete == model::Position{8, -1});

  entry.ingest_info(info, now);
  CHECK(topics::assemble(entry, at(now))->cursors.at(0).mark_delete == model::Position{7, 19});
}

TEST_CASE("the stored position of a topic that is loaded, or was closed uncleanly, is only a lower bound") {
  auto entry = orders();
  entry.ingest_info(pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/9)).value(), kStart);
  entry.missing_since_ms = kStart - 2 * kMinute;
  const auto view = topics::assemble(entry, at(kStart));
  CHECK(view->loaded == Loaded::kNo);
  CHECK(view->cursors.at(0).position_is_lower_bound);
}

TEST_CASE("consumer details are kept while broker stats show the same consumers") {
  auto entry = orders();
  ingest_all(entry, kStart);
  entry.ingest_stats(pulsar::decode_topic_stats(stats_of({.name = "sub", .backlog = 130, .consumers = 2})).value(),
                     kStart);
  auto broker_stats = summary_of({{.name = "sub", .backlog = 140, .consumers = 2}});
  const auto listed = [&] {
    entry.ingest_broker_stats(broker_stats, "broker-0:8080", kStart + kMinute);
    const auto view = topics::assemble(entry, at(kStart + kMinute));
    CHECK(view->cursors.at(0).consumers_at_ms == kStart + kMinute);
    return view->cursors.at(0).consumer_list.size();
  };
  CHECK(listed() == 2);
  SECTION("a consumer disconnected") {
    broker_stats.subscriptions.at(0).consumers = 1;
    CHECK(listed() == 0);
  }
  SECTION("the consumers reconnected") {
    broker_stats.subscriptions.at(0).connected_ms = kStart;
    CHECK(listed() == 0);
  }
}

// Returns internalStats in which the cursor is unchanged, apart from its state and its ledger switch time.
pulsar::InternalStats switched_on_day_3(const std::string& state) {
  auto internal = pulsar::decode_internal_stats(internal_stats_json("7:19", "2025-01-03T00:00:00Z")).value();
  internal.cursors.at(0).state = state;
  internal.cursors.at(0).cursor_ledger_last_entry = state == "Open" ? 0 : -1;
  return internal;
}

// `epoch` counts the topic loads that Tidemark has detected.
TEST_CASE("a cursor ledger rollover is not a topic load") {
  auto entry = orders();
  ingest_all(entry, kStart);
  auto internal = switched_on_day_3("Open");
  internal.last_ledger_created_ms = kStart - kHour;
  entry.ingest_internal_stats(internal, kStart + kMinute);
  CHECK(entry.epoch == 0);
  topics::AssembleContext context;
  context.now = kStart + kMinute;
  // Entries added since the load reach back into ledger 7, so the load was before that ledger was closed.
  CHECK(topics::assemble(entry, context)->epoch_started_ms == parse_iso8601("2025-01-01T00:00:00Z"));
}

// `epoch` counts the detected topic loads. A load resets the broker's counters, so a lower counter reveals it.
TEST_CASE("a topic load counts once even if several endpoints show it") {
  auto entry = orders();
  ingest_all(entry, kStart);
  CHECK(entry.epoch == 0);
  auto reloaded = summary_of({{.name = "sub", .backlog = 80, .consumers = 0}});
  reloaded.messages_in = -1;
  entry.ingest_broker_stats(reloaded, "broker-0:8080", kStart + kMinute);
  CHECK(entry.epoch == 1);
  entry.ingest_internal_stats(
      pulsar::decode_internal_stats(internal_stats_json("7:19", "2025-01-02T00:00:00Z")).value(), kStart + 2 * kMinute);
  CHECK(entry.epoch == 1);
  entry.ingest_stats(pulsar::decode_topic_stats(
                         stats_of({.name = "sub", .backlog = 130, .consumers = 0}, /*durable=*/true, /*messages_in=*/0))
                         .value(),
                     kStart + 2 * kMinute);
  CHECK(entry.epoch == 1);
  entry.ingest_internal_stats(switched_on_day_3("NoLedger"), kStart + 3 * kMinute);
  CHECK(entry.epoch == 2);
}

// `epoch` counts the detected topic loads. The saved state has four of them.
TEST_CASE("topic loads are detected across a Tidemark restart") {
  const auto restored_entry = [](TimeMs seen_ms, std::int64_t messages_in) {
    auto entry = orders();
    entry.epoch = 4;
    entry.restored = topics::RestoredTopic{.name = {}, .seen_ms = seen_ms, .messages_in = messages_in};
    return entry;
  };
  const auto loaded_ms = *parse_iso8601("2025-01-02T00:00:00Z");
  const auto internal = pulsar::decode_internal_stats(internal_stats_json("7:19", "2025-01-02T00:00:00Z")).value();
  auto broker_stats = summary_of({{.name = "sub", .backlog = 80, .consumers = 0}});
  broker_stats.messages_in = 100;

  auto same = restored_entry(loaded_ms + kMinute, /*messages_in=*/100);
  same.ingest_broker_stats(broker_stats, "broker-0:8080", loaded_ms + 2 * kMinute);
  same.ingest_internal_stats(internal, loaded_ms + 2 * kMinute);
  CHECK(same.epoch == 4);

  auto fell = restored_entry(loaded_ms - kMinute, /*messages_in=*/101);
  fell.ingest_broker_stats(broker_stats, "broker-0:8080", loaded_ms + 2 * kMinute);
  CHECK(fell.epoch == 5);
  fell.ingest_internal_stats(internal, loaded_ms + 2 * kMinute);
  CHECK(fell.epoch == 5);

  // If no counter decreased, only the cursor timestamps reveal the load.
  auto idle = restored_entry(loaded_ms - kMinute, /*messages_in=*/0);
  idle.ingest_broker_stats(broker_stats, "broker-0:8080", loaded_ms + 2 * kMinute);
  CHECK(idle.epoch == 4);
  idle.ingest_internal_stats(internal, loaded_ms + 2 * kMinute);
  CHECK(idle.epoch == 5);
  idle.ingest_internal_stats(internal, loaded_ms + 3 * kMinute);
  CHECK(idle.epoch == 5);
}

TEST_CASE("a topic load seen in the broker stats and a later one seen in internalStats count as two loads") {
  auto entry = orders();
  ingest_all(entry, kStart);
  auto reloaded = summary_of({{.name = "sub", .backlog = 80, .consumers = 0}});
  reloaded.messages_in = -1;
  entry.ingest_broker_stats(reloaded, "broker-0:8080", kStart + 2 * kMinute);
  REQUIRE(entry.epoch == 1);
  // This response shows no decreased counter, so it does not reveal the first load.
  entry.ingest_internal_stats(pulsar::decode_internal_stats(internal_stats_json("7:19")).value(), kStart + 5 * kMinute);
  entry.ingest_internal_stats(switched_on_day_3("NoLedger"), kStart + 9 * kMinute);
  CHECK(entry.epoch == 2);
}

TEST_CASE("a backlog that shrinks without consumers marks the position as outdated until it is read again") {
  auto entry = orders();
  ingest_all(entry, kStart);
  entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 60, .consumers = 0}}), "broker-0:8080",
                            kStart + kMinute);
  CHECK(topics::assemble(entry, at(kStart + kMinute))->cursors.at(0).position_outdated);
  entry.ingest_internal_stats(pulsar::decode_internal_stats(internal_stats_json("7:39")).value(), kStart + kMinute);
  CHECK_FALSE(topics::assemble(entry, at(kStart + kMinute))->cursors.at(0).position_outdated);
}

TEST_CASE("a backlog that a connected consumer reduces does not mark the position as outdated") {
  auto entry = orders();
  ingest_all(entry, kStart);
  entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 60, .consumers = 1}}), "broker-0:8080",
                            kStart + kMinute);
  CHECK_FALSE(topics::assemble(entry, at(kStart + kMinute))->cursors.at(0).position_outdated);
}

TEST_CASE("a reader can have an empty name") {
  auto entry = orders();
  entry.ingest_stats(
      pulsar::decode_topic_stats(stats_of({.name = "", .backlog = 5, .consumers = 1}, /*durable=*/false)).value(),
      kStart);
  entry.ingest_internal_stats(
      pulsar::decode_internal_stats(internal_stats_json("7:19", "2025-01-01T00:00:00Z", "")).value(), kStart);
  const auto view = topics::assemble(entry, at(kStart));
  REQUIRE(view->cursors.size() == 1);
  CHECK(view->cursors[0].kind == model::CursorKind::kReader);
  CHECK(view->cursors[0].mark_delete.has_value());
}

TEST_CASE("without the durable flag, the cursor state identifies a reader") {
  auto entry = orders();
  entry.ingest_broker_stats(summary_of({{.name = "dashboard", .backlog = 5, .consumers = 1}}), "broker-0:8080", kStart);
  auto internal =
      pulsar::decode_internal_stats(internal_stats_json("7:19", "2025-01-01T00:00:00Z", "dashboard")).value();
  const auto kind = [&](const std::string& state, std::optional<std::int64_t> ledger) {
    internal.cursors[0].state = state;
    internal.cursors[0].cursor_ledger = ledger;
    entry.ingest_internal_stats(internal, kStart);
    return topics::assemble(entry, at(kStart))->cursors.at(0).kind;
  };
  CHECK(kind("Open", /*ledger=*/-1) == model::CursorKind::kReader);
  CHECK(kind("Uninitialized", /*ledger=*/-1) == model::CursorKind::kReader);  // as reported by Pulsar 2.8.2
  CHECK(kind("Open", /*ledger=*/12) == model::CursorKind::kSubscription);
  CHECK(kind("NoLedger", /*ledger=*/-1) == model::CursorKind::kSubscription);
  CHECK(kind("Open", std::nullopt) == model::CursorKind::kSubscription);
  // A cursor in the metadata store is durable, unless the durable flag in the topic stats says otherwise.
  entry.ingest_info(pulsar::decode_internal_info(internal_info_json(/*cursor_ledger=*/9, "dashboard")).value(),
                    kStart - kHour);
  CHECK(kind("Open", /*ledger=*/-1) == model::CursorKind::kSubscription);
  entry.ingest_stats(
      pulsar::decode_topic_stats(stats_of({.name = "dashboard", .backlog = 5, .consumers = 1}, /*durable=*/false))
          .value(),
      kStart);
  CHECK(kind("Open", /*ledger=*/12) == model::CursorKind::kReader);
}

TEST_CASE("readers on a system topic are not classified as system cursors") {
  auto entry = orders();
  entry.system = true;
  // Reader names used by Pulsar 3.0 and 4.0.
  entry.ingest_broker_stats(summary_of({{.name = "reader-f7b6e2a5c1", .backlog = 0, .consumers = 1},
                                        {.name = "__system_reader-reader-470c80df07", .backlog = 0, .consumers = 1},
                                        {.name = "other", .backlog = 0, .consumers = 1}}),
                            "broker-0:8080", kStart);
  const auto view = topics::assemble(entry, at(kStart));
  CHECK(view->cursors.at(0).kind == model::CursorKind::kReader);
  CHECK(view->cursors.at(1).kind == model::CursorKind::kSystem);
  CHECK(view->cursors.at(2).kind == model::CursorKind::kReader);
}

TEST_CASE("cursor kinds follow the broker's replicator prefix and system cursor names") {
  auto entry = orders();
  auto broker_stats = summary_of({{.name = "auditor", .backlog = 40, .consumers = 0}});
  broker_stats.replicators.push_back({.cluster = "west", .connected = true, .backlog_entries = 7});
  entry.ingest_broker_stats(broker_stats, "broker-0:8080", kStart);
  auto internal =
      pulsar::decode_internal_stats(internal_stats_json("7:19", "2025-01-01T00:00:00Z", "geo.west")).value();
  internal.cursors.push_back(internal.cursors[0]);
  internal.cursors[1].name = "auditor";
  entry.ingest_internal_stats(internal, kStart);
  auto context = at(kStart);
  context.cursor_names = {.replicator_prefix = "geo", .system = {"auditor"}};
  const auto view = topics::assemble(entry, context);
  REQUIRE(view->cursors.size() == 2);
  CHECK(view->cursors[0].kind == model::CursorKind::kSystem);
  // The replicator in the broker stats is merged with its cursor in internalStats.
  CHECK(view->cursors[1].name == "geo.west");
  CHECK(view->cursors[1].kind == model::CursorKind::kReplicator);
  CHECK(view->cursors[1].backlog_entries == 7);
  CHECK(view->cursors[1].mark_delete == model::Position{7, 19});
}

TEST_CASE("during a ledger rollover the last listed ledger keeps its reported size") {
  auto entry = orders();
  auto internal = pulsar::decode_internal_stats(internal_stats_json("7:19")).value();
  internal.ledgers.back() = {.id = 8, .entries = 50, .bytes = 500};  // this ledger is already closed
  internal.last_confirmed = model::Position{9, 3};                   // ledger 9 is not listed yet
  entry.ingest_internal_stats(internal, kStart);
  const auto ledgers = topics::assemble(entry, at(kStart))->ledgers;
  CHECK(ledgers.find(8)->entries == 50);
  CHECK(ledgers.find(8)->bytes == 500);
}

TEST_CASE("extreme ledger sizes do not overflow") {
  auto entry = orders();
  auto internal = pulsar::decode_internal_stats(internal_stats_json("7:19")).value();
  internal.ledgers.assign(5000, {.id = 7, .entries = std::int64_t{1} << 53, .bytes = std::int64_t{1} << 53});
  for (const auto total : {-5LL, 1LL << 53}) {
    internal.total_bytes = total;
    entry.ingest_internal_stats(internal, kStart);
    CHECK(topics::assemble(entry, at(kStart))->ledgers.list().back().bytes >= 0);
  }
}

TEST_CASE("broker stats do not mark a position from the same poll as outdated") {
  auto entry = orders();
  ingest_all(entry, kStart);
  entry.ingest_internal_stats(pulsar::decode_internal_stats(internal_stats_json("7:39")).value(), kStart + kMinute);
  entry.ingest_broker_stats(summary_of({{.name = "sub", .backlog = 60, .consumers = 0}}), "broker-0:8080",
                            kStart + kMinute);
  CHECK_FALSE(topics::assemble(entry, at(kStart + kMinute))->cursors.at(0).position_outdated);
}

}  // namespace assemble_test
