// Compares simulated cursor positions and persistence with recordings from real brokers.

#include "sim/broker/cursor.h"

#include "support/catch.h"
#include "unit/sim/test_world.h"

namespace cursor_test {

using namespace tidemark;
using namespace tidemark::sim;

namespace {

constexpr TimeMs kStart = 1'700'000'000'000;

struct FiveFullLedgers {
  FiveFullLedgers() {
    ledger = std::make_unique<ManagedLedger>(storage, twenty_entries_per_ledger(), kStart);
    ledger->publish(/*count=*/100, /*entry_bytes=*/200, kStart, kStart + 60'000);
  }
  std::string acked_ranges(const Cursor& cursor) const {
    std::string text;
    for (const auto& r : cursor.acked_ranges(*ledger))
      text += '(' + to_string(r.after) + ".." + to_string(r.through) + ']';
    return text;
  }
  Storage storage;
  std::unique_ptr<ManagedLedger> ledger;
  CursorLimits limits;
};

}  // namespace

TEST_CASE_METHOD(FiveFullLedgers, "acknowledged ranges are split at ledger boundaries") {
  // In recording 04-ack-hole, two holes in 100 entries produce six acknowledged ranges.
  Cursor cursor("workers", /*durable=*/true, Position{1, -1}, /*index=*/0, kStart);
  CHECK(cursor.ack(*ledger, /*from=*/0, /*to=*/7));
  CHECK_FALSE(cursor.ack(*ledger, /*from=*/9, /*to=*/15));
  CHECK_FALSE(cursor.ack(*ledger, /*from=*/16, /*to=*/100));
  CHECK(cursor.mark_delete() == Position{1, 6});
  CHECK(cursor.backlog(*ledger) == 3);
  CHECK(acked_ranges(cursor) == "(1:8..1:14](1:15..1:19](2:-1..2:19](3:-1..3:19](4:-1..4:19](5:-1..5:19]");

  SECTION("acknowledging a hole advances the mark-delete position past the next range") {
    CHECK(cursor.ack(*ledger, /*from=*/7, /*to=*/9));
    CHECK(cursor.mark_delete() == Position{1, 14});
    CHECK(cursor.ack(*ledger, /*from=*/15, /*to=*/16));
    CHECK(cursor.mark_delete() == Position{5, 19});
    CHECK(cursor.backlog(*ledger) == 0);
    CHECK(cursor.acked().empty());
  }
  SECTION("next_unacked returns the gaps between acknowledged ranges") {
    const auto runs = cursor.next_unacked(*ledger, /*count=*/10);
    REQUIRE(runs.size() == 2);
    CHECK(runs[0].from == 7);
    CHECK(runs[0].to == 9);
    CHECK(runs[1].from == 15);
    CHECK(runs[1].to == 16);
  }
  SECTION("a repeated acknowledgment has no effect") {
    CHECK_FALSE(cursor.ack(*ledger, /*from=*/9, /*to=*/12));
    CHECK(cursor.backlog(*ledger) == 3);
    CHECK_FALSE(cursor.ack(*ledger, /*from=*/0, /*to=*/5));
  }
  SECTION("a reset discards the acknowledged ranges") {
    cursor.reset_to(Position{1, 2}, /*index=*/3);
    CHECK(cursor.backlog(*ledger) == 97);
    CHECK(acked_ranges(cursor).empty());
  }
}

TEST_CASE_METHOD(FiveFullLedgers, "the cursor ledger is created by the first write and rolls over") {
  Cursor cursor("sub", /*durable=*/true, Position{1, -1}, /*index=*/0, kStart);
  CHECK_FALSE(cursor.is_open());
  CHECK(cursor.cursor_ledger() == -1);
  cursor.ack(*ledger, /*from=*/0, /*to=*/10);
  cursor.persist(storage, limits, /*writes=*/1, kStart + 1000);
  // In recording 15-unloaded, the cursor ledger is open while the metadata store still has the initial position.
  CHECK(cursor.is_open());
  CHECK(cursor.cursor_ledger_last_entry() == 1);
  CHECK(cursor.stored().cursors_ledger_id == cursor.cursor_ledger());
  CHECK(cursor.stored().mark_delete == Position{1, -1});
  CHECK(cursor.stored().version == 1);
  CHECK(cursor.ledger_switched_ms() == kStart);

  const auto first = cursor.cursor_ledger();
  cursor.persist(storage, limits, /*writes=*/1, kStart + 5 * 3'600'000);
  CHECK(cursor.cursor_ledger() > first);
  CHECK(cursor.cursor_ledger_last_entry() == 0);
  CHECK(cursor.ledger_switched_ms() == kStart + 5 * 3'600'000);
  CHECK(cursor.stored().mark_delete == Position{1, 9});
}

TEST_CASE_METHOD(FiveFullLedgers, "only a graceful unload stores the exact position") {
  Cursor cursor("sub", /*durable=*/true, Position{1, -1}, /*index=*/0, kStart);
  cursor.ack(*ledger, /*from=*/0, /*to=*/30);
  cursor.ack(*ledger, /*from=*/40, /*to=*/45);
  cursor.persist(storage, limits, /*writes=*/1, kStart + 1000);
  const auto ledger_id = cursor.cursor_ledger();
  SECTION("graceful unload") {
    cursor.close(*ledger, limits, kStart + 2000);
    CHECK(cursor.stored().cursors_ledger_id == -1);
    CHECK(cursor.stored().mark_delete == Position{2, 9});
    CHECK(cursor.stored().acked.size() == 1);
    CHECK(cursor.stored().modified_ms == kStart + 2000);
    cursor.load(kStart + 3000);
    CHECK(cursor.cursor_ledger() == -1);
  }
  SECTION("too many ranges for the metadata store") {
    limits.max_ranges_in_metadata = 0;
    cursor.close(*ledger, limits, kStart + 2000);
    CHECK(cursor.stored().cursors_ledger_id == ledger_id);
    CHECK(cursor.stored().acked.empty());
  }
  SECTION("after a crash, the position is recovered from the cursor ledger") {
    cursor.load(kStart + 3000);
    CHECK(cursor.stored().mark_delete == Position{1, -1});
    CHECK(cursor.mark_delete() == Position{2, 9});
    CHECK(cursor.cursor_ledger() == ledger_id);  // A NoLedger cursor can have a ledger ID (recording 21-unclean-after).
  }
  CHECK((cursor.is_open() == (cursor.cursor_ledger_last_entry() >= 0)));
}

}  // namespace cursor_test
