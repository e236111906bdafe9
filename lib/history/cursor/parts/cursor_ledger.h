#pragma once
// Follows the ledger in which the broker persists a cursor's position. A write without a move is a reset to the same
// position, and a move without a write is a position that a restart would lose.

#include <cstdint>
#include <optional>

#include "history/cursor/parts/position.h"

namespace tidemark::history {

class CursorLedgerHistory {
 public:
  // Returns when a client reset the cursor to its own position, if one did.
  Use observe(const Observation& seen, const PositionChange& change);

  // Returns the last persisted position, if later advances were not persisted.
  std::optional<model::Position> unsaved_from() const { return may_be_switching_ ? std::nullopt : unsaved_from_; }

  bool operator==(const CursorLedgerHistory&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    archive.time(read_ms_);
    archive.count(epoch_);
    archive.number(last_entry_.ledger_id, -1);
    archive.number(last_entry_.entry_id, -1);
    archive.flag(is_open_);
    archive.flag(may_be_switching_);
    archive.position(unsaved_from_);
  }

 private:
  OptionalTime read_ms_;
  std::uint64_t epoch_ = 0;
  model::Position last_entry_{-1, -1};
  bool is_open_ = false;           // in the state Open, the broker persists every advance
  bool may_be_switching_ = false;  // the previous read showed the state Open, so this may be only a ledger rollover
  std::optional<model::Position> unsaved_from_;
};

}  // namespace tidemark::history
