// Round-trip tests for the history encoding. Random input reveals any member that is missing from fields().
#include <limits>
#include <map>
#include <random>

#include "history/cursor/source.h"
#include "history/history.h"
#include "support/catch.h"
#include "support/poll.h"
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
  }
};

// Sets the fields that the evaluator normally sets.
void set_evaluation(CursorHistory& history, TimeMs now, std::int64_t number) {
  history.verdict.state = static_cast<model::State>(number % 9);
  history.verdict.severity = static_cast<model::Severity>(number % 3);
  history.verdict.drain = static_cast<model::Drain>(number % 3);
  history.verdict.state_since_ms = now - number;
  history.pinned.bytes = number * 1000;
  history.pinned.samples.add({.at = now, .value = number * 1000, .counter = 0}, Duration{kHour});
  history.backlog.check_backlog_counter({.at = now, .excess = number % 5 - 2, .behind = number, .acked = 0}, {},
                                        /*in_flight=*/0);
  const history::ExpiredCounter expired{now, 3, number};
  history.rules = {{expired, now - 1, now - 2}, {expired, number, 1, number, 2, now - 3}, {4, now - 4}};
  history.verdict.findings = {{"dangling_position", static_cast<model::Severity>(number % 3), now - number}};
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
      REQUIRE(history.cursors() == plain.cursors.size());
      REQUIRE(history.unpack_topic(topic->name).value().topic_level == plain.topic_level);
      for (const auto& [name, known] : plain.cursors) {
        INFO(name);
        REQUIRE(testing::find_cursor(history, topic->name, name) == known);
      }
    }
  }
}

TEST_CASE("extreme integers survive a round trip") {
  constexpr auto kMin = std::numeric_limits<std::int64_t>::min();
  constexpr auto kMax = std::numeric_limits<std::int64_t>::max();
  for (const auto number : {kMin, kMin + 1, std::int64_t{-1}, std::int64_t{0}, std::int64_t{1}, kMax}) {
    CursorHistory history;
    history.position.read_ms = kStart;
    history.position.first_read_ms = number;
    history.position.mark_delete = model::Position{number, -number - 1};
    history.coverage.use_end_ms = number / 2;
    history.pinned.bytes = number;
    history.pinned.reclaimable = history::ReclaimableBytes{number, {}};
    history.verdict.annotations = history::SubscriptionAnnotations{std::string(200, 'k'), "team-ä"};
    history.rules.ttl_overdue.expired.epoch = static_cast<std::uint64_t>(number);
    std::string bytes;
    history::Packer packer;
    packer.start(kStart);
    packer.begin();
    history.fields(packer);
    packer.end(bytes);
    history::Unpacker unpacker(bytes);
    unpacker.start(kStart);
    unpacker.begin();
    CursorHistory again;
    again.fields(unpacker);
    CHECK_FALSE(unpacker.failed());
    CHECK(unpacker.at_end());
    CHECK(again == history);
  }
}

TEST_CASE("a record with the maximum of 128 members survives a packing round trip") {
  history::Packer packer;
  packer.start(kStart);
  packer.begin();
  for (int i = 0; i < 128; ++i) packer.number(i % 3 == 0 ? i : 0);
  std::string bytes;
  packer.end(bytes);
  history::Unpacker unpacker(bytes);
  unpacker.start(kStart);
  unpacker.begin();
  for (int i = 0; i < 128; ++i) {
    std::int64_t number = -1;
    unpacker.number(number);
    CHECK(number == (i % 3 == 0 ? i : 0));
  }
  CHECK(unpacker.at_end());
  CHECK_FALSE(unpacker.failed());
}

TEST_CASE("truncated and corrupt records are decoded safely") {
  CursorHistory history;
  history.position.read_ms = kStart;
  history.position.mark_delete = model::Position{101, 19};
  for (int i = 0; i < 5; ++i) history.pauses.add(kStart + i * kDay, kStart + i * kDay, Duration{kHour});
  std::string bytes;
  history::Packer packer;
  packer.start(kStart);
  packer.begin();
  history.fields(packer);
  packer.end(bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    history::Unpacker unpacker(std::string_view(bytes).substr(0, size));
    unpacker.start(kStart);
    unpacker.begin();
    CursorHistory cut;
    cut.fields(unpacker);
    CHECK(unpacker.failed());
  }
  std::mt19937_64 rng(7);
  for (int round = 0; round < 20000; ++round) {
    auto damaged = bytes;
    damaged[rng() % damaged.size()] = static_cast<char>(rng());
    history::Unpacker unpacker(damaged);
    unpacker.start(kStart);
    unpacker.begin();
    CursorHistory any;
    any.fields(unpacker);
    CHECK(any.verdict.state <= model::State::kOk);
  }
}

}  // namespace packing_test
