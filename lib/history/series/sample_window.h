#pragma once
// Keeps three samples of a value to measure how it changed over a sliding time window.

#include <boost/container/static_vector.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/time.h"

namespace tidemark::history {

struct Sample {
  TimeMs at = 0;
  std::int64_t value = 0;
  std::int64_t counter = 0;  // optional counter read together with `value`, for computing a rate

  bool operator==(const Sample&) const = default;
};

class SampleWindow {
 public:
  // Adds a sample, unless it is less than half a `window` newer than the previous one.
  void add(const Sample& sample, Duration window);
  void clear() { samples_.clear(); }

  // Returns the newest sample taken at or before `at`.
  std::optional<Sample> before(TimeMs at) const;
  std::optional<Sample> newest() const;
  std::optional<Sample> oldest() const;

  bool operator==(const SampleWindow&) const = default;

 private:
  friend class Converter;

  // SampleWindow::add() keeps samples at least half of its `window` apart, so three are enough to span that duration.
  static constexpr std::size_t kCapacity = 3;
  boost::container::static_vector<Sample, kCapacity> samples_;  // oldest first
};

}  // namespace tidemark::history
