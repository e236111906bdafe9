#include "detect/cursor/hole.h"

#include "support/catch.h"

namespace hole_test {

using namespace tidemark;
using model::AckRange;
using model::Ledgers;
using model::Position;

namespace {

Ledgers three() {
  return Ledgers{{{100, 20, 2000, {}, false}, {101, 100, 10000, {}, false}, {102, 10, 1000, {}, false}}};
}

}  // namespace

TEST_CASE("a hole is found regardless of how the acknowledged ranges are split") {
  const std::vector<std::vector<AckRange>> spellings{
      {{{100, 19}, {102, 9}}},
      {{{100, 19}, {101, 49}}, {{101, 49}, {101, 99}}, {{102, -1}, {102, 9}}},
      {{{102, -1}, {102, 9}}, {{101, -1}, {101, 99}}},
  };
  for (const auto& ranges : spellings) {
    const auto hole = detect::find_hole(three(), {100, 14}, ranges);
    REQUIRE(hole.has_value());
    CHECK(hole->first == Position{100, 15});
    CHECK(hole->last == Position{100, 19});
    CHECK(hole->entries == 5);
    CHECK(hole->holes == 1);
    CHECK(hole->acked_entries_behind == 110);
  }
}

TEST_CASE("multiple holes are summed and the unacknowledged tail is not a hole") {
  // Entries: 2 unacknowledged, 3 acknowledged, 1 unacknowledged, 2 acknowledged, then unacknowledged to the end.
  const auto hole = detect::find_hole(three(), {100, 3}, {{{100, 5}, {100, 8}}, {{100, 9}, {100, 11}}});
  REQUIRE(hole.has_value());
  CHECK(hole->holes == 2);
  CHECK(hole->entries == 3);
  CHECK(hole->acked_entries_behind == 5);
  CHECK(hole->last == Position{100, 5});
}

TEST_CASE("a hole that spans a ledger boundary counts once") {
  const auto hole = detect::find_hole(three(), {100, 17}, {{{101, 1}, {101, 9}}});
  REQUIRE(hole.has_value());
  CHECK(hole->holes == 1);
  CHECK(hole->first == Position{100, 18});
  CHECK(hole->last == Position{101, 1});
  CHECK(hole->entries == 4);
}

TEST_CASE("there is no hole without a gap after the mark-delete position") {
  CHECK_FALSE(detect::find_hole(three(), {100, 14}, {}));
  CHECK_FALSE(detect::find_hole(three(), {101, 50}, {{{100, 3}, {100, 9}}}));
  // The acknowledged range starts directly after the mark-delete position.
  CHECK_FALSE(detect::find_hole(three(), {100, 14}, {{{100, 14}, {100, 18}}}));
  CHECK_NOTHROW(detect::find_hole(Ledgers{}, {1, 1}, {{{1, 3}, {1, 5}}}));
}

TEST_CASE("a hole is found when the mark-delete position is in a deleted ledger") {
  const auto hole = detect::find_hole(three(), {90, 7}, {{{100, 4}, {100, 9}}});
  REQUIRE(hole.has_value());
  CHECK(hole->first == Position{100, 0});
  CHECK(hole->entries == 5);
}

}  // namespace hole_test
