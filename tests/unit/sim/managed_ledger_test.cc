// Tests ledger rollover, interpolation and trimming. Values that cite a recording come from a real broker.

#include "sim/broker/managed_ledger.h"

#include "support/catch.h"
#include "unit/sim/test_world.h"

namespace managed_ledger_test {

using namespace tidemark;
using namespace tidemark::sim;

namespace {

constexpr TimeMs kStart = 1'700'000'000'000;
constexpr TimeMs kMinute = 60'000;
constexpr std::int64_t kMegabyte = std::int64_t{1} << 20;

std::vector<std::int64_t> ids(const ManagedLedger& ledger) {
  std::vector<std::int64_t> list;
  for (const auto& info : ledger.ledgers()) list.push_back(info.id);
  return list;
}

const RetentionPolicy kNoRetention{.minutes = 0, .megabytes = 0};

}  // namespace

TEST_CASE("a full ledger rolls over immediately") {
  Storage storage;
  ManagedLedger ledger(storage, twenty_entries_per_ledger(), kStart);
  ledger.publish(/*count=*/40, /*entry_bytes=*/100, kStart, kStart + kMinute);
  // The last ledger is new and empty, as in recording 18-boundary of Pulsar 3.0.7.
  CHECK(ids(ledger) == std::vector<std::int64_t>{1, 2, 3});
  CHECK(ledger.last().entries == 0);
  CHECK(ledger.last_confirmed() == Position{2, 19});
  CHECK(ledger.end_index() == 40);
  CHECK(ledger.total_bytes() == 4000);
  CHECK(ledger.ledgers()[0].closed_ms == kStart + kMinute / 2);
}

TEST_CASE("a ledger does not roll over before the minimum time or while it is empty") {
  Storage storage;
  LedgerLimits limits = twenty_entries_per_ledger();
  limits.min_rollover_age = Duration{10 * kMinute};
  ManagedLedger ledger(storage, limits, kStart);
  ledger.publish(/*count=*/50, /*entry_bytes=*/100, kStart, kStart + kMinute);
  CHECK(ledger.ledgers().size() == 1);
  ledger.publish(/*count=*/1, /*entry_bytes=*/100, kStart + 11 * kMinute, kStart + 12 * kMinute);
  CHECK(ledger.ledgers().size() == 2);
  CHECK(ledger.ledgers()[0].entries == 50);
  CHECK(ledger.last().entries == 1);

  const TimeMs later = kStart + 12 * kMinute + 300 * kMinute;
  CHECK(ledger.roll_if_old(later));
  CHECK(ledger.last().entries == 0);
  CHECK_FALSE(ledger.roll_if_old(later + 300 * kMinute));
}

TEST_CASE("a ledger rolls over at the size limit") {
  Storage storage;
  LedgerLimits limits = twenty_entries_per_ledger();
  limits.max_bytes = 1000;
  ManagedLedger ledger(storage, limits, kStart);
  ledger.publish(/*count=*/7, /*entry_bytes=*/300, kStart, kStart + kMinute);
  CHECK(ledger.ledgers()[0].entries == 4);  // Includes the entry that exceeds the size limit.
  CHECK(ledger.last().entries == 3);
}

TEST_CASE("bytes_after uses the same integer division as the broker") {
  Storage storage;
  ManagedLedger ledger(storage, twenty_entries_per_ledger(), kStart);
  // In recording 15-unloaded, ledgers of 5089, 4764 and 2282 bytes give backlogSize 9595 after ten acknowledgments. The
  // sizes are not multiples of the entry counts, so rounding matters.
  ledger.publish(/*count=*/19, /*entry_bytes=*/254, kStart, kStart + 1);
  ledger.publish(/*count=*/1, /*entry_bytes=*/263, kStart + 1, kStart + 2);
  ledger.publish(/*count=*/19, /*entry_bytes=*/238, kStart + 2, kStart + 3);
  ledger.publish(/*count=*/1, /*entry_bytes=*/242, kStart + 3, kStart + 4);
  ledger.publish(/*count=*/9, /*entry_bytes=*/228, kStart + 4, kStart + 5);
  ledger.publish(/*count=*/1, /*entry_bytes=*/230, kStart + 5, kStart + 6);
  REQUIRE(ledger.ledgers()[0].bytes == 5089);
  REQUIRE(ledger.ledgers()[1].bytes == 4764);
  REQUIRE(ledger.last().bytes == 2282);
  CHECK(ledger.total_bytes() == 12135);
  CHECK(ledger.bytes_after(Position{1, 9}) == 9595);
  CHECK(ledger.bytes_after(Position{1, -1}) == 12135);
  CHECK(ledger.bytes_after(Position{1, 19}) == 4764 + 2282);
  CHECK(ledger.bytes_after(Position{3, 9}) == 0);
}

TEST_CASE("trimming deletes the ledgers before the slowest cursor") {
  struct Row {
    const char* description;
    std::optional<Position> slowest;
    std::vector<std::int64_t> left;
  };
  const auto row = GENERATE(
      Row{"before the first entry", Position{1, -1}, {1, 2, 3, 4}}, Row{"inside the second", Position{2, 4}, {2, 3, 4}},
      Row{"last entry of the second: released immediately", Position{2, 19}, {3, 4}},
      Row{"a deleted ledger resolves to the oldest remaining ledger", Position{0, 7}, {1, 2, 3, 4}},
      Row{"caught up", Position{4, 9}, {4}}, Row{"no durable cursor", std::nullopt, {4}});
  INFO(row.description);
  Storage storage;
  ManagedLedger ledger(storage, twenty_entries_per_ledger(), kStart);
  ledger.publish(/*count=*/70, /*entry_bytes=*/100, kStart, kStart + kMinute);
  REQUIRE(ids(ledger) == std::vector<std::int64_t>{1, 2, 3, 4});
  ledger.trim(row.slowest ? ledger.index_of(*row.slowest) : INT64_MAX, kNoRetention, kStart + 2 * kMinute);
  CHECK(ids(ledger) == row.left);
  CHECK(storage.deleted_bytes == static_cast<std::int64_t>(4 - row.left.size()) * 2000);
}

TEST_CASE("a ledger is deleted when it exceeds either the size or the time retention") {
  struct Row {
    RetentionPolicy retention;
    TimeMs after;  // Time between publishing and trimming.
    std::size_t left;
  };
  // The topic stores 2200 KiB: five closed ledgers of 400 KiB and an open ledger of 200 KiB.
  const auto row = GENERATE(
      Row{.retention = {.minutes = 0, .megabytes = 0}, .after = 1, .left = 1},                // No retention.
      Row{.retention = {.minutes = -1, .megabytes = -1}, .after = 900 * kMinute, .left = 6},  // Unlimited retention.
      Row{.retention = {.minutes = -1, .megabytes = 1}, .after = kMinute, .left = 4},  // At least 1024 KiB must remain.
      Row{.retention = {.minutes = 60, .megabytes = 1}, .after = kMinute, .left = 4},  // The size limit applies first.
      Row{.retention = {.minutes = 60, .megabytes = 1},
          .after = 70 * kMinute,
          .left = 1},  // The time limit deletes the rest.
      Row{.retention = {.minutes = 1, .megabytes = -1},
          .after = kMinute / 2,
          .left = 6},  // The time limit is not reached.
      Row{.retention = {.minutes = 1, .megabytes = -1}, .after = 2 * kMinute, .left = 1},
      Row{.retention = {.minutes = 0, .megabytes = 10}, .after = kMinute, .left = 1});  // Zero minutes retains nothing.
  Storage storage;
  ManagedLedger ledger(storage, twenty_entries_per_ledger(), kStart);
  ledger.publish(/*count=*/110, 20 * 1024, kStart, kStart + 1000);
  REQUIRE(ledger.ledgers().size() == 6);
  ledger.trim(INT64_MAX, row.retention, kStart + 1000 + row.after);
  CAPTURE(row.retention.minutes, row.retention.megabytes, row.after);
  CHECK(ledger.ledgers().size() == row.left);
  if (row.left == 4) CHECK(ledger.total_bytes() >= kMegabyte);
}

TEST_CASE("a load closes the last ledger, deletes it if empty and keeps the last confirmed entry") {
  Storage storage;
  ManagedLedger ledger(storage, twenty_entries_per_ledger(), kStart);
  ledger.publish(/*count=*/50, /*entry_bytes=*/100, kStart, kStart + kMinute);
  ledger.load(kStart + 5 * kMinute);
  CHECK(ids(ledger) == std::vector<std::int64_t>{1, 2, 3, 4});
  CHECK(ledger.ledgers()[2].closed_ms == kStart + 5 * kMinute);
  CHECK(ledger.last_confirmed() == Position{3, 9});
  CHECK(ledger.entries_since_load() == 0);

  // The last confirmed entry can refer to a deleted ledger (recording 15-unloaded).
  ledger.trim(ledger.index_of(Position{3, 9}), kNoRetention, kStart + 6 * kMinute);
  CHECK(ids(ledger) == std::vector<std::int64_t>{4});
  CHECK(ledger.last_confirmed() == Position{3, 9});
  CHECK(ledger.end_index() == 50);

  // Loading an empty topic again resets the last confirmed entry ID to -1 (recording 18-boundary).
  ledger.load(kStart + 7 * kMinute);
  CHECK(ids(ledger) == std::vector<std::int64_t>{5});
  CHECK(ledger.last_confirmed() == Position{5, -1});
  CHECK(ledger.end_index() == 50);
  ledger.publish(/*count=*/1, /*entry_bytes=*/100, kStart + 7 * kMinute, kStart + 8 * kMinute);
  CHECK(ledger.end_index() == 51);
  CHECK(ledger.index_of(Position{5, 0}) == 51);
}

TEST_CASE("positions and indexes convert in both directions") {
  Storage storage;
  ManagedLedger ledger(storage, twenty_entries_per_ledger(), kStart);
  ledger.publish(/*count=*/50, /*entry_bytes=*/100, kStart, kStart + kMinute);
  CHECK(ledger.position_at(0) == Position{1, -1});
  CHECK(ledger.position_at(20) == Position{1, 19});
  CHECK(ledger.position_at(21) == Position{2, 0});
  for (std::int64_t i = 0; i <= 50; ++i) CHECK(ledger.index_of(ledger.position_at(i)) == i);
  CHECK(ledger.read_position_at(20) == Position{2, 0});
  CHECK(ledger.read_position_at(50) == Position{3, 10});
  CHECK(ledger.index_of(Position{99, 0}) == 50);
}

TEST_CASE("publish times are spread evenly within a batch") {
  Storage storage;
  ManagedLedger ledger(storage, twenty_entries_per_ledger(), kStart);
  ledger.publish(/*count=*/40, /*entry_bytes=*/100, kStart, kStart + 40'000);
  CHECK(ledger.published_ms(0) == kStart + 1000);
  CHECK(ledger.published_ms(25) == kStart + 26'000);
  CHECK(ledger.count_entries_published_by(kStart) == 0);
  CHECK(ledger.count_entries_published_by(kStart + 1000) == 1);
  CHECK(ledger.count_entries_published_by(kStart + 20'000) == 20);
  CHECK(ledger.count_entries_published_by(kStart + 26'500) == 26);
  CHECK(ledger.count_entries_published_by(kStart + 90'000) == 40);
}

TEST_CASE("a burst does not change the publish times of earlier entries in its ledger") {
  Storage storage;
  ManagedLedger ledger(storage, LedgerLimits{}, kStart);
  const auto burst_ms = kStart + 11 * kMinute;
  ledger.publish(/*count=*/10, /*entry_bytes=*/100, kStart, kStart + 10 * kMinute);
  ledger.publish(/*count=*/60, /*entry_bytes=*/100, burst_ms, burst_ms);
  CHECK(ledger.published_ms(/*index=*/9) == kStart + 10 * kMinute);
  CHECK(ledger.published_ms(/*index=*/10) == burst_ms);
  CHECK(ledger.count_entries_published_by(burst_ms - 1) == 10);
  CHECK(ledger.count_entries_published_by(burst_ms) == 70);
}

TEST_CASE("ledger writes and deletions apply to every bookie of the write quorum") {
  Storage storage(/*bookies=*/3, /*write_quorum=*/2);
  ManagedLedger ledger(storage, twenty_entries_per_ledger(), kStart);
  ledger.publish(/*count=*/200, /*entry_bytes=*/100, kStart, kStart + kMinute);
  std::int64_t written = 0;
  for (const auto& bookie : storage.bookie_totals) {
    CHECK(bookie.written > 0);
    written += bookie.written;
  }
  CHECK(written == 2 * 20'000);
  ledger.trim(INT64_MAX, kNoRetention, kStart + kMinute);
  for (const auto& bookie : storage.bookie_totals) CHECK(bookie.written == bookie.deleted);

  SECTION("a read-only bookie receives no new ledgers") {
    storage.set_writable(/*bookie=*/1, /*writable=*/false);
    for (std::int64_t id = 100; id < 150; ++id) CHECK(storage.choose_placement(id).bookies == 0b101U);
  }
}

}  // namespace managed_ledger_test
