#pragma once
// Records which times Tidemark's own polls have covered for a cursor.
//
// Every poll counts the consumers. A check is less frequent: it reads the position or, for an unloaded topic, the
// stored metadata. Only a check shows whether a client came and left between two polls.

#include "history/cursor/evidence.h"
#include "history/cursor/observation.h"

namespace tidemark::history {

struct PositionCheck {
  OptionalTime at;  // empty if the poll made no check
  OptionalTime previous_ms;
  bool stayed_unloaded = false;  // no broker has loaded the topic between the two checks
};

struct Coverage {
  OptionalTime first_check_ms;
  OptionalTime check_ms;
  OptionalTime gap_end_ms;  // end of the last monitoring gap
  OptionalTime use_end_ms;  // upper bound on the end of the last use that polls saw
  bool was_unloaded = false;

  // Updates the times from one poll. `position_ms` is set if it has read a new position. `use` is any use that it saw.
  PositionCheck observe(const Observation& seen, OptionalTime position_ms, const Use& use);

  bool operator==(const Coverage&) const = default;

  template <class Archive>
  void fields(Archive& archive) {
    archive.time(use_end_ms);
    archive.time(gap_end_ms);
    archive.time(first_check_ms);
    archive.time(check_ms);
    archive.flag(was_unloaded);
  }
};

}  // namespace tidemark::history
