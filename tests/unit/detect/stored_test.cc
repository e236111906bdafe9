#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "support/catch.h"
#include "unit/detect/summarized.h"

namespace stored_test {

using namespace tidemark;
using model::State;
using results::StorageCause;

namespace {

constexpr const char* kNs = "acme/shop";

struct StoredBench {
  model::CursorVerdict& cursor(State state, std::int64_t backlog, std::optional<model::Position> position) {
    auto& verdict = evaluation.emplace_back();
    verdict.state = state;
    verdict.backlog_entries = backlog;
    verdict.mark_delete = position;
    return verdict;
  }

  // Adds a cursor whose state and position were restored from the history.
  void kept(State state, std::int64_t backlog, std::optional<model::Position> position) {
    cursor(State::kUnknown, backlog, position).last_state = state;
  }

  void observe() {
    topic.name = "persistent://acme/shop/orders";
    topic.ns = kNs;
    topic.cursors.resize(evaluation.size());
    testing::Poll snapshot;
    snapshot.at_ms = 1'790'000'100'000;
    snapshot.topics = {std::make_shared<model::TopicView>(topic)};
    totals = testing::summarized(snapshot, evaluation).totals().topics;
  }

  // Returns the category to which the topic's backlog is assigned.
  StorageCause holder() {
    topic.total_bytes = topic.backlog_bytes = 100;
    observe();
    CHECK(totals.stored[totals.stored.largest_cause()] == 100);
    return totals.stored.largest_cause();
  }

  model::TopicView topic;
  std::vector<model::CursorVerdict> evaluation;
  results::TopicTotals totals;
};

constexpr model::Position kFirst{7, 3};
constexpr model::Position kSecond{9, 1};

}  // namespace

TEST_CASE("a backlog is assigned to the category of the slowest cursor") {
  StoredBench bench;
  SECTION("positions take precedence over backlog sizes") {
    bench.cursor(State::kLagging, 50, kSecond);
    bench.cursor(State::kAckHole, 3, kFirst);
    CHECK(bench.holder() == StorageCause::kPinned);
  }
  SECTION("a restored position is used") {
    bench.cursor(State::kLagging, 50, kSecond);
    bench.kept(State::kAckHole, 3, kFirst);
    CHECK(bench.holder() == StorageCause::kPinned);
  }
  SECTION("a healthy cursor without a position does not outrank a stuck one") {
    bench.cursor(State::kOk, 70, {});
    bench.kept(State::kAckHole, 3, kFirst);
    CHECK(bench.holder() == StorageCause::kPinned);
  }
  SECTION("backlog sizes decide if no position is known") {
    bench.cursor(State::kOk, 3, {});
    bench.cursor(State::kUnknown, 50, {}).connection = model::Connection::kIdle;
    CHECK(bench.holder() == StorageCause::kIdle);
  }
  SECTION("an unknown cursor can be the slowest") {
    bench.cursor(State::kLagging, 50, kSecond);
    bench.cursor(State::kUnknown, 90, {}).connection = model::Connection::kIdle;
    CHECK(bench.holder() == StorageCause::kIdle);
  }
  SECTION("readers are ignored") {
    bench.cursor(State::kLagging, 50, kSecond);
    bench.cursor(State::kOk, 90, kFirst).kind = model::CursorKind::kReader;
    CHECK(bench.holder() == StorageCause::kLagging);
  }
}

TEST_CASE("offloaded ledgers do not count as stored on bookies") {
  struct Row {
    std::optional<std::int64_t> total;  // empty for an unloaded topic without stats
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
    CHECK(bench.totals.stored.total() == 30);
    CHECK(bench.totals.stored[StorageCause::kPinned] == row.pinned);
    CHECK(bench.totals.stored.acknowledged() == row.kept);
  }
}

TEST_CASE("the size of an unloaded topic without stats comes from its ledger metadata") {
  StoredBench bench;
  bench.kept(State::kAbandoned, 50, kFirst);
  bench.topic.ledgers = model::Ledgers{{{7, 10, 30, {}, false}, {8, 10, 70, {}, false}}};
  SECTION("all ledger sizes are known") {
    bench.topic.loaded = GENERATE(model::Loaded::kNo, model::Loaded::kUnknown);
    bench.observe();
    CHECK(bench.totals.stored.total() == 100);
    CHECK(bench.totals.stored[StorageCause::kPinned] == 88);
    CHECK(bench.totals.stored.acknowledged() == 12);
  }
  SECTION("the last ledger's size is not known") {
    bench.topic.loaded = model::Loaded::kNo;
    bench.topic.ledgers = model::Ledgers{{{7, 10, 30, {}, false}, {8, {}, {}, {}, false}}};
    bench.observe();
    CHECK(bench.totals.unknown_last_ledger == 1);
  }
}

}  // namespace stored_test
