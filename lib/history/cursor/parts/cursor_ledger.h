#pragma once
// Tracks the cursor ledger, in which the broker persists a cursor's position. If the ledger grows while the cursor
// stays in place, a client has reset the cursor to the same position. If the cursor advances while the ledger does not
// grow, a broker restart would lose the new position.

#include <cstdint>
#include <optional>

#include "history/cursor/parts/position.h"

namespace tidemark::history {

class CursorLedgerHistory {
 public:
  // Updates the history from one poll. If a client has reset the cursor to its current position, returns when that
  // happened.
  Use observe(const Observation& seen, const PositionChange& change);

  // Returns the last persisted position, if later advances were not persisted.
  std::optional<model::Position> outdated_persisted_position() const {
    return may_be_rolling_over_ ? std::nullopt : last_persisted_position_;
  }

  bool operator==(const CursorLedgerHistory&) const = default;

 private:
  friend class Converter;

  OptionalTime read_ms_;
  std::uint64_t epoch_ = 0;  // the topic's reload count at `read_ms_`
  model::Position last_entry_{-1, -1};
  bool is_open_ = false;  // in the state Open, the broker persists every advance
  // True if the cursor's state was "Open" at the previous read. If it is not "Open" now, the broker may only be in the
  // middle of a cursor ledger rollover.
  bool may_be_rolling_over_ = false;
  std::optional<model::Position> last_persisted_position_;
};

}  // namespace tidemark::history
