#include "history/history.h"

#include "support/catch.h"
#include "support/poll.h"
#include "support/topic_list.h"
#include "unit/builders/cursor_builder.h"
#include "unit/history/find_cursor.h"

namespace history_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("each cursor has its own history; readers have none") {
  history::History history;
  CursorBuilder seen;
  testing::observe_poll(history, snapshot_of(seen.at(kStart), kStart));
  REQUIRE(testing::find_cursor(history, "persistent://acme/shop/orders", "sub").has_value());
  CHECK_FALSE(testing::find_cursor(history, "persistent://acme/shop/orders", "other").has_value());
  seen.cursor.name = "reader-1";
  seen.cursor.kind = model::CursorKind::kReader;
  testing::observe_poll(history, snapshot_of(seen, kStart + kMinute));
  CHECK(history.size().cursors == 1);
}

TEST_CASE("a topic that is no longer monitored is evicted after keep_removed") {
  history::History history;
  CursorBuilder seen;
  testing::observe_poll(history, snapshot_of(seen.at(kStart), kStart));
  CHECK(history.size().bytes > 0);
  history.evict_expired(kStart + 30 * kDay);
  CHECK(history.size().cursors == 1);
  history.evict_expired(kStart + 30 * kDay + 1);
  CHECK(history.size().cursors == 0);
  CHECK(history.size().bytes == 0);
}

TEST_CASE("a cursor keeps its history across a long monitoring gap") {
  history::History history;
  CursorBuilder seen;
  testing::observe_poll(history, snapshot_of(seen.at(kStart), kStart));
  testing::observe_poll(history, snapshot_of(seen.at(kStart + 100 * kDay), kStart + 100 * kDay));
  CHECK(testing::find_cursor(history, "persistent://acme/shop/orders", "sub")->position.unchanged_since_ms == kStart);
}

TEST_CASE("an hour without broker responses restarts a caught-up cursor's inactivity, but ten minutes do not") {
  const auto back = kStart + GENERATE(10 * kMinute, kHour);
  history::History history;
  CursorBuilder seen;
  seen.topic.publishers = 0;
  seen.topic.broker_stats_at_ms = kStart;
  seen.at(kStart, {.mark_delete = kCaughtUp}).cursor.flow_ms = kStart - 20 * kDay;
  for (auto now = kStart; now < back; now += kMinute) testing::observe_poll(history, snapshot_of(seen, now));
  seen.topic.broker_stats_at_ms = back;  // new broker stats, but old topic stats
  testing::observe_poll(history, snapshot_of(seen, back));
  seen.at(back + kMinute, {.mark_delete = kCaughtUp}).cursor.flow_ms.reset();  // the topic was reloaded during the gap
  testing::observe_poll(history, snapshot_of(seen, back + kMinute));
  const auto known = testing::find_cursor(history, seen.topic.name, "sub")->inactivity();
  CHECK(known.since_ms == (back == kStart + kHour ? back : kStart - 20 * kDay));
}

TEST_CASE("idle time survives a long monitoring gap only if the cursor had a backlog") {
  const auto pinned = GENERATE(0, 500);
  const auto away = GENERATE(10 * kMinute, kDay);
  history::History history;
  CursorBuilder seen;
  seen.cursor.cursor_ledger_last_entry = 5;  // prevents the topic load time from bounding the age
  const auto poll = [&](TimeMs now, int consumers) {
    testing::observe_poll(history, snapshot_of(seen.at(now, {.consumers = consumers}), now));
    const auto known = *testing::find_cursor(history, "persistent://acme/shop/orders", "sub");
    return known.inactivity();
  };
  poll(kStart, /*consumers=*/1);
  poll(kStart + kMinute, /*consumers=*/0);
  const auto left = kStart + kMinute;
  {
    const auto snapshot = snapshot_of(seen, left);
    auto walk = testing::start_walk(history, snapshot);
    walk.observe(*snapshot.topics[0]).cursors[0]->pinned.bytes = pinned;  // normally set by the evaluator
  }
  const auto back = poll(left + away, /*consumers=*/0);
  CHECK(back.since_ms == (pinned > 0 || away < kHour ? left : left + away));
  CHECK(back.used_ms == kStart);
}

TEST_CASE("a deleted cursor is kept for a day if it had a finding, and else for two retention checks") {
  const bool had_finding = GENERATE(false, true);
  history::History history;
  CursorBuilder seen;
  {
    const auto snapshot = snapshot_of(seen.at(kStart), kStart);
    auto walk = testing::start_walk(history, snapshot);
    history::CursorHistory& cursor = *walk.observe(*snapshot.topics[0]).cursors[0];
    cursor.verdict.state = had_finding ? model::State::kAbandoned : model::State::kOk;
  }
  seen.cursor.name = "other";
  const auto poll = [&](TimeMs now) { testing::observe_poll(history, snapshot_of(seen.at(now), now)); };
  const TimeMs removed_ms = kStart + kMinute;
  const TimeMs end_ms = removed_ms + (had_finding ? kDay : 4 * kMinute);
  poll(removed_ms);
  poll(end_ms - 1);
  CHECK(testing::find_cursor(history, "persistent://acme/shop/orders", "sub")->lifetime.removed_ms == removed_ms);
  poll(end_ms);
  CHECK_FALSE(testing::find_cursor(history, "persistent://acme/shop/orders", "sub"));
  CHECK(history.size().cursors == 1);
}

TEST_CASE("a deleted topic is evicted with its last cursor") {
  const bool had_finding = GENERATE(false, true);
  history::History history;
  CursorBuilder seen;
  testing::observe_poll(history, snapshot_of(seen.at(kStart), kStart));
  const auto poll_without_topic = [&](TimeMs now) {
    history.for_each_missing(now, [&](std::string_view /*name*/, history::Topic& topic) {
      history::CursorHistory& cursor = topic.cursors.at(0).second;
      cursor.lifetime.removed_ms = kStart + kMinute;
      if (had_finding) cursor.verdict.state = model::State::kAbandoned;
    });
    history.evict_expired(now);
    return history.size().topics;
  };
  CHECK(poll_without_topic(kStart + kMinute) == (had_finding ? 1U : 0U));
  CHECK(poll_without_topic(kStart + kMinute + kDay) == 0);
}

TEST_CASE("cursors are not marked deleted before the topic's first response") {
  history::History history;
  CursorBuilder seen;
  testing::observe_poll(history, snapshot_of(seen.at(kStart), kStart));
  testing::Poll blank;
  blank.at_ms = kStart + kMinute;
  auto topic = std::make_shared<model::TopicView>();
  topic->name = seen.topic.name;
  blank.topics = {topic};
  testing::observe_poll(history, blank);
  CHECK_FALSE(testing::find_cursor(history, seen.topic.name, "sub")->lifetime.removed_ms.has_value());
  blank.at_ms += kMinute;
  topic->broker_stats_at_ms = blank.at_ms;
  testing::observe_poll(history, blank);
  CHECK(testing::find_cursor(history, seen.topic.name, "sub")->lifetime.removed_ms == blank.at_ms);
}

TEST_CASE("the history of an idle cursor does not grow over time") {
  history::History history;
  CursorBuilder seen;
  testing::observe_poll(history, snapshot_of(seen.at(kStart), kStart));
  // After the first poll, all times are the time of that poll, which takes only one byte.
  testing::observe_poll(history, snapshot_of(seen.at(kStart + kMinute), kStart + kMinute));
  const auto bytes = history.size().bytes;
  for (int poll = 2; poll <= 1000; ++poll) {
    const auto now = kStart + poll * kMinute;
    testing::observe_poll(history, snapshot_of(seen.at(now), now));
  }
  CHECK(history.size().bytes <= bytes);
}

TEST_CASE("restore() replaces the histories of existing records, and keeps what the brokers reported") {
  const auto observe = [](history::History& target, TimeMs now, const std::vector<std::string>& names) {
    testing::Poll poll;
    poll.at_ms = now;
    for (const std::string& name : names) {
      CursorBuilder seen;
      seen.topic.name = name;
      poll.topics.push_back(snapshot_of(seen.at(now), now).topics.at(0));
    }
    testing::observe_poll(target, poll);
  };
  const std::string in_both = "persistent://acme/shop/in-both";
  const std::string only_deleted = "persistent://acme/shop/only-deleted";
  const std::string only_monitored = "persistent://acme/shop/only-monitored";
  const std::string only_saved = "persistent://acme/shop/only-saved";
  history::History earlier;
  observe(earlier, kStart, {in_both, only_saved});
  history::History history;
  observe(history, kStart + kHour, {in_both, only_deleted, only_monitored});
  observe(history, kStart + kHour + kMinute, {in_both, only_monitored});
  REQUIRE(history.unpack_topic(only_deleted).has_value());
  topics::TopicRecord* record = history.table().find(in_both);
  record->backlog_bytes = 500;
  record->carry_over.is_healthy = true;

  history.restore(earlier.save());

  REQUIRE(history.table().find(in_both) == record);
  CHECK(record->history.seen_ms() == kStart);
  CHECK(record->backlog_bytes == 500);
  CHECK_FALSE(record->carry_over.is_healthy);  // its verdicts rest on the replaced history
  CHECK(history.table().find(only_monitored) != nullptr);
  CHECK_FALSE(history.unpack_topic(only_monitored).has_value());
  CHECK_FALSE(history.unpack_topic(only_deleted).has_value());
  CHECK(history.table().find(only_saved) == nullptr);
  CHECK(testing::find_cursor(history, only_saved, "sub").has_value());
  CHECK(history.size().topics == 2);
}

}  // namespace history_test
