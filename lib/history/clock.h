#pragma once
// Detects jumps of the local clock, such as an NTP correction after boot. Without a correction, a forward jump would
// make recently active cursors look abandoned.

#include "base/time.h"

namespace tidemark::history {

struct ClockSample {
  TimeMs at_ms = 0;   // local time of the poll; 0 if there is no sample
  Duration ahead{0};  // broker clock minus local clock

  template <class Archive>
  void fields(Archive& archive) {
    auto ahead_ms = ahead.count();
    archive.time(at_ms);
    archive.number(ahead_ms);
    ahead = Duration{ahead_ms};
  }
};

// Returns the correction to add to timestamps taken at poll `then` so that they match the local clock at poll `now`. If
// it is unclear whether the local or the broker clock jumped, prefers the result that makes ages shorter. Returns 0 for
// jumps under one minute.
Duration clock_shift(const ClockSample& then, const ClockSample& now);

}  // namespace tidemark::history
