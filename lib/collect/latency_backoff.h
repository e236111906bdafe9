#pragma once

#include <deque>
#include <optional>

#include "base/time.h"

namespace tidemark::collect {

// Detects that a broker is slowing down, by comparing its recent median latency with its lowest median. The lowest
// median includes the network round trip, so a distant broker does not count as slow. Not thread-safe.
class LatencyBackoff {
 public:
  void add(Duration latency);

  // The minimum time between requests. It is 0 up to a tolerated latency of twice the lowest median plus 20 ms. Above
  // that it is twice the excess, so a very slow broker has a request in flight only half of the time. At most 10 s.
  double spacing_ms() const;

 private:
  std::deque<Duration> recent_;
  double median_ms_ = 0;
  std::optional<double> baseline_ms_;
};

}  // namespace tidemark::collect
