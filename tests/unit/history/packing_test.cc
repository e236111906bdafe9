// Round-trip tests for the history encoding. Random input reveals any member that is missing from converter.cc.
#include <limits>
#include <map>
#include <random>

#include "history/cursor/source.h"
#include "history/history.h"
#include "history/state/packed_history.h"
#include "support/catch.h"
#include "support/poll.h"
#include "support/topic_list.h"
#include "unit/history/find_cursor.h"
#include "unit/history/random_topic.h"

namespace packing_test {

using namespace tidemark;
using namespace tidemark::testing;
using history::CursorHistory;

namespace {

// Reference implementation that never packs its history.
struct Unpacked {
  std::map<std::string, CursorHistory> cursors;
  history::TopicHistory topic_level;

  void observe(const model::TopicView& topic, TimeMs now, const history::DrainPolicies& drains) {
    topic_level.observe(topic, history::HistoryOptions{}.lag_window, 2 * model::Snapshot{}.interval);
    topic_level.seen_ms = now;
    for (const auto& cursor : topic.cursors) {
      if (cursor.kind == model::CursorKind::kReader) continue;
      auto& known = cursors[cursor.name];
      if (known.lifetime.removed_ms) known = CursorHistory{};
      known.observe({topic, cursor, now, drains}, {});
    }
    for (auto& [name, known] : cursors) {
      if (known.lifetime.seen_ms != now && !known.lifetime.removed_ms) known.lifetime.removed_ms = now;
    }
    std::erase_if(cursors, [&](const auto& item) {
      const CursorHistory& known = item.second;
      const TimeMs kept_for_ms = is_finding(known.verdict.state) ? kDay : 4 * kMinute;
      return known.lifetime.removed_ms && now - *known.lifetime.removed_ms >= kept_for_ms;
    });
  }
};

// Sets the fields that the evaluator normally sets.
void set_evaluation(CursorHistory& history, TimeMs now, std::int64_t number) {
  history.verdict.state = static_cast<model::State>(number % 9);
  history.verdict.severity = static_cast<model::Severity>(number % 3);
  history.verdict.drain = static_cast<model::Drain>(number % 3);
  history.verdict.state_since_ms = now - number;
  history.verdict.stuck_since_ms = now - 2 * number;
  history.commits = {now - 5, now - 6, {Duration{number}, Duration{0}}, now - 7, number % 2 == 0};
  history.pinned.bytes = number * 1000;
  history.pinned.samples.add({.at = now, .value = number * 1000, .counter = 0}, Duration{kHour});
  history.backlog.check_backlog_counter({.at = now, .excess = number % 5 - 2, .behind = number, .acked = 0}, {},
                                        /*in_flight=*/0);
  const history::ExpiredCounter expired{now, 3, number};
  history.rules = {{expired, now - 1, now - 2}, {expired, number, 1, number, 2, now - 3}, {4, now - 4}};
  history.verdict.findings = {
      {model::RuleId::kDanglingPosition, static_cast<model::Severity>(number % 3), now - number}};
}

}  // namespace

TEST_CASE("packing after every poll loses no history") {
  for (unsigned seed = 1; seed <= 20; ++seed) {
    RandomTopic generator(seed);
    history::History history;
    Unpacked plain;
    for (int poll = 0; poll < 200; ++poll) {
      const auto now = kStart + poll * 10 * kMinute;
      const auto topic = generator.at(now);
      const auto snapshot = snapshot_of(topic, now);
      INFO("seed " << seed << " poll " << poll);
      plain.observe(*topic, now, history::DrainPolicies{.ttl_seconds = 3600, .quota = model::BacklogQuota{}});
      {
        auto walk = testing::start_walk(history, snapshot);
        const auto seen = walk.observe(*topic);
        for (std::size_t i = 0; i < seen.cursors.size(); ++i) {
          if (seen.cursors[i] == nullptr) continue;
          set_evaluation(*seen.cursors[i], now, poll);
          set_evaluation(plain.cursors.at(topic->cursors[i].name), now, poll);
        }
      }
      REQUIRE(history.size().cursors == plain.cursors.size());
      REQUIRE(history.unpack_topic(topic->name).value().topic_level == plain.topic_level);
      for (const auto& [name, known] : plain.cursors) {
        INFO(name);
        REQUIRE(testing::find_cursor(history, topic->name, name) == known);
      }
    }
  }
}

namespace {

history::Topic topic_with(const CursorHistory& cursor) {
  history::Topic topic;
  topic.topic_level.seen_ms = kStart;
  topic.cursors = {{"sub", cursor}};
  return topic;
}

CursorHistory after_round_trip(const CursorHistory& cursor) {
  history::Topic topic;
  history::unpack(history::pack(topic_with(cursor)), topic);
  return topic.cursors.at(0).second;
}

// Returns the history of a topic whose one subscription has a consumer and no backlog in every poll.
history::Topic healthy_topic(int polls) {
  history::Topic topic = topic_with({});
  CursorBuilder seen;
  seen.cursor.consumers = 1;
  seen.cursor.backlog_entries = 0;
  for (int poll = 0; poll < polls; ++poll) {
    const TimeMs now = kStart + poll * kMinute;
    seen.cursor.consumers_at_ms = seen.cursor.backlog_at_ms = now;
    topic.topic_level.seen_ms = now;
    topic.cursors[0].second.observe({seen.topic, seen.cursor, now}, {});
  }
  return topic;
}

}  // namespace

TEST_CASE("extreme integers survive a round trip") {
  constexpr auto kMin = std::numeric_limits<std::int64_t>::min();
  constexpr auto kMax = std::numeric_limits<std::int64_t>::max();
  for (const auto number : {kMin, kMin + 1, std::int64_t{-2}, std::int64_t{0}, std::int64_t{1}, kMax}) {
    CursorHistory history;
    history.position.read_ms = kStart;
    history.position.first_read_ms = number;
    history.position.mark_delete = model::Position{number, ~number};
    history.coverage.use_end_ms = number / 4;
    history.pinned.bytes = number;
    history.pinned.reclaimable = history::ReclaimableBytes{number, {}};
    history.pinned.offloaded = {number, 1, 2};
    history.verdict.annotations = history::SubscriptionAnnotations{std::string(200, 'k'), "not UTF-8: \xff", true};
    history.rules.ttl_overdue.expired.epoch = static_cast<std::uint64_t>(number);
    CHECK(after_round_trip(history) == history);
  }
}

TEST_CASE("the time -1 is not mistaken for the time of the poll") {
  CursorHistory history;
  history.backlog.oldest_publish_ms = -1;
  CHECK(after_round_trip(history).backlog.oldest_publish_ms == -2);
}

TEST_CASE("every state and protection survives a round trip") {
  CursorHistory history;
  for (int state = 0; state <= static_cast<int>(model::State::kOk); ++state) {
    for (std::size_t protection = 0; protection < model::kProtections.size(); ++protection) {
      history.verdict.state = static_cast<model::State>(state);
      history.verdict.protection = static_cast<model::Protection>(protection);
      CHECK(after_round_trip(history) == history);
    }
  }
}

TEST_CASE("an unchanged healthy topic packs to the same few bytes in every poll") {
  topics::PackedHistory packed = history::pack(healthy_topic(/*polls=*/2));
  const history::Topic later = healthy_topic(/*polls=*/10);
  CHECK(packed.message().size() < 40);
  CHECK(packed.message() == history::pack(later).message());

  const topics::PackedHistory copy = packed;
  packed.mark_seen(*later.topic_level.seen_ms);
  history::Topic unpacked;
  history::unpack(packed, unpacked);
  CHECK(unpacked.cursors == later.cursors);
  CHECK(copy.seen_ms() == kStart + kMinute);
}

TEST_CASE("unpacking leaves nothing of the previous topic") {
  history::Topic topic = healthy_topic(/*polls=*/2);
  history::unpack(history::pack(topic_with({})), topic);
  CHECK(topic.cursors.at(0).second == CursorHistory{});
  history::unpack(topics::PackedHistory(), topic);
  CHECK(topic.cursors.empty());
  CHECK(topic.topic_level == history::TopicHistory{});
}

}  // namespace packing_test
