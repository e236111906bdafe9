#include "history/clock.h"

#include <algorithm>
#include <chrono>

namespace tidemark::history {

Duration clock_shift(const ClockSample& then, const ClockSample& now) {
  constexpr Duration kMinShift = std::chrono::minutes(1);
  if (then.at_ms == 0) return Duration{0};
  const Duration passed{now.at_ms - then.at_ms};
  const auto by_brokers = then.ahead - now.ahead;
  if (passed > -kMinShift && by_brokers < Duration{0}) return Duration{0};
  const bool possible =
      by_brokers <= passed + kMinShift;  // allow for the one-second resolution of the HTTP Date header
  const auto shift = possible ? std::min(by_brokers, passed) : std::min(passed, Duration{0});
  return std::chrono::abs(shift) < kMinShift ? Duration{0} : shift;
}

}  // namespace tidemark::history
