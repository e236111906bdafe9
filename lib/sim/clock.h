#pragma once
// A clock that runs faster than real time, for `tidemark demo`. Thread-safe.

#include <chrono>
#include <mutex>
#include <optional>

#include "base/time.h"

namespace tidemark::sim {

// Starts at `start` and advances `factor` simulated seconds per real second.
class ScaledClock final : public Clock {
 public:
  ScaledClock(TimeMs start, double factor);

  TimeMs now() const override;
  double factor() const { return factor_; }

  // pause() stops simulated time until resume(). Pause while the simulation computes the steps up to now(): on a slow
  // machine, the clock would otherwise advance faster than the simulation can follow.
  void pause();
  void resume();

 private:
  TimeMs start_;
  double factor_;
  mutable std::mutex mutex_;
  // Real time at which the clock started, plus the time it has spent paused.
  std::chrono::steady_clock::time_point started_;
  std::optional<std::chrono::steady_clock::time_point> paused_at_;
};

}  // namespace tidemark::sim
