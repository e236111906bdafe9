// Property tests of ActivityEvidence on random facts. A fact is either a use of the cursor by a client, or a quiet
// period without any use. Times are small integers, so that facts often touch or overlap.
#include "history/cursor/evidence.h"

#include <algorithm>
#include <random>
#include <vector>

#include "history/state/packed_history.h"
#include "support/catch.h"

namespace evidence_test {

using namespace tidemark;
using history::ActivityEvidence;
using history::Certainty;

namespace {

constexpr TimeMs kNow = 40;
constexpr unsigned kSeeds = 3000;
// ActivityEvidence stores only a few separate quiet periods. Four of this length do not fit before kNow, so it never
// has to drop one.
constexpr TimeMs kLongPeriod = 10;

struct SourcedFacts {
  history::Facts facts;
  history::SourceId source;
};

struct RandomFacts {
  std::mt19937 rng;
  std::vector<SourcedFacts> all;
  OptionalTime backlog_ms;

  explicit RandomFacts(unsigned seed, TimeMs min_length = kLongPeriod) : rng(seed) {
    for (auto i = roll(1, 60 / min_length); i > 0; --i) {
      const auto from = roll(1, kNow - min_length);
      const history::InactivePeriod quiet{from, from + roll(min_length, 3 * min_length),
                                          static_cast<Certainty>(roll(0, 2))};
      all.push_back({{.quiet = {quiet}}, source()});
    }
    for (auto i = roll(0, 2); i > 0; --i) all.push_back(use());
    std::ranges::shuffle(all, rng);
    if (roll(0, 1) == 1) backlog_ms = roll(1, kNow);
  }

  TimeMs roll(TimeMs min, TimeMs max) { return std::uniform_int_distribution<TimeMs>(min, max)(rng); }
  history::SourceId source() { return static_cast<history::SourceId>(roll(0, 3)); }
  SourcedFacts use() {
    history::Use use{roll(1, kNow)};
    if (roll(0, 1) == 1) use.latest = *use.earliest + roll(0, 5);
    return {{.uses = {use}}, source()};
  }

  ActivityEvidence merged() const {
    ActivityEvidence evidence;
    for (const auto& one : all) evidence.add(one.facts, one.source, kNow);
    return evidence;
  }
  history::SourcedInactivity inactivity() const { return merged().inactivity(kNow, backlog_ms); }

  // Computes the inactivity age by brute force. Steps back from kNow while a quiet period of at least the certainty
  // `weakest` covers the millisecond, and no use may have happened in or after it.
  TimeMs brute_force_age(Certainty weakest, TimeMs limit = 0) const {
    for (auto at = kNow;; --at) {
      bool is_quiet = false;
      bool may_be_used = false;
      for (const auto& one : all) {
        for (const auto& quiet : one.facts.quiet)
          is_quiet |= quiet.certainty <= weakest && *quiet.from < at && at <= *quiet.to;
        for (const auto& use : one.facts.uses) may_be_used |= use.latest.value_or(*use.earliest) >= at;
      }
      if (!is_quiet || may_be_used || at <= limit) return kNow - at;
    }
  }
  TimeMs brute_force_estimated_age() const {
    return std::max(brute_force_age(Certainty::kLikely),
                    brute_force_age(Certainty::kNoTraffic, backlog_ms.value_or(0)));
  }
};

TimeMs age(OptionalTime since) { return kNow - since.value_or(kNow); }

void require_ages_not_increased(const model::Inactivity& after, const model::Inactivity& before) {
  REQUIRE(age(after.since_ms) <= age(before.since_ms));
  REQUIRE(age(after.confirmed_since_ms) <= age(before.confirmed_since_ms));
}

}  // namespace

TEST_CASE("the inactivity age matches a brute-force calculation for random activity evidence") {
  unsigned estimates = 0;
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    const RandomFacts facts(seed);
    const auto found = facts.inactivity();
    REQUIRE(age(found.confirmed_since_ms) == facts.brute_force_age(Certainty::kProven));
    REQUIRE(age(found.since_ms) == facts.brute_force_estimated_age());
    if (is_before(found.since_ms, found.confirmed_since_ms)) ++estimates;
  }
  CHECK(estimates > kSeeds / 20);
}

TEST_CASE("shuffling or repeating a cursor's activity evidence does not change its inactivity") {
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    RandomFacts facts(seed);
    const auto before = facts.inactivity();
    facts.all.push_back(facts.all.front());
    std::ranges::shuffle(facts.all, facts.rng);
    REQUIRE(facts.inactivity() == before);
  }
}

TEST_CASE("removing a known period without client activity never increases the inactivity age") {
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    RandomFacts facts(seed);
    for (auto& one : facts.all) {
      const auto before = facts.inactivity();
      one.facts.quiet.clear();
      require_ages_not_increased(facts.inactivity(), before);
    }
  }
}

TEST_CASE("adding a use by a client never increases the inactivity age") {
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    RandomFacts facts(seed);
    const auto before = facts.inactivity();
    const auto place = facts.roll(0, std::ssize(facts.all));
    facts.all.insert(facts.all.begin() + place, facts.use());
    require_ages_not_increased(facts.inactivity(), before);
  }
}

TEST_CASE("the inactivity age is never overstated when there are too many quiet periods to store") {
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    const RandomFacts facts(seed, /*min_length=*/2);
    REQUIRE(age(facts.inactivity().confirmed_since_ms) <= facts.brute_force_age(Certainty::kProven));
    REQUIRE(age(facts.inactivity().since_ms) <= facts.brute_force_estimated_age());
  }
}

TEST_CASE("ActivityEvidence survives a packing round trip") {
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    RandomFacts facts(seed, /*min_length=*/2);
    facts.all.push_back({{.possible_use_ms = facts.roll(1, kNow), .timestamps_doubted_ms = facts.roll(1, kNow)}, 0});
    history::Topic topic;
    topic.topic_level.seen_ms = kNow;
    topic.cursors.emplace_back().second.evidence = facts.merged();
    history::unpack(history::pack(topic), topic);
    REQUIRE(topic.cursors.at(0).second.evidence == facts.merged());
  }
}

}  // namespace evidence_test
