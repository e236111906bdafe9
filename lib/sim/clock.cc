// ScaledClock uses the steady clock, so adjusting the system clock does not make simulated time jump.
#include "sim/clock.h"

namespace tidemark::sim {

ScaledClock::ScaledClock(TimeMs start, double factor)
    : start_(start), factor_(factor > 0 ? factor : 1), started_(std::chrono::steady_clock::now()) {}

TimeMs ScaledClock::now() const {
  const std::lock_guard lock(mutex_);
  const auto until = paused_at_.value_or(std::chrono::steady_clock::now());
  const std::chrono::duration<double, std::milli> elapsed = until - started_;
  return start_ + static_cast<TimeMs>(elapsed.count() * factor_);
}

void ScaledClock::pause() {
  const std::lock_guard lock(mutex_);
  if (!paused_at_) paused_at_ = std::chrono::steady_clock::now();
}

void ScaledClock::resume() {
  const std::lock_guard lock(mutex_);
  if (paused_at_) started_ += std::chrono::steady_clock::now() - *paused_at_;
  paused_at_.reset();
}

}  // namespace tidemark::sim
