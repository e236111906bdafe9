#pragma once
// Tracks the latency of one broker's admin API over the last five minutes.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "base/time.h"

namespace tidemark::inventory {

class RequestLatency {
 public:
  void begin_poll(TimeMs now) {
    timeouts_ = 0;
    while (!samples_.empty() && now - samples_.front().at >= kWindow.count()) samples_.pop_front();
  }

  // Adds a latency sample. `at` is the start of the current poll.
  void add(TimeMs at, Duration took) {
    if (samples_.size() == kMaxSamples) samples_.pop_front();
    samples_.push_back({at, took.count()});
  }
  void add_timeout() { ++timeouts_; }

  // The 90th percentile latency in milliseconds (nearest rank). Empty with fewer than five samples.
  std::optional<std::int64_t> p90() const { return samples_.size() < kMinSamples ? std::nullopt : percentile(90, 0); }
  // The median latency in milliseconds in the poll that started at `at`. Empty if that poll has no sample.
  std::optional<std::int64_t> median_of_poll(TimeMs at) const { return percentile(50, at); }
  std::int64_t timeouts() const { return timeouts_; }  // requests that timed out in the current poll

 private:
  static constexpr Duration kWindow{5LL * 60000};
  static constexpr std::size_t kMinSamples = 5;
  static constexpr std::size_t kMaxSamples = 4096;

  struct Sample {
    TimeMs at;
    std::int64_t took_ms;
  };

  std::optional<std::int64_t> percentile(std::ptrdiff_t percent, TimeMs since) const {
    std::vector<std::int64_t> took;
    for (const auto& sample : samples_) {
      if (sample.at >= since) took.push_back(sample.took_ms);
    }
    if (took.empty()) return std::nullopt;
    const auto at = took.begin() + (std::ssize(took) * percent - 1) / 100;
    std::nth_element(took.begin(), at, took.end());
    return *at;
  }

  std::int64_t timeouts_ = 0;
  std::deque<Sample> samples_;
};

}  // namespace tidemark::inventory
