#include <optional>
#include <vector>

#include "support/catch.h"
#include "support/evaluate.h"
#include "unit/history/topics.h"

namespace removed_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::State;

namespace {

constexpr TimeMs kBegin = kStart + 20 * kDay;

// Three abandoned cursors: `slow` in ledger 101, `middle` in 102 and `ahead` in 103. Ledger 104 is open.
struct CleanUp {
  detect::Thresholds thresholds;
  OneCursor seen;
  std::vector<model::CursorView> cursors;
  history::History history;
  TimeMs now = kBegin;

  CleanUp() {
    seen.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false},
                                         {102, 100, 1000, {}, false},
                                         {103, 100, 1000, {}, false},
                                         {104, 50, 500, {}, false}}};
    add("ahead", {103, 19});
    add("middle", {102, 19});
    add("slow", {101, 19});
    const auto evaluation = evaluate();
    for (const auto& cursor : evaluation.cursors) REQUIRE(cursor.state == State::kAbandoned);
    REQUIRE(evaluation.cursors.at(0).topic_reclaimable_bytes == 3000);
  }

  void add(const std::string& name, model::Position position) {
    auto cursor = seen.at(now, position).cursor;
    cursor.name = name;
    cursor.flow_ms = kStart;
    cursors.push_back(cursor);
  }

  void remove(const std::string& name) {
    std::erase_if(cursors, [&](const auto& cursor) { return cursor.name == name; });
  }

  // Deletes all ledgers up to and including `ledger` before the next poll.
  void trim(std::int64_t ledger) {
    auto list = seen.topic.ledgers.list();
    seen.topic.deleted_ledgers.clear();
    std::erase_if(list, [&](const auto& item) {
      if (item.id > ledger) return false;
      seen.topic.deleted_ledgers.push_back(item);
      return true;
    });
    seen.topic.ledgers = model::Ledgers(list);
  }

  testing::Evaluated evaluate(bool listed = true) {
    testing::Poll snapshot;
    snapshot.at_ms = now;
    snapshot.version = "4.0.7";
    auto& ns = snapshot.namespaces["acme/shop"];
    ns.policies_known = true;
    ns.retention = model::Retention{0, 0};
    ns.ttl_seconds = 0;
    for (auto& cursor : cursors) {
      cursor.position_at_ms = cursor.consumers_at_ms = cursor.stats_at_ms = cursor.backlog_at_ms = now;
    }
    auto topic = std::make_shared<model::TopicView>(seen.topic);
    topic->broker_stats_at_ms = topic->internal_at_ms = now;
    topic->cursors = cursors;
    if (listed) snapshot.topics = {topic};
    seen.topic.deleted_ledgers.clear();
    now += kMinute;
    const auto patterns = detect::Patterns::compile(thresholds);
    REQUIRE(patterns.has_value());
    return testing::evaluate(snapshot, history, *patterns, thresholds);
  }
};

const model::RemovedCursor& removal_of(const results::Evaluation& evaluation, std::string_view cursor) {
  for (const auto& removed : evaluation.removed) {
    if (removed.cursor == cursor) return removed;
  }
  throw std::runtime_error("cursor is not listed as removed: " + std::string(cursor));
}

void check(const results::Evaluation& evaluation, const std::string& cursor, std::int64_t due, std::int64_t freed) {
  INFO(cursor);
  const auto& removal = removal_of(evaluation, cursor);
  CHECK(removal.removed_reclaimable_bytes == due);
  CHECK(removal.freed_bytes == freed);
  CHECK(removal.freed_open_bytes == 0);
}

}  // namespace

TEST_CASE("a partial cleanup frees the ledgers before the slowest remaining cursor") {
  CleanUp bench;
  SECTION("remove the slowest cursor") {
    bench.remove("slow");
    const auto evaluation = bench.evaluate();
    check(evaluation, "slow", 1000, 0);
    CHECK(removal_of(evaluation, "slow").topic_reclaimable_bytes == 3000);
    bench.trim(101);
    check(bench.evaluate(), "slow", 1000, 1000);
  }
  SECTION("remove the two slowest cursors") {
    bench.remove("slow");
    bench.remove("middle");
    bench.trim(102);
    const auto evaluation = bench.evaluate();
    check(evaluation, "slow", 2000, 2000);
    check(evaluation, "middle", 2000, 2000);
  }
  SECTION("remove cursors that are ahead of a remaining one") {
    bench.remove("middle");
    bench.remove("ahead");
    const auto evaluation = bench.evaluate();
    check(evaluation, "middle", 0, 0);
    check(evaluation, "ahead", 0, 0);
    bench.remove("slow");
    check(bench.evaluate(), "slow", 3000, 0);
    bench.trim(103);
    const auto after = bench.evaluate();
    check(after, "slow", 3000, 3000);
    check(after, "middle", 3000, 3000);
  }
}

TEST_CASE("successive removals each count from their own removal time") {
  CleanUp bench;
  bench.remove("slow");
  const bool trimmed_at_once = GENERATE(true, false);
  if (trimmed_at_once) bench.trim(101);
  check(bench.evaluate(), "slow", 1000, trimmed_at_once ? 1000 : 0);
  bench.remove("middle");
  auto evaluation = bench.evaluate();
  check(evaluation, "slow", 2000, trimmed_at_once ? 1000 : 0);
  check(evaluation, "middle", 1000, 0);
  bench.trim(101);  // this ledger is credited to the first removal
  check(bench.evaluate(), "middle", 1000, 0);
  bench.trim(102);
  evaluation = bench.evaluate();
  check(evaluation, "slow", 2000, 2000);
  check(evaluation, "middle", 1000, 1000);
}

TEST_CASE("a cursor that becomes active again is no longer tracked for cleanup") {
  CleanUp bench;
  bench.cursors.at(1).consumers = 1;
  CHECK(bench.evaluate().cursors.at(0).topic_reclaimable_bytes == 1000);
  bench.remove("slow");
  bench.remove("ahead");
  check(bench.evaluate(), "slow", 1000, 0);
  bench.remove("middle");
  const auto evaluation = bench.evaluate();
  CHECK(evaluation.removed.size() == 2);
}

TEST_CASE("predicted bytes are unknown if ledger sizes are unknown") {
  CleanUp bench;
  auto list = bench.seen.topic.ledgers.list();
  for (auto& ledger : list) ledger.bytes.reset();
  bench.seen.topic.ledgers = model::Ledgers(list);
  bench.evaluate();
  bench.remove("slow");
  CHECK_FALSE(removal_of(bench.evaluate(), "slow").removed_reclaimable_bytes);
}

TEST_CASE("a deleted topic reports its open ledger separately") {
  CleanUp bench;
  SECTION("with its last subscription") { bench.cursors.clear(); }
  SECTION("after its last subscription") {
    bench.cursors.clear();
    check(bench.evaluate(), "slow", 3000, 0);
    bench.trim(101);
    check(bench.evaluate(), "slow", 3000, 1000);
  }
  SECTION("with a new last ledger, which is small") {
    bench.cursors.clear();
    bench.seen.topic.ledgers =
        model::Ledgers{{{103, 100, 1000, {}, false}, {104, 50, 500, {}, false}, {105, 1, 10, {}, false}}};
    bench.seen.topic.deleted_ledgers = {{101, 100, 1000, {}, false}, {102, 100, 1000, {}, false}};
    bench.evaluate();
    const auto evaluation = bench.evaluate(false);
    const auto& removal = removal_of(evaluation, "slow");
    CHECK(removal.freed_bytes == 3510);
    CHECK(removal.freed_open_bytes == 10);
    return;
  }
  for (int poll = 0; poll < 2; ++poll) {
    const auto evaluation = bench.evaluate(false);
    CHECK(evaluation.removed.size() == 3);
    for (const auto* name : {"slow", "middle", "ahead"}) {
      const auto& removal = removal_of(evaluation, name);
      CHECK(removal.removed_reclaimable_bytes == 3000);
      CHECK(removal.freed_bytes == 3500);
      CHECK(removal.freed_open_bytes == 500);
    }
  }
}

TEST_CASE("a deleted unloaded topic has no open ledger") {
  CleanUp bench;
  bench.seen.topic.loaded = model::Loaded::kNo;
  bench.evaluate();
  const auto evaluation = bench.evaluate(false);
  CHECK(removal_of(evaluation, "slow").freed_open_bytes == 0);
}

TEST_CASE("reusing a cursor name keeps the removal record") {
  CleanUp bench;
  bench.remove("slow");
  bench.evaluate();
  for (int time = 0; time < 3; ++time) {
    bench.add("slow", {104, 49});
    bench.cursors.back().flow_ms.reset();
    bench.trim(101);
    const auto evaluation = bench.evaluate();
    CHECK(evaluation.removed.size() == 1);
    check(evaluation, "slow", 1000, 1000);
    CHECK(evaluation.cursors.at(2).state != State::kAbandoned);
    bench.remove("slow");
    bench.evaluate();
  }
}

TEST_CASE("the removal of a silenced cursor is tracked") {
  CleanUp bench;
  bench.thresholds.silences = {{" \\[slow\\]$", {"read once a year", {}}}};
  bench.evaluate();
  SECTION("remove only the silenced cursor") {
    bench.remove("slow");
    bench.trim(101);
    check(bench.evaluate(), "slow", 1000, 1000);
  }
  SECTION("keep the silenced cursor") {
    bench.remove("middle");
    check(bench.evaluate(), "middle", 0, 0);
  }
}

}  // namespace removed_test
