#pragma once

#include <cstdint>

namespace tidemark {

// Computes a + sign * b with wraparound, because broker responses may contain any 64-bit value.
inline std::int64_t wrapping_add(std::int64_t a, std::int64_t sign, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) +
                                   static_cast<std::uint64_t>(sign) * static_cast<std::uint64_t>(b));
}

}  // namespace tidemark
