// Which part a topic's backlog belongs to: that of its slowest cursor, also after a restart, when the sweep is all that
// is new.
#include "detect/rules/disk/stored.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "support/catch.h"

namespace stored_test {

using namespace tidemark;
using detect::Part;
using model::State;

namespace {

constexpr const char* kNs = "acme/shop";

struct StoredBench {
  model::CursorVerdict& cursor(State state, std::int64_t backlog, std::optional<model::Position> place) {
    auto& verdict = evaluation.emplace_back();
    verdict.state = state;
    verdict.backlog_entries = backlog;
    verdict.mark_delete = place;
    return verdict;
  }

  // Nobody read it since the restart: its place is the one that is remembered.
  void kept(State state, std::int64_t backlog, std::optional<model::Position> place) {
    cursor(State::kUnknown, backlog, place).last_state = state;
  }

  void observe() {
    topic.ns = kNs;
    topic.cursors.resize(evaluation.size());
    model::Snapshot snapshot;
    snapshot.at_ms = 1'790'000'100'000;
    snapshot.topics = {std::make_shared<model::TopicView>(topic)};
    detect::observe_stored(snapshot, evaluation, {}, figures);
  }

  std::optional<std::int64_t> figure(const std::string& name) const {
    const auto* series = figures.find(name);
    return series != nullptr ? std::optional(series->last_value()) : std::nullopt;
  }

  // Whose the topic's 100 bytes of backlog are.
  std::optional<Part> holder() {
    topic.total_bytes = topic.backlog_bytes = 100;
    observe();
    std::optional<Part> found;
    for (std::size_t i = 0; i < detect::kParts; ++i) {
      const auto part = static_cast<Part>(i);
      const auto bytes = figure(detect::part_name(part, kNs));
      if (!bytes) continue;
      CHECK(bytes == 100);
      CHECK_FALSE(found.has_value());
      found = part;
    }
    return found;
  }

  model::TopicView topic;
  std::vector<model::CursorVerdict> evaluation;
  history::TimeSeriesStore figures{10};
};

constexpr model::Position kFirst{7, 3};
constexpr model::Position kSecond{9, 1};

}  // namespace

TEST_CASE("a backlog belongs to the slowest cursor's part") {
  StoredBench bench;
  SECTION("by its place, whatever it acknowledged out of order") {
    bench.cursor(State::kLagging, 50, kSecond);
    bench.cursor(State::kAckHole, 3, kFirst);
    CHECK(bench.holder() == Part::kPinned);
  }
  SECTION("by the place that is remembered, as before the restart") {
    bench.cursor(State::kLagging, 50, kSecond);
    bench.kept(State::kAckHole, 3, kFirst);
    CHECK(bench.holder() == Part::kPinned);
  }
  SECTION("who is well and was not read lately holds nothing behind one that is not") {
    bench.cursor(State::kOk, 70, {});
    bench.kept(State::kAckHole, 3, kFirst);
    CHECK(bench.holder() == Part::kPinned);
  }
  SECTION("by what waits, where no place is known") {
    bench.cursor(State::kOk, 3, {});
    bench.cursor(State::kUnknown, 50, {});
    CHECK(bench.holder() == Part::kIdle);
  }
  SECTION("who was never read may be the slowest") {
    bench.cursor(State::kLagging, 50, kSecond);
    bench.cursor(State::kUnknown, 90, {});
    CHECK(bench.holder() == Part::kIdle);
  }
  SECTION("a reader is not asked") {
    bench.cursor(State::kLagging, 50, kSecond);
    bench.cursor(State::kOk, 90, kFirst).kind = model::CursorKind::kReader;
    CHECK(bench.holder() == Part::kLagging);
  }
}

// It counted as data on disks: a leak elsewhere was a small part of a growth that had not come to any bookie.
TEST_CASE("what was offloaded to tiered storage is on no bookie") {
  struct Row {
    std::optional<std::int64_t> total;  // empty: unloaded since before our start
    std::int64_t backlog;
    std::int64_t pinned;
    std::int64_t kept;
  };
  for (const auto& row : {Row{100, 100, 30, 0}, Row{100, 20, 20, 10}, Row{{}, 20, 20, 10}}) {
    StoredBench bench;
    bench.cursor(State::kAbandoned, 50, kFirst);
    bench.topic.loaded = row.total ? model::Loaded::kYes : model::Loaded::kNo;
    bench.topic.total_bytes = row.total;
    bench.topic.backlog_bytes = row.backlog;
    bench.topic.ledgers = model::Ledgers{{{7, 10, 70, {}, true}, {8, 10, 30, {}, false}}};
    bench.observe();
    CHECK(bench.figure(detect::stored_name(kNs)) == 30);
    CHECK(bench.figure(detect::part_name(Part::kPinned, kNs)) == row.pinned);
    CHECK(bench.figure(detect::part_name(Part::kKept, kNs)).value_or(0) == row.kept);
  }
}

TEST_CASE(
    "what a topic stores that was unloaded before our start is told by its metadata, and what it pins is remembered") {
  StoredBench bench;
  bench.kept(State::kAbandoned, 50, kFirst);
  bench.evaluation[0].pinned_bytes = 60;
  bench.topic.ledgers = model::Ledgers{{{7, 10, 30, {}, false}, {8, 10, 70, {}, false}}};
  SECTION("unloaded") {
    bench.topic.loaded = model::Loaded::kNo;
    bench.observe();
    CHECK(bench.figure(detect::stored_name(kNs)) == 100);
    CHECK(bench.figure(detect::part_name(Part::kPinned, kNs)) == 60);
    CHECK(bench.figure(detect::part_name(Part::kKept, kNs)) == 40);
  }
  SECTION("nobody knows whether it is") {
    bench.topic.loaded = model::Loaded::kUnknown;
    bench.observe();
    CHECK_FALSE(bench.figure(detect::stored_name(kNs)).has_value());
  }
  SECTION("the last ledger's size is not known") {
    bench.topic.loaded = model::Loaded::kNo;
    bench.topic.ledgers = model::Ledgers{{{7, 10, 30, {}, false}, {8, {}, {}, {}, false}}};
    bench.observe();
    CHECK_FALSE(bench.figure(detect::stored_name(kNs)).has_value());
  }
}

}  // namespace stored_test
