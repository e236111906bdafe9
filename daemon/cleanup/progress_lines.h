#pragma once

#include <chrono>
#include <cstddef>
#include <iostream>

#include "base/units.h"

namespace tidemark::daemon {

// Prints the progress and the remaining time of a long step to standard output, every few seconds. Not thread-safe.
class ProgressLines {
 public:
  explicit ProgressLines(std::size_t subscriptions) : total_(subscriptions) {}

  // Counts one more subscription as done.
  void advance() {
    constexpr std::chrono::seconds kInterval{2};
    const auto now = std::chrono::steady_clock::now();
    if (++done_ >= total_ || now - last_print_time_ < kInterval) return;
    last_print_time_ = now;
    const auto left = (now - started_) * (static_cast<double>(total_ - done_) / static_cast<double>(done_));
    std::cout << "Progress: " << done_ << " of " << total_ << " subscriptions, about "
              << format_duration(std::chrono::ceil<std::chrono::seconds>(left)) << " remaining." << std::endl;
  }

 private:
  std::size_t total_;
  std::size_t done_ = 0;
  std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point last_print_time_ = started_;
};

}  // namespace tidemark::daemon
