#include "detector/cursor/hole.h"

#include "support/catch.h"

namespace hole_test {

using namespace tidemark;
using model::AckRange;
using model::Ledgers;
using model::Position;

namespace {

Ledgers three_ledgers() {
  return Ledgers{{{.id = 100, .entries = 20, .bytes = 2000},
                  {.id = 101, .entries = 100, .bytes = 10000},
                  {.id = 102, .entries = 10, .bytes = 1000}}};
}

}  // namespace

// A hole is a run of unacknowledged entries that is followed by individually acknowledged entries.
TEST_CASE("a hole is found regardless of how the acknowledged ranges are split") {
  const std::vector<std::vector<AckRange>> spellings{
      {{.after = {100, 19}, .through = {102, 9}}},
      {{.after = {100, 19}, .through = {101, 49}},
       {.after = {101, 49}, .through = {101, 99}},
       {.after = {102, -1}, .through = {102, 9}}},
      {{.after = {102, -1}, .through = {102, 9}}, {.after = {101, -1}, .through = {101, 99}}},
  };
  for (const auto& ranges : spellings) {
    const auto hole = detector::find_hole(three_ledgers(), Position{100, 14}, ranges);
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
  const auto hole =
      detector::find_hole(three_ledgers(), Position{100, 3},
                          {{.after = {100, 5}, .through = {100, 8}}, {.after = {100, 9}, .through = {100, 11}}});
  REQUIRE(hole.has_value());
  CHECK(hole->holes == 2);
  CHECK(hole->entries == 3);
  CHECK(hole->acked_entries_behind == 5);
  CHECK(hole->last == Position{100, 5});
}

TEST_CASE("a hole that spans a ledger boundary counts once") {
  const auto hole = detector::find_hole(three_ledgers(), Position{100, 17}, {{.after = {101, 1}, .through = {101, 9}}});
  REQUIRE(hole.has_value());
  CHECK(hole->holes == 1);
  CHECK(hole->first == Position{100, 18});
  CHECK(hole->last == Position{101, 1});
  CHECK(hole->entries == 4);
}

TEST_CASE("there is no hole without a gap after the mark-delete position") {
  CHECK_FALSE(detector::find_hole(three_ledgers(), Position{100, 14}, {}));
  CHECK_FALSE(detector::find_hole(three_ledgers(), Position{101, 50}, {{.after = {100, 3}, .through = {100, 9}}}));
  // The acknowledged range starts directly after the mark-delete position.
  CHECK_FALSE(detector::find_hole(three_ledgers(), Position{100, 14}, {{.after = {100, 14}, .through = {100, 18}}}));
  CHECK_NOTHROW(detector::find_hole(Ledgers{}, Position{1, 1}, {{.after = {1, 3}, .through = {1, 5}}}));
}

TEST_CASE("a hole is found when the mark-delete position is in a deleted ledger") {
  const auto hole = detector::find_hole(three_ledgers(), Position{90, 7}, {{.after = {100, 4}, .through = {100, 9}}});
  REQUIRE(hole.has_value());
  CHECK(hole->first == Position{100, 0});
  CHECK(hole->entries == 5);
}

}  // namespace hole_test
