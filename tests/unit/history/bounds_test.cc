// Tests that history stays within its limits under subscription churn and never evicts live cursors.
#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "history/history.h"
#include "support/catch.h"
#include "support/poll.h"
#include "support/topic_list.h"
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
  snapshot.topics.assign(topics.begin(), topics.end());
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
  history::History history(history::HistoryOptions{.max_removed = 500});
  std::size_t early_bytes = 0;
  for (int i = 0; i < 400; ++i) {
    const auto now = kStart + i * kMinute;
    poll(history, now,
         {topic_of(std::string(kTopic), with_old_cursor(numbered_names("s" + std::to_string(i) + "-", 50)), now)});
    CHECK(history.size().cursors <= 500 + 3 * 50 + 1);  // the limit plus live and just-deleted cursors
    if (i == 100) early_bytes = history.size().bytes;
  }
  CHECK(history.size().cursors >= 500);
  CHECK(history.size().bytes < early_bytes + early_bytes / 5);
  CHECK(testing::find_cursor(history, kTopic, "old")->position.first_read_ms == kStart);
  // The oldest deleted cursors were evicted first.
  CHECK_FALSE(testing::find_cursor(history, kTopic, "s100-7"));
  CHECK(testing::find_cursor(history, kTopic, "s395-7"));
}

TEST_CASE("constantly replaced topics keep the history bounded and do not evict a long-lived topic") {
  history::History history(history::HistoryOptions{.max_removed = 500});
  for (int i = 0; i < 3000; ++i) {
    const auto now = kStart + i * kMinute;
    poll(history, now,
         {topic_of(std::string(kTopic), {"old"}, now),
          topic_of("persistent://acme/shop/t" + std::to_string(i), numbered_names("s", 2), now)});
    CHECK(history.size().topics <= 500);
    CHECK(history.size().cursors <= 1000);
  }
  CHECK(history.size().bytes < 500 * 600);
  CHECK(testing::find_cursor(history, kTopic, "old")->position.first_read_ms == kStart);
  CHECK(testing::find_cursor(history, "persistent://acme/shop/t2990", "s1"));
}

TEST_CASE("deleted topics without cursors are also evicted") {
  history::History history(history::HistoryOptions{.max_removed = 100});
  for (int i = 0; i < 1000; ++i) {
    const auto now = kStart + i * kMinute;
    poll(history, now, {topic_of("persistent://acme/shop/t" + std::to_string(i), {}, now)});
    CHECK(history.size().topics <= 103);
  }
}

TEST_CASE("deleted cursors that had a finding are evicted last") {
  history::History history(history::HistoryOptions{.max_removed = 100});
  const std::string topic(kTopic);
  auto view = topic_of(topic, {"leftover"}, kStart);
  testing::Poll snapshot;
  snapshot.at_ms = kStart;
  snapshot.topics = {view};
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
  history::History history(history::HistoryOptions{.max_removed = 100});
  const std::string topic(kTopic);
  poll(history, kStart, {topic_of(topic, with_old_cursor(numbered_names("s", 1000)), kStart)});
  for (int i = 1; i < 4; ++i) poll(history, kStart + i * kMinute, {topic_of(topic, {"old"}, kStart + i * kMinute)});
  CHECK(history.size().cursors == 100 + 1);  // the limit and the live cursor
}

}  // namespace bounds_test
