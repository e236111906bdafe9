#pragma once
// A figure that others told or that was reckoned from such, as a whole number.

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace tidemark {

// The nearest whole number; of what is larger than half of the largest one that half, so that two can be added. 0 for
// what is no number. A plain cast or std::llround() of such a value may do anything.
inline std::int64_t rounded(double value) {
  constexpr double kLimit = 4611686018427387904.0;  // 2^62
  return std::isnan(value) ? 0 : std::llround(std::clamp(value, -kLimit, kLimit));
}

}  // namespace tidemark
