#include "daemon/cli/suspension_counter.h"

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <utility>

#include "base/time.h"

namespace tidemark::daemon {
namespace {

std::atomic<std::int64_t>& continue_signals() {
  static constinit std::atomic<std::int64_t> count{0};
  return count;
}

void count_continue_signal(int /*number*/) { ++continue_signals(); }

}  // namespace

Duration time_asleep() {
  const auto awake = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now().time_since_epoch());
  return Duration{SystemClock{}.steady()} - awake;
}

SuspensionCounter::SuspensionCounter(Duration asleep) : asleep_(asleep) {
  static_cast<void>(std::signal(SIGCONT, count_continue_signal));
}

std::int64_t SuspensionCounter::count(Duration asleep) {
  constexpr Duration kMaxJitter{500};  // time_asleep() reads two clocks, one after the other
  if (asleep - std::exchange(asleep_, asleep) > kMaxJitter) ++sleeps_;
  return sleeps_ + continue_signals();
}

}  // namespace tidemark::daemon
