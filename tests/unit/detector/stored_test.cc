#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "support/catch.h"
#include "unit/detector/summarized.h"

namespace stored_test {

using namespace tidemark;
using model::Cause;
using model::State;

namespace {

constexpr const char* kNs = "acme/shop";

// Sums the storage of a topic from hand-written verdicts.
struct TopicStorage {
  model::CursorVerdict& add_cursor(State state, std::int64_t backlog, std::optional<model::Position> position) {
    auto& verdict = verdicts.emplace_back();
    verdict.state = state;
    verdict.consumer_gone = state == State::kAbandoned;
    verdict.backlog_entries = backlog;
    verdict.mark_delete = position;
    return verdict;
  }

  // Adds a cursor whose state and position were restored from the history.
  void add_restored_cursor(State state, std::int64_t backlog, std::optional<model::Position> position) {
    model::CursorVerdict& verdict = add_cursor(state, backlog, position);
    verdict.last_state = std::exchange(verdict.state, State::kUnknown);
  }

  void sum() {
    topic.name = "persistent://acme/shop/orders";
    topic.ns = kNs;
    topic.cursors.resize(verdicts.size());
    testing::Poll snapshot;
    snapshot.at_ms = 1'790'000'100'000;
    snapshot.topics = {std::make_shared<model::TopicView>(topic)};
    totals = testing::summarized(snapshot, verdicts).totals().topics;
  }

  // Returns the cause to which the topic's backlog is assigned.
  Cause backlog_cause() {
    topic.total_bytes = topic.backlog_bytes = 100;
    sum();
    const auto* largest = std::ranges::max_element(totals.stored.by_cause);
    CHECK(*largest == 100);
    return static_cast<Cause>(largest - totals.stored.by_cause.data());
  }

  model::TopicView topic;
  std::vector<model::CursorVerdict> verdicts;
  results::TopicTotals totals;
};

constexpr model::Position kFirst{7, 3};
constexpr model::Position kSecond{9, 1};

}  // namespace

TEST_CASE("a backlog is assigned to the cause of the slowest cursor") {
  TopicStorage storage;
  SECTION("positions take precedence over backlog sizes") {
    storage.add_cursor(State::kLagging, /*backlog=*/50, kSecond);
    storage.add_cursor(State::kAckHole, /*backlog=*/3, kFirst);
    CHECK(storage.backlog_cause() == Cause::kUnacknowledged);
  }
  SECTION("a restored position is used") {
    storage.add_cursor(State::kLagging, /*backlog=*/50, kSecond);
    storage.add_restored_cursor(State::kAckHole, /*backlog=*/3, kFirst);
    CHECK(storage.backlog_cause() == Cause::kUnacknowledged);
  }
  SECTION("a healthy cursor without a position does not outrank a stuck one") {
    storage.add_cursor(State::kOk, /*backlog=*/70, {});
    storage.add_restored_cursor(State::kAckHole, /*backlog=*/3, kFirst);
    CHECK(storage.backlog_cause() == Cause::kUnacknowledged);
  }
  SECTION("backlog sizes decide if no position is known") {
    storage.add_cursor(State::kOk, /*backlog=*/3, {});
    storage.add_cursor(State::kUnknown, /*backlog=*/50, {}).connection = model::Connection::kIdle;
    CHECK(storage.backlog_cause() == Cause::kUnread);
  }
  SECTION("an unknown cursor can be the slowest") {
    storage.add_cursor(State::kLagging, /*backlog=*/50, kSecond);
    storage.add_cursor(State::kUnknown, /*backlog=*/90, {}).connection = model::Connection::kIdle;
    CHECK(storage.backlog_cause() == Cause::kUnread);
  }
  SECTION("an old consumer count is ignored if the cursor's broker is unreachable") {
    auto& cursor = storage.add_cursor(State::kUnknown, /*backlog=*/50, kFirst);
    cursor.symptom = model::Symptom::kUnverified;
    cursor.consumers = 1;
    CHECK(storage.backlog_cause() == Cause::kBrokerUnread);
  }
  SECTION("readers are ignored") {
    storage.add_cursor(State::kLagging, /*backlog=*/50, kSecond);
    storage.add_cursor(State::kOk, /*backlog=*/90, kFirst).kind = model::CursorKind::kReader;
    CHECK(storage.backlog_cause() == Cause::kLagging);
  }
}

TEST_CASE("offloaded ledgers do not count as stored on bookies") {
  struct Row {
    std::optional<std::int64_t> total;  // empty for an unloaded topic without stats
    std::int64_t backlog;
    std::int64_t pinned;
    std::int64_t kept;
  };
  for (const auto& row : {Row{.total = 100, .backlog = 100, .pinned = 30, .kept = 0},
                          Row{.total = 100, .backlog = 20, .pinned = 20, .kept = 10},
                          Row{.total = {}, .backlog = 20, .pinned = 20, .kept = 10}}) {
    TopicStorage storage;
    storage.add_cursor(State::kAbandoned, /*backlog=*/50, kFirst);
    storage.topic.loaded = row.total ? model::Loaded::kYes : model::Loaded::kNo;
    storage.topic.total_bytes = row.total;
    storage.topic.backlog_bytes = row.backlog;
    storage.topic.ledgers = model::Ledgers{
        {{.id = 7, .entries = 10, .bytes = 70, .offloaded = true}, {.id = 8, .entries = 10, .bytes = 30}}};
    storage.sum();
    CHECK(storage.totals.stored.total() == 30);
    CHECK(storage.totals.stored[Cause::kLeak] == row.pinned);
    CHECK(storage.totals.stored.total() - storage.totals.stored.backlog() == row.kept);
  }
}

// Ledger 7 has entries of 3 bytes. The cursor has acknowledged four of them, which is 12 bytes.
TEST_CASE("the size of an unloaded topic without stats comes from its ledger metadata") {
  TopicStorage storage;
  storage.add_restored_cursor(State::kAbandoned, /*backlog=*/50, kFirst);
  storage.topic.ledgers =
      model::Ledgers{{{.id = 7, .entries = 10, .bytes = 30}, {.id = 8, .entries = 10, .bytes = 70}}};
  SECTION("all ledger sizes are known") {
    storage.topic.loaded = GENERATE(model::Loaded::kNo, model::Loaded::kUnknown);
    storage.sum();
    CHECK(storage.totals.stored.total() == 100);
    CHECK(storage.totals.stored[Cause::kLeak] == 88);
    CHECK(storage.totals.stored.total() - storage.totals.stored.backlog() == 12);
  }
  SECTION("the last ledger's size is not known") {
    storage.topic.loaded = model::Loaded::kNo;
    storage.topic.ledgers = model::Ledgers{{{.id = 7, .entries = 10, .bytes = 30}, {.id = 8}}};
    storage.sum();
    CHECK(storage.totals.unknown_last_ledger == 1);
  }
}

}  // namespace stored_test
