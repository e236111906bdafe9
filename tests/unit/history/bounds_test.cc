// Tests that history stays within its limits under subscription churn and never evicts live cursors.
#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "history/history.h"
#include "support/catch.h"
#include "support/poll.h"
#include "unit/builders/cursor_builder.h"
#include "unit/history/find_cursor.h"

namespace bounds_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr std::string_view kTopic = "persistent://acme/shop/orders";

std::shared_ptr<model::TopicView> topic_of(const std::string& name, std::vector<std::string> cursors, TimeMs now) {
  CursorBuilder seen;
  seen.at(now);
  auto topic = std::make_shared<model::TopicView>(seen.topic);
  topic->name = name;
  topic->internal_stats_at_ms = now;
  std::sort(cursors.begin(), cursors.end());
  for (auto& cursor : cursors) {
    seen.cursor.name = cursor;
    topic->cursors.push_back(seen.cursor);
  }
  return topic;
}

// Simulates one evaluation that gives every cursor the same state.
void poll(history::History& history, TimeMs now, const std::vector<std::shared_ptr<model::TopicView>>& topics,
          model::State state = model::State::kIdle) {
  testing::Poll snapshot;
  snapshot.at_ms = now;
  {
    auto walk = testing::start_walk(history, snapshot);
    for (const auto& topic : topics) {
      for (auto* cursor : walk.observe(*topic).cursors) {
        cursor->verdict.state = state;
      }
    }
  }
  history.for_each_missing(now, [now](std::string_view, history::Topic& past) {
    for (auto& [name, cursor] : past.cursors) {
      if (!cursor.lifetime.removed_ms) cursor.lifetime.removed_ms = now;
    }
  });
  history.evict_expired(now);
}

std::vector<std::string> numbered_names(const std::string& front, std::size_t count) {
  std::vector<std::string> result;
  for (std::size_t i = 0; i < count; ++i) result.push_back(front + std::to_string(i));
  return result;
}

std::vector<std::string> with_old_cursor(std::vector<std::string> cursors) {
  cursors.emplace_back("old");
  return cursors;
}

}  // namespace

TEST_CASE("constantly replaced cursors keep the history bounded and do not evict a long-lived cursor") {
  history::History history(history::HistoryOptions{.max_bytes = 1 << 20, .max_removed = 500});
  std::size_t early_bytes = 0;
  for (int i = 0; i < 400; ++i) {
    const auto now = kStart + i * kMinute;
    poll(history, now,
         {topic_of(std::string(kTopic), with_old_cursor(numbered_names("s" + std::to_string(i) + "-", 50)), now)});
    CHECK(history.cursors() <= 500 + 3 * 50 + 1);  // the limit plus live and just-deleted cursors
    if (i == 100) early_bytes = history.bytes();
  }
  CHECK(history.cursors() >= 500);
  CHECK(history.bytes() < early_bytes + early_bytes / 5);
  CHECK(testing::find_cursor(history, kTopic, "old")->position.first_read_ms == kStart);
  const auto overflow = history.take_overflow_counts();
  CHECK(overflow.evicted > 400 * 50 - 500 - 200);
  CHECK(overflow.cursors == 0);
  // The oldest deleted cursors were evicted first.
  CHECK_FALSE(testing::find_cursor(history, kTopic, "s100-7"));
  CHECK(testing::find_cursor(history, kTopic, "s395-7"));
}

TEST_CASE("constantly replaced topics keep the history bounded and do not evict a long-lived topic") {
  history::History history(history::HistoryOptions{.max_bytes = 1 << 20, .max_removed = 500});
  for (int i = 0; i < 3000; ++i) {
    const auto now = kStart + i * kMinute;
    poll(history, now,
         {topic_of(std::string(kTopic), {"old"}, now),
          topic_of("persistent://acme/shop/t" + std::to_string(i), numbered_names("s", 2), now)});
    CHECK(history.topics() <= 500);
    CHECK(history.cursors() <= 1000);
  }
  CHECK(history.bytes() < 500 * 600);
  CHECK(testing::find_cursor(history, kTopic, "old")->position.first_read_ms == kStart);
  CHECK(testing::find_cursor(history, "persistent://acme/shop/t2990", "s1"));
}

TEST_CASE("deleted topics without cursors are also evicted") {
  history::History history(history::HistoryOptions{.max_bytes = 1 << 20, .max_removed = 100});
  for (int i = 0; i < 1000; ++i) {
    const auto now = kStart + i * kMinute;
    poll(history, now, {topic_of("persistent://acme/shop/t" + std::to_string(i), {}, now)});
    CHECK(history.topics() <= 103);
  }
}

TEST_CASE("deleted cursors that had a finding are evicted last") {
  history::History history(history::HistoryOptions{.max_bytes = 1 << 20, .max_removed = 100});
  const std::string topic(kTopic);
  auto view = topic_of(topic, {"leftover"}, kStart);
  testing::Poll snapshot;
  snapshot.at_ms = kStart;
  testing::start_walk(history, snapshot).observe(*view).cursors[0]->verdict.state = model::State::kAbandoned;
  for (int i = 1; i < 200; ++i) {
    const auto now = kStart + i * kMinute;
    poll(history, now, {topic_of(topic, numbered_names("s" + std::to_string(i) + "-", 20), now)}, model::State::kOk);
  }
  CHECK(testing::find_cursor(history, kTopic, "leftover").value().lifetime.removed_ms == kStart + kMinute);
  // After a day the deleted cursor is no longer reported and loses its priority.
  for (int i = 0; i < 10; ++i) {
    const auto now = kStart + 2 * kDay + i * kMinute;
    poll(history, now, {topic_of(topic, numbered_names("z" + std::to_string(i) + "-", 20), now)});
  }
  CHECK_FALSE(testing::find_cursor(history, kTopic, "leftover"));
}

TEST_CASE("cursors deleted in the same poll are evicted down to the limit") {
  history::History history(history::HistoryOptions{.max_bytes = 1 << 20, .max_removed = 100});
  const std::string topic(kTopic);
  poll(history, kStart, {topic_of(topic, with_old_cursor(numbered_names("s", 1000)), kStart)});
  for (int i = 1; i < 4; ++i) poll(history, kStart + i * kMinute, {topic_of(topic, {"old"}, kStart + i * kMinute)});
  CHECK(history.cursors() == 100 + 1);  // the limit and the live cursor
  CHECK(history.take_overflow_counts().evicted == 900);
}

TEST_CASE("new cursors are untracked while the memory limit is reached") {
  constexpr std::size_t kMax = 20000;
  history::History history(history::HistoryOptions{.max_bytes = kMax, .max_removed = 0});
  const std::string topic(kTopic);
  poll(history, kStart, {topic_of(topic, {"old"}, kStart)});
  TimeMs now = kStart;
  std::vector<std::string> listed{"old"};
  for (int i = 1; i < 60; ++i) {
    now = kStart + i * kMinute;
    for (auto& name : numbered_names("s" + std::to_string(100 + i) + "-", 20)) listed.push_back(name);
    poll(history, now,
         {topic_of(topic, listed, now), topic_of("persistent://acme/shop/t" + std::to_string(i), {"s"}, now)});
    CHECK(history.bytes() <= kMax + kMax / 5);  // tracked cursors may still grow
  }
  const auto dropped_counts = history.take_overflow_counts();
  CHECK(dropped_counts.cursors > 1000);
  CHECK(dropped_counts.topics > 0);
  CHECK(testing::find_cursor(history, topic, "old")->position.first_read_ms == kStart);
  CHECK(testing::find_cursor(history, topic, "s101-0")->position.first_read_ms == kStart + kMinute);
  CHECK_FALSE(testing::find_cursor(history, topic, "s159-0"));

  testing::Poll snapshot;
  snapshot.at_ms = now + kMinute;
  const auto view = topic_of(topic, listed, snapshot.at_ms);
  {
    auto walk = testing::start_walk(history, snapshot);
    const auto seen = walk.observe(*view).cursors;
    REQUIRE(seen.size() == listed.size());
    CHECK(seen.back()->lifetime.untracked);
    CHECK(seen.back()->position.first_read_ms == snapshot.at_ms);  // an untracked cursor is new in every poll
    CHECK_FALSE(seen.front()->lifetime.untracked);
  }
  CHECK(history.take_unrestored_count() < listed.size());  // untracked cursors do not trigger Prometheus queries

  // Deleting most cursors frees memory for the remaining ones.
  for (int i = 2; i < 6; ++i) {
    now += kMinute;
    poll(history, now, {topic_of(topic, {"old", "s159-0"}, now)});
  }
  CHECK(testing::find_cursor(history, topic, "s159-0"));
  history.take_overflow_counts();
  poll(history, now + kMinute, {topic_of(topic, {"old", "s159-0"}, now + kMinute)});
  CHECK(history.take_overflow_counts().cursors == 0);
}

TEST_CASE("a topic that does not fit in the history uses no memory and is counted as overflow in every poll") {
  history::History history(history::HistoryOptions{.max_bytes = 0, .max_removed = 10});
  for (int i = 0; i < 3; ++i) poll(history, kStart + i * kMinute, {topic_of(std::string(kTopic), {"a", "b"}, kStart)});
  CHECK(history.topics() == 0);
  CHECK(history.bytes() == 0);
  const auto dropped_counts = history.take_overflow_counts();
  CHECK(dropped_counts.topics == 3);
  CHECK(dropped_counts.cursors == 6);
}

TEST_CASE("a full history evicts deleted cursors to make room for existing cursors") {
  history::History history(history::HistoryOptions{.max_bytes = 20000, .max_removed = 100000});
  const std::string topic(kTopic);
  poll(history, kStart + kMinute, {topic_of(topic, numbered_names("first-", 400), kStart + kMinute)});
  CHECK(history.take_overflow_counts().cursors > 0);
  TimeMs now = kStart + kMinute;
  for (int i = 0; i < 20; ++i) {
    now += kMinute;
    poll(history, now, {topic_of(topic, numbered_names("second-", 400), now)});
  }
  const auto known = history.unpack_topic(topic)->cursors;
  const auto of_second =
      std::count_if(known.begin(), known.end(), [](const auto& entry) { return entry.first.starts_with("second-"); });
  CHECK(of_second == 400);
  CHECK(history.bytes() < 25000);
}

}  // namespace bounds_test
