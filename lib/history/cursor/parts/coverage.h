#pragma once
// Records during which periods Tidemark's own polls have monitored a cursor.
//
// Every poll counts the consumers. Only some polls make a "check": a read of the cursor's position or, for an unloaded
// topic, of the stored metadata. Only a check shows whether a client came and left between two polls.

#include "history/cursor/evidence.h"
#include "history/cursor/observation.h"

namespace tidemark::history {

// One read of a cursor's position, and its relation to the previous read.
struct PositionCheck {
  OptionalTime at;               // when the position was read; empty if this poll did not read it
  OptionalTime previous_ms;      // when the position was read before that
  bool stayed_unloaded = false;  // no broker has loaded the topic between the two checks
};

// When Tidemark read a cursor's position, and when its monitoring was last interrupted.
struct Coverage {
  OptionalTime first_position_check_ms;
  OptionalTime last_position_check_ms;
  OptionalTime gap_end_ms;    // end of the last monitoring gap
  OptionalTime use_end_ms;    // the last use that polls detected ended at or before this time
  bool was_unloaded = false;  // the topic was unloaded when the position was last read

  // A crash loses the polls since the history was last saved, and one of them may have seen a consumer. Unlike a long
  // gap, it leaves the inactivity likely, so it changes no state.
  bool follows_crash = false;  // the next poll is the first after a crash
  OptionalTime crash_end_ms;   // the first poll after the last crash

  // Returns since when all polls have run and are remembered. Polls prove inactivity only from then on.
  OptionalTime unbroken_since_ms() const { return later_of(gap_end_ms, crash_end_ms); }

  // Updates the times from one poll. `position_ms` is set if the poll read a new position. `use` is the client activity
  // that the poll detected, if any.
  PositionCheck observe(const Observation& seen, OptionalTime position_ms, const Use& use);

  bool operator==(const Coverage&) const = default;
};

}  // namespace tidemark::history
