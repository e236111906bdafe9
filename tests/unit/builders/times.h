#pragma once

#include "base/time.h"

namespace tidemark::testing {

inline constexpr TimeMs kMinute = 60'000;
inline constexpr TimeMs kHour = 60 * kMinute;
inline constexpr TimeMs kDay = 24 * kHour;
// The time of a test's first poll: 2025-01-02T00:00:00Z.
inline constexpr TimeMs kStart = 1'735'776'000'000;

}  // namespace tidemark::testing
