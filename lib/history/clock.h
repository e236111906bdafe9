#pragma once
// Whether our own clock was set since times were taken with it, as after a start before the machine knew the time. What
// is remembered has to move along, or a cursor that was seen minutes ago has been left for days. Pure.

#include "base/time.h"

namespace tidemark::history {

struct ClockSample {
  TimeMs at_ms = 0;   // of a poll, by our clock; 0 = there was none
  Duration ahead{0};  // of the brokers' clocks then: model::Snapshot::clock_offset
};

// What to add to times that were taken with the clock of `then`, so that they are by that of `now`, a later poll. The
// brokers' clocks may have been set as well as ours: of what is possible it is what makes ages shorter, since a later
// poll is never before an earlier one. 0 for less than a minute.
Duration clock_shift(const ClockSample& then, const ClockSample& now);

}  // namespace tidemark::history
