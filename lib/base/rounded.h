#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace tidemark {

// Rounds to the nearest integer, clamped to +/-2^62. Returns 0 for NaN. Unlike a cast, it is defined for every input.
inline std::int64_t rounded(double value) {
  constexpr double kLimit = 4611686018427387904.0;  // 2^62
  return std::isnan(value) ? 0 : std::llround(std::clamp(value, -kLimit, kLimit));
}

}  // namespace tidemark
