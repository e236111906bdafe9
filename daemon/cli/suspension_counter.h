#pragma once

#include <cstdint>

#include "base/time.h"

namespace tidemark::daemon {

// Returns how long this machine has slept since it booted. The steady clock stands still during that time.
Duration time_asleep();

// Notices that this process was stopped, as by Ctrl-Z, or that its machine has slept. Not thread-safe.
class SuspensionCounter {
 public:
  // Installs a handler for SIGCONT. `asleep` is the result of time_asleep().
  explicit SuspensionCounter(Duration asleep);

  // Returns a number that rises with each suspension.
  std::int64_t count(Duration asleep);

 private:
  Duration asleep_;
  std::int64_t sleeps_ = 0;
};

}  // namespace tidemark::daemon
