#include "cleanup/what_if.h"

#include "retention/protection.h"
#include "support/build_evaluation.h"
#include "support/catch.h"
#include "unit/report/samples.h"

namespace what_if_test {

using namespace tidemark;
using namespace tidemark::cleanup;
using model::State;
using report_samples::kDay;

namespace {

const std::string kTopic = "persistent://acme/orders/events";

struct Cluster {
  testing::Poll snapshot;
  std::vector<model::CursorVerdict> verdicts;
  std::shared_ptr<model::TopicView> topic = std::make_shared<model::TopicView>();

  Cluster() {
    topic->name = kTopic;
    topic->ns = "acme/orders";
    topic->loaded = model::Loaded::kYes;
    topic->ledgers = model::Ledgers({{1, 10, 100, 1000, false}, {2, 10, 100, 2000, false}, {3, 0, 0, {}, false}});
    snapshot.topics.push_back(topic);
    auto& ns = snapshot.namespaces["acme/orders"];
    ns.policies_known = true;
    ns.retention = model::Retention{0, 0};
    snapshot.at_ms = 100 * kDay;
  }

  // Adds a subscription that has been inactive for `days` and is positioned at the start of `ledger`.
  void add(const std::string& name, State state, std::int64_t days, std::int64_t ledger = 1, int consumers = 0) {
    auto verdict = report_samples::cursor(topic->name, name, state);
    verdict.since_ms = snapshot.at_ms - days * kDay;
    verdict.consumers = consumers;
    verdicts.push_back(verdict);
    model::CursorView cursor;
    cursor.name = name;
    cursor.mark_delete = model::Position{ledger, -1};
    topic->cursors.push_back(cursor);
  }
  void pause(const std::string& name, std::int64_t days) {
    std::ranges::find(verdicts, std::string_view(name), &model::CursorVerdict::cursor)->longest_pause_ms = days * kDay;
  }

  // Adds the topic and the verdicts of `other`.
  void merge(const Cluster& other) {
    snapshot.topics.push_back(other.topic);
    verdicts.insert(verdicts.end(), other.verdicts.begin(), other.verdicts.end());
  }

  // Completes the verdicts from the topics as detect::evaluate() does, and runs the simulation.
  WhatIf simulate(std::int64_t days, std::size_t max_entries = SIZE_MAX) const {
    const auto marked = snapshot.with_marks();
    auto complete = verdicts;
    std::size_t next = 0;
    for (const auto& view : snapshot.topics) {
      const auto protections = retention::Protections(marked).against_expiration(*view);
      for (std::size_t i = 0; i < protections.size(); ++i, ++next) {
        complete.at(next).replicated = view->cursors[i].replicated;
        complete.at(next).expiration_protection = protections[i];
      }
    }
    return what_if(marked, testing::build_evaluation(complete, snapshot), Duration{days * kDay}, max_entries);
  }
};

}  // namespace

TEST_CASE("expiration affects inactive subscriptions and those that resumed after a longer pause") {
  Cluster cluster;
  cluster.add("gone", State::kAbandoned, 30);
  cluster.add("young", State::kIdle, 5, 2);
  cluster.add("monthly", State::kIdle, 20, 3);
  cluster.pause("monthly", 31);
  cluster.add("weekly", State::kOk, 0, 3, 1);
  cluster.pause("weekly", 7);
  const auto result = cluster.simulate(10);
  REQUIRE((result.deleted.size() == 2 && result.resumed.size() == 1 && result.expiring == 2));
  CHECK(result.deleted[0].subscription == "gone");
  CHECK(result.deleted[0].pause == Duration{30 * kDay});
  CHECK(result.deleted[0].frees.bytes == 100);
  CHECK(result.frees.bytes == 100);
  CHECK(result.resumed[0].subscription == "monthly");
  CHECK(result.resumed[0].pause == Duration{31 * kDay});
  CHECK((result.subscriptions == 4 && result.with_known_pauses == 2));
  SECTION("a shorter expiration time affects more subscriptions and frees more bytes") {
    const auto shorter = cluster.simulate(4);
    REQUIRE((shorter.deleted.size() == 3 && shorter.resumed.size() == 2 && shorter.expiring == 4));
    CHECK(shorter.resumed[0].subscription == "monthly");  // sorted by longest pause
    CHECK(shorter.frees.bytes == 200);
  }
  SECTION("a pause equal to the expiration time does not expire") {
    CHECK(cluster.simulate(30).deleted.empty());
    CHECK(cluster.simulate(31).resumed.empty());
  }
}

TEST_CASE("a subscription that resumed and is inactive again appears in both lists") {
  Cluster cluster;
  cluster.add("again", State::kAbandoned, 14);
  cluster.add("live", State::kOk, 0, 3, 1);
  cluster.pause("again", 3);
  for (const auto days : {2, 5}) {
    const auto result = cluster.simulate(days);
    REQUIRE((result.deleted.size() == 1 && result.expiring == 1));
    CHECK(result.deleted[0].pause == Duration{14 * kDay});
    CHECK(result.frees.bytes == 200);
    CHECK(result.resumed.size() == (days == 2 ? 1 : 0));
    CHECK(result.inactive_again == result.resumed.size());
  }
  CHECK(what_if_text(cluster.simulate(2))
            .starts_with(
                "An expiration of 2d would have deleted 1 of 2 subscriptions: 1 now inactive, which frees 200 B, "
                "and 1 that resumed later and would have lost backlog (1 of them inactive again).\n"));
  SECTION("it is not listed as deleted if its topic is unloaded") {
    cluster.topic->loaded = model::Loaded::kNo;
    const auto result = cluster.simulate(2);
    CHECK((result.resumed.size() == 1 && result.deleted.empty() && result.inactive_again == 0));
  }
}

TEST_CASE("limited lists keep their first entries and do not change the totals") {
  Cluster all;
  all.snapshot.topics.clear();
  for (std::int64_t i = 10; i < 30; ++i) {
    Cluster one;
    one.topic->name += std::to_string(i);
    one.topic->ledgers = model::Ledgers({{1, 10, 100 + i * 7 % 20, 1000, false}, {2, 0, 0, {}, false}});
    one.add("gone", State::kAbandoned, 30);
    all.merge(one);
  }
  auto expected = all.simulate(10);
  REQUIRE(expected.deleted.size() == 20);
  CHECK(expected.deleted[0].frees.bytes == 119);
  expected.deleted.resize(3);
  expected.omitted = 17;
  const auto limited = what_if_json(all.simulate(10, 3));
  CHECK(limited == what_if_json(expected));
  CHECK(limited.ends_with(R"("omitted":17})"));
}

TEST_CASE("a subscription on a partitioned topic counts once, with the bytes of all partitions") {
  Cluster all;
  all.snapshot.topics.clear();
  for (std::int64_t i = 0; i < 3; ++i) {
    Cluster one;
    one.topic->name += "-partition-" + std::to_string(i);
    one.add("gone", State::kAbandoned, 30 + i);
    one.add("monthly", State::kOk, 0, 3, 1);
    one.pause("monthly", 20 + i);
    all.merge(one);
  }
  const auto result = all.simulate(10);
  CHECK((result.subscriptions == 2 && result.expiring == 2 && result.with_known_pauses == 1));
  REQUIRE((result.deleted.size() == 1 && result.resumed.size() == 1));
  CHECK(result.deleted[0].topic == kTopic);
  CHECK(result.deleted[0].pause == Duration{32 * kDay});
  CHECK(result.deleted[0].pinned_bytes == 3000);
  CHECK(result.deleted[0].frees.bytes == 600);
  CHECK(result.frees.bytes == 600);
  CHECK(result.resumed[0].pause == Duration{22 * kDay});
  // Brokers expire each partition separately.
  CHECK(all.simulate(31).frees.bytes == 200);
}

TEST_CASE("a subscription that is silenced on one partition must not expire") {
  const auto silenced = GENERATE(0, 1);
  Cluster all;
  all.snapshot.topics.clear();
  for (int i = 0; i < 2; ++i) {
    Cluster one;
    one.topic->name += "-partition-" + std::to_string(i);
    one.add("kept", State::kAbandoned, 30);
    if (i == silenced) one.verdicts[0].silence = model::Silence{"needed", {}};
    all.merge(one);
  }
  const auto result = all.simulate(10);
  CHECK(result.must_keep == 1);
  CHECK(result.deleted.at(0).keep_reason == "needed");
}

// --what-if must agree with the expiration_at_risk rule.
TEST_CASE("a subscription whose longest pause is close to the expiration time is at risk") {
  Cluster cluster;
  cluster.add("weekly", State::kIdle, 2);
  cluster.pause("weekly", 6);
  const auto result = cluster.simulate(8);
  REQUIRE(result.at_risk.size() == 1);
  CHECK(result.at_risk[0].pause == Duration{6 * kDay});
  CHECK((result.expiring == 0 && result.frees.bytes == 0));
  CHECK(what_if_text(result).find("\nAt risk: ") != std::string::npos);
  CHECK(cluster.simulate(9).at_risk.empty());
  CHECK(cluster.simulate(5).at_risk.empty());  // listed as resumed instead
}

TEST_CASE("silenced subscriptions are marked in the result") {
  Cluster cluster;
  cluster.add("yearly", State::kAbandoned, 30);
  cluster.verdicts[0].silence = model::Silence{"read once a year", {}};
  const auto result = cluster.simulate(7);
  REQUIRE(result.deleted.size() == 1);
  CHECK(result.deleted[0].keep_reason == "read once a year");
  CHECK(result.must_keep == 1);
  const auto text = what_if_text(result);
  CHECK(text.find("Do not set this expiration time: it would delete 1 protected or silenced subscription.\n") !=
        std::string::npos);
  CHECK(text.find("; silenced: read once a year\n") != std::string::npos);
  CHECK(what_if_json(result).find(R"("silence":"read once a year")") != std::string::npos);
}

TEST_CASE("the text does not claim that deleting a protected subscription frees nothing") {
  Cluster cluster;
  cluster.add("inspector", State::kAbandoned, 30);
  CHECK(what_if_text(cluster.simulate(7)).find(", frees ") != std::string::npos);
  cluster.topic->name += "-DLQ";
  cluster.verdicts[0].topic = cluster.topic->name;
  const auto text = what_if_text(cluster.simulate(7));
  CHECK(text.find("; protected: ") != std::string::npos);
  CHECK(text.find(", frees ") == std::string::npos);
}

TEST_CASE("cursors that are not reported as deleted") {
  Cluster cluster;
  cluster.add("gone", State::kUnused, 30);
  SECTION("replicated subscriptions") {
    cluster.topic->cursors[0].replicated = true;
    CHECK(cluster.simulate(7).replicated == 1);
  }
  SECTION("subscriptions of unloaded topics") {
    cluster.topic->loaded = model::Loaded::kNo;
    CHECK(cluster.simulate(7).unloaded == 1);
  }
  SECTION("cursors that are not subscriptions") {
    cluster.verdicts[0].kind = model::CursorKind::kReplicator;
    CHECK(cluster.simulate(7).subscriptions == 0);
  }
  SECTION("subscriptions with a connected consumer") { cluster.verdicts[0].consumers = 1; }
  SECTION("subscriptions in the unknown state") { cluster.verdicts[0].state = State::kUnknown; }
  CHECK(cluster.simulate(7).deleted.empty());
}

TEST_CASE("the what-if result is rendered as text and JSON") {
  Cluster cluster;
  cluster.add(report_samples::hostile_name(), State::kAbandoned, 30);
  cluster.add("monthly", State::kIdle, 20, 3);
  cluster.pause("monthly", 31);
  const auto text = what_if_text(cluster.simulate(10));
  CHECK(
      text.starts_with("An expiration of 10d would have deleted 2 of 2 subscriptions: 2 now inactive, which frees 200 "
                       "B, and 1 that resumed later and would have lost backlog (1 of them inactive again).\n"));
  CHECK(text.find("[monthly]: idle, a pause of 31d; pins ") != std::string::npos);
  CHECK(text.find('\x1b') == std::string::npos);
  const auto json = what_if_json(cluster.simulate(10));
  CHECK(json.starts_with(
      R"({"expire_seconds":864000,"subscriptions":2,"expiring":2,"inactive_again":1,"protected_or_silenced":0,"with_known_pauses":1,"frees_bytes":200,"frees_bookie_bytes":200,"frees_offloaded_bytes":0,"frees_complete":true,"resumed":[{"topic":"persistent://acme/orders/events","subscription":"monthly","state":"idle","pause_seconds":2678400,)"));
}

}  // namespace what_if_test
