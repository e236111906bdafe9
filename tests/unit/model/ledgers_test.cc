#include "model/ledgers.h"

#include <limits>

#include "support/catch.h"

namespace ledgers_test {

using namespace tidemark::model;

namespace {

Ledgers three() { return Ledgers{{{101, 100, 1000, {}, false}, {102, 50, 500, {}, false}, {105, 7, 70, {}, false}}}; }

}  // namespace

TEST_CASE("equivalent positions normalise to the same value") {
  const auto ledgers = three();
  CHECK(ledgers.normalise({101, 19}) == Position{101, 19});
  CHECK(ledgers.normalise({101, 99}) == Position{102, -1});
  CHECK(ledgers.normalise({102, 49}) == Position{105, -1});
  // A position in the last ledger is unchanged.
  CHECK(ledgers.normalise({105, 6}) == Position{105, 6});
  // The mark-delete position may refer to a deleted ledger.
  CHECK(ledgers.normalise({100, 19}) == Position{101, -1});
  CHECK(ledgers.normalise({104, 3}) == Position{105, -1});
  CHECK(ledgers.normalise({200, 3}) == Position{200, 3});
  CHECK(Ledgers{}.normalise({1, 2}) == Position{1, 2});
}

TEST_CASE("normalise skips an empty ledger") {
  const Ledgers ledgers{{{1, 10, 10, {}, false}, {2, 0, 0, {}, false}, {3, 5, 5, {}, false}}};
  CHECK(ledgers.normalise({1, 9}) == Position{3, -1});
}

TEST_CASE("normalise skips any number of empty ledgers") {
  std::vector<Ledger> list;
  for (int id = 0; id < 300000; ++id) list.push_back({id, 0, 0, {}, false});
  CHECK(Ledgers{list}.normalise({0, -1}) == Position{299999, -1});
}

TEST_CASE("entries_between counts entries across ledger boundaries") {
  const auto ledgers = three();
  CHECK(entries_between(ledgers, {101, 99}, true, {102, -1}) == 0);
  CHECK(entries_between(ledgers, {102, -1}, false, {101, 99}) == 0);
  CHECK(entries_between(ledgers, {101, 19}, false, {101, 20}) == 1);
  CHECK(entries_between(ledgers, {101, 99}, true, {102, 0}) == 1);
  CHECK(entries_between(ledgers, {101, 89}, false, {105, 1}) == 10 + 50 + 2);
  CHECK(entries_between(ledgers, {105, 1}, false, {101, 89}) == -62);
  // Leaving a deleted ledger counts as one entry, unless the cursor was already at its end.
  CHECK(entries_between(ledgers, {90, 19}, true, {101, -1}) == 0);
  CHECK(entries_between(ledgers, {90, 3}, false, {101, -1}) == 1);
}

TEST_CASE("positions outside the ledger list are handled") {
  const auto ledgers = three();
  CHECK(ledgers.normalise({-1, -2}) == Position{101, -1});
  CHECK(ledgers.normalise({-1, -1}) == Position{101, -1});
  CHECK(entries_between(ledgers, {-1, -2}, true, {101, -1}) == 0);
  CHECK(ledgers.normalise({106, -1}) == Position{106, -1});
  CHECK(at_end_of_ledger(ledgers, {106, 3}));
}

TEST_CASE("negative and huge ledger sizes are clamped") {
  constexpr auto kHuge = std::numeric_limits<std::int64_t>::max();
  const Ledgers ledgers{{{1, kHuge, kHuge, {}, false}, {2, -5, -7, {}, false}, {3, kHuge, kHuge, {}, false}}};
  CHECK(ledgers.find(2)->entries == 0);
  CHECK(ledgers.find(2)->bytes == 0);
  CHECK(*ledgers.find(1)->entries + *ledgers.find(3)->entries > std::int64_t{1} << 60);
  CHECK(entries_between(ledgers, {1, 0}, false, {3, std::int64_t{1} << 53}) > std::int64_t{1} << 53);
  CHECK(ledgers.normalise({2, 0}) == Position{3, -1});
}

}  // namespace ledgers_test
