#include "model/ledgers.h"

#include <limits>

#include "support/catch.h"

namespace ledgers_test {

using namespace tidemark::model;

namespace {

Ledgers three_ledgers() {
  return Ledgers{{{.id = 101, .entries = 100, .bytes = 1000},
                  {.id = 102, .entries = 50, .bytes = 500},
                  {.id = 105, .entries = 7, .bytes = 70}}};
}

}  // namespace

TEST_CASE("equivalent positions normalise to the same value") {
  const auto ledgers = three_ledgers();
  CHECK(ledgers.normalise(Position{101, 19}) == Position{101, 19});
  CHECK(ledgers.normalise(Position{101, 99}) == Position{102, -1});
  CHECK(ledgers.normalise(Position{102, 49}) == Position{105, -1});
  // A position in the last ledger is unchanged.
  CHECK(ledgers.normalise(Position{105, 6}) == Position{105, 6});
  // The mark-delete position may refer to a deleted ledger.
  CHECK(ledgers.normalise(Position{100, 19}) == Position{101, -1});
  CHECK(ledgers.normalise(Position{104, 3}) == Position{105, -1});
  CHECK(ledgers.normalise(Position{200, 3}) == Position{200, 3});
  CHECK(Ledgers{}.normalise(Position{1, 2}) == Position{1, 2});
}

TEST_CASE("normalise() moves a position at the end of a ledger past an empty ledger") {
  const Ledgers ledgers{{{.id = 1, .entries = 10, .bytes = 10},
                         {.id = 2, .entries = 0, .bytes = 0},
                         {.id = 3, .entries = 5, .bytes = 5}}};
  CHECK(ledgers.normalise(Position{1, 9}) == Position{3, -1});
}

TEST_CASE("normalise() moves a position past 300,000 empty ledgers") {
  std::vector<Ledger> list;
  for (int id = 0; id < 300000; ++id) list.push_back({.id = id, .entries = 0, .bytes = 0});
  CHECK(Ledgers{list}.normalise(Position{0, -1}) == Position{299999, -1});
}

TEST_CASE("entries_between counts entries across ledger boundaries") {
  const auto ledgers = three_ledgers();
  CHECK(entries_between(ledgers, Position{101, 99}, /*from_was_at_end=*/true, Position{102, -1}) == 0);
  CHECK(entries_between(ledgers, Position{102, -1}, /*from_was_at_end=*/false, Position{101, 99}) == 0);
  CHECK(entries_between(ledgers, Position{101, 19}, /*from_was_at_end=*/false, Position{101, 20}) == 1);
  CHECK(entries_between(ledgers, Position{101, 99}, /*from_was_at_end=*/true, Position{102, 0}) == 1);
  CHECK(entries_between(ledgers, Position{101, 89}, /*from_was_at_end=*/false, Position{105, 1}) == 10 + 50 + 2);
  CHECK(entries_between(ledgers, Position{105, 1}, /*from_was_at_end=*/false, Position{101, 89}) == -62);
  // Leaving a deleted ledger counts as one entry, unless the cursor was already at its end.
  CHECK(entries_between(ledgers, Position{90, 19}, /*from_was_at_end=*/true, Position{101, -1}) == 0);
  CHECK(entries_between(ledgers, Position{90, 3}, /*from_was_at_end=*/false, Position{101, -1}) == 1);
}

TEST_CASE("a position before the first ledger normalises to its start, and one after the last is unchanged") {
  const auto ledgers = three_ledgers();
  CHECK(ledgers.normalise(Position{-1, -2}) == Position{101, -1});
  CHECK(ledgers.normalise(Position{-1, -1}) == Position{101, -1});
  CHECK(entries_between(ledgers, Position{-1, -2}, /*from_was_at_end=*/true, Position{101, -1}) == 0);
  CHECK(ledgers.normalise(Position{106, -1}) == Position{106, -1});
  CHECK(at_end_of_ledger(ledgers, Position{106, 3}));
}

TEST_CASE("negative and huge ledger sizes are clamped") {
  constexpr auto kHuge = std::numeric_limits<std::int64_t>::max();
  const Ledgers ledgers{{{.id = 1, .entries = kHuge, .bytes = kHuge},
                         {.id = 2, .entries = -5, .bytes = -7},
                         {.id = 3, .entries = kHuge, .bytes = kHuge}}};
  CHECK(ledgers.find(2)->entries == 0);
  CHECK(ledgers.find(2)->bytes == 0);
  CHECK(*ledgers.find(1)->entries + *ledgers.find(3)->entries > std::int64_t{1} << 60);
  CHECK(entries_between(ledgers, Position{1, 0}, /*from_was_at_end=*/false, Position{3, std::int64_t{1} << 53}) >
        std::int64_t{1} << 53);
  CHECK(ledgers.normalise(Position{2, 0}) == Position{3, -1});
}

}  // namespace ledgers_test
