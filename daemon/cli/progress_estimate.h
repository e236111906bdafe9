#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "base/time.h"

namespace tidemark::daemon {

// Estimates the progress of a scan from its request queues. `now` is the time since any fixed point on a steady clock.
// Not thread-safe.
class ProgressEstimate {
 public:
  // Records that `queue` completed `completed` more items and has `remaining` items left.
  void update(const std::string& queue, std::size_t completed, std::size_t remaining, Duration now);

  // The completed share of the queue that is furthest behind, from 0 to 1. Empty until there are items.
  std::optional<double> fraction() const;

  // Returns how long the slowest queue still needs at its rate of the last ten seconds. The queues run in parallel.
  // Returns nullopt while the rate of an unfinished queue is unknown.
  std::optional<Duration> time_left(Duration now) const;

 private:
  struct Sample {
    Duration at{0};
    std::size_t completed = 0;  // Total since the start of the scan.
  };
  struct Queue {
    std::deque<Sample> samples;  // Oldest first; never empty.
    std::size_t remaining = 0;
  };
  std::map<std::string, Queue> queues_;
};

}  // namespace tidemark::daemon
