#include "pulsar/retention/pins.h"

#include "support/catch.h"

namespace pins_test {

using namespace tidemark;
using model::Ledgers;
using model::Position;

namespace {

// Three closed ledgers of 100 entries and an open ledger of 60 entries. Each entry has 10 kB.
Ledgers orders() {
  return Ledgers{{{.id = 101, .entries = 100, .bytes = 1000000},
                  {.id = 102, .entries = 100, .bytes = 1000000},
                  {.id = 103, .entries = 100, .bytes = 1000000},
                  {.id = 104, .entries = 60, .bytes = 600000}}};
}

}  // namespace

TEST_CASE("a cursor pins the rest of its ledger and all later ledgers") {
  const auto pin = retention::measure_pinned(orders(), Position{101, 19});
  CHECK(pin.entries == 340);
  CHECK(pin.bytes == 3400000);
}

TEST_CASE("bytes in the cursor's ledger use the broker's integer division") {
  // The first ledger has 4903 / 20 = 245 bytes per entry, and 5 entries are acknowledged.
  const Ledgers ledgers{{{.id = 90, .entries = 20, .bytes = 4903}, {.id = 91, .entries = 3, .bytes = 700}}};
  CHECK(retention::measure_pinned(ledgers, Position{90, 4}).bytes == 4903 - 245 * 5 + 700);
  CHECK(retention::measure_pinned(ledgers, Position{90, -1}).bytes == 5603);
  CHECK(retention::measure_pinned(ledgers, Position{90, 19}).bytes == 700);
}

TEST_CASE("a caught-up cursor pins nothing, even if its ledger was deleted") {
  CHECK(retention::measure_pinned(orders(), Position{104, 59}).bytes == 0);
  CHECK(retention::measure_pinned(orders(), Position{104, 59}).entries == 0);
  const Ledgers reloaded{{{.id = 200, .entries = 0, .bytes = 0}}};
  CHECK(retention::measure_pinned(reloaded, Position{137, 9}).entries == 0);
  CHECK(retention::measure_pinned(Ledgers{}, Position{1, 1}).entries == 0);
}

TEST_CASE("an unknown ledger size makes pinned bytes unknown, but pinning can still be detected") {
  const Ledgers unloaded{{{.id = 37, .entries = 20, .bytes = 4822}, {.id = 65}}};
  CHECK_FALSE(retention::measure_pinned(unloaded, Position{37, 9}).bytes);
  CHECK(retention::pins_entries(unloaded, Position{37, 9}) == true);
  CHECK(retention::pins_entries(unloaded, Position{37, 19}) == std::nullopt);
  CHECK(retention::pins_entries(orders(), Position{104, 59}) == false);
}

}  // namespace pins_test
