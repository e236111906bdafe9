// What rules other than the states found stands while nobody can tell, and only then.
#include "unit/detect/rules/topic_bench.h"

namespace retained_findings_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct Dangling : TopicBench {
  Dangling() {
    add("sub", {102, 5});
    add("zombie", {101, 5});
    poll(kStart);
    topic.cursors[0].mark_delete = model::Position{99, 5};
    REQUIRE(findings_of(poll(kStart + kMinute), kRule).size() == 1);
  }

  // As after a restart: the names are known, and no document was read yet.
  void forget_documents() {
    for (auto& cursor : topic.cursors) {
      const auto name = cursor.name;
      cursor = {};
      cursor.name = name;
    }
    topic.loaded = model::Loaded::kUnknown;
    topic.ledgers = {};
    topic.stats_at_ms = topic.internal_at_ms = 0;
    snapshot.topics = {std::make_shared<model::TopicView>(topic)};
  }

  static constexpr const char* kRule = "dangling_position";
};

std::vector<model::Finding> of_topic(const model::Evaluation& evaluation) {
  return findings_of(evaluation, "held_without_cursor");
}

}  // namespace

TEST_CASE("what was found of a cursor stands while its documents are too old to tell, marked stale") {
  Dangling bench;
  for (const auto at : {kStart + kDay, kStart + 2 * kDay}) {
    const auto found = findings_of(bench.again(at), Dangling::kRule);
    REQUIRE(found.size() == 1);
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(found[0].cursor == "sub");
    CHECK(found[0].subject == bench.topic.name + " [sub]");
    CHECK(found[0].ns == bench.topic.ns);
    CHECK(fact<bool>(found[0], "stale") == true);
  }
  SECTION("read again, it is as found anew") {
    const auto found = findings_of(bench.poll(kStart + 3 * kDay), Dangling::kRule);
    REQUIRE(found.size() == 1);
    CHECK_FALSE(fact<bool>(found[0], "stale").has_value());
  }
  SECTION("or over, and does not come back") {
    bench.topic.cursors[0].mark_delete = model::Position{102, 7};
    CHECK(findings_of(bench.poll(kStart + 3 * kDay), Dangling::kRule).empty());
    CHECK(findings_of(bench.again(kStart + 4 * kDay), Dangling::kRule).empty());
  }
  SECTION("its cursor went") {
    bench.topic.cursors.erase(bench.topic.cursors.begin());
    CHECK(findings_of(bench.poll(kStart + 3 * kDay), Dangling::kRule).empty());
  }
}

TEST_CASE("what was found stands over a restart, before any document of its topic came") {
  Dangling bench;
  bench.forget_documents();
  const auto found = findings_of(bench.again(kStart + kHour), Dangling::kRule);
  REQUIRE(found.size() == 1);
  CHECK(fact<bool>(found[0], "stale") == true);
}

TEST_CASE("what was found ends with the load, whose cursors may be unknown for ever") {
  Dangling bench;
  bench.topic.loaded = model::Loaded::kNo;
  for (auto& cursor : bench.topic.cursors) cursor.position_is_lower_bound = true;
  const auto evaluation = bench.poll(kStart + kHour);
  CHECK(evaluation.cursors.at(0).state == model::State::kUnknown);
  CHECK(findings_of(evaluation, Dangling::kRule).empty());
}

TEST_CASE("an exception silences what is kept as it did before") {
  Dangling bench;
  bench.limits.silences = {{" \\[sub\\]$", {"known", {}}}};
  const auto found = findings_of(bench.again(kStart + kDay), Dangling::kRule);
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kInfo);
}

TEST_CASE("what was found of a topic stands while none of its cursors can be told") {
  TopicBench bench;
  bench.add("sub", {103, 49});
  bench.topic.ledgers = model::Ledgers{{{103, 50, 500, {}, false}}};
  bench.topic.last_ledger_created_ms = kStart - 5 * kHour;
  bench.snapshot.defaults.max_rollover_minutes = 240;
  auto found = of_topic(bench.poll(kStart));
  REQUIRE(found.size() == 1);
  const auto severity = found[0].severity;
  SECTION("too old to tell") {
    bench.limits.held_min_bytes = 501;  // whatever a rule would say of documents that are that old
    found = of_topic(bench.again(kStart + kDay));
    REQUIRE(found.size() == 1);
    CHECK(found[0].severity == severity);
    CHECK(fact<bool>(found[0], "stale") == true);
  }
  SECTION("one of them can be") {
    bench.limits.held_min_bytes = 501;
    CHECK(of_topic(bench.poll(kStart + kDay)).empty());
  }
}

TEST_CASE("what sweeps alone tell is not kept for the sake of documents") {
  TopicBench bench;
  bench.add("sub", {102, 9});
  const auto topic = bench.poll(kStart);
  bench.snapshot.topics = {std::make_shared<model::TopicView>(bench.topic)};
  history::LastFinding grew{"growth_without_publishers", model::Severity::kInfo, kStart};
  {
    history::History::Walk walk(bench.history, bench.snapshot);
    walk.observe(bench.topic).topic.whole.last_findings = {grew};
  }
  CHECK(findings_of(bench.again(kStart + kDay), grew.rule).empty());
}

}  // namespace retained_findings_test
