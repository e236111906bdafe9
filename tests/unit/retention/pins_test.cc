#include "retention/pins.h"

#include "support/catch.h"

namespace pins_test {

using namespace tidemark;
using model::Ledgers;
using model::Position;

namespace {

// Three closed ledgers of 100 entries and an open ledger of 60 entries. Each entry has 10 kB.
Ledgers orders() {
  return Ledgers{{{101, 100, 1000000, {}, false},
                  {102, 100, 1000000, {}, false},
                  {103, 100, 1000000, {}, false},
                  {104, 60, 600000, {}, false}}};
}

}  // namespace

TEST_CASE("a cursor pins the rest of its ledger and all later ledgers") {
  const auto pin = retention::pinned(orders(), {101, 19});
  CHECK(pin.entries == 340);
  CHECK(pin.bytes == 3400000);
}

TEST_CASE("bytes in the cursor's ledger use the broker's integer division") {
  // The first ledger has 4903 / 20 = 245 bytes per entry, and 5 entries are acknowledged.
  const Ledgers ledgers{{{90, 20, 4903, {}, false}, {91, 3, 700, {}, false}}};
  CHECK(retention::pinned(ledgers, {90, 4}).bytes == 4903 - 245 * 5 + 700);
  CHECK(retention::pinned(ledgers, {90, -1}).bytes == 5603);
  CHECK(retention::pinned(ledgers, {90, 19}).bytes == 700);
}

TEST_CASE("a caught-up cursor pins nothing, even if its ledger was deleted") {
  CHECK(retention::pinned(orders(), {104, 59}).bytes == 0);
  CHECK(retention::pinned(orders(), {104, 59}).entries == 0);
  const Ledgers reloaded{{{200, 0, 0, {}, false}}};
  CHECK(retention::pinned(reloaded, {137, 9}).entries == 0);
  CHECK(retention::pinned(Ledgers{}, {1, 1}).entries == 0);
}

TEST_CASE("an unknown ledger size makes pinned bytes unknown, but pinning can still be detected") {
  const Ledgers unloaded{{{37, 20, 4822, {}, false}, {65, {}, {}, {}, false}}};
  CHECK_FALSE(retention::pinned(unloaded, {37, 9}).bytes);
  CHECK(retention::pins_entries(unloaded, {37, 9}) == true);
  CHECK(retention::pins_entries(unloaded, {37, 19}) == std::nullopt);
  CHECK(retention::pins_entries(orders(), {104, 59}) == false);
}

}  // namespace pins_test
