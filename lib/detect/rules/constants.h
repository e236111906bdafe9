#pragma once
// Constants that several rules share.

namespace tidemark::detect {

inline constexpr double kPercent = 100;
inline constexpr double kMillion = 1e6;  // time series store ratios in millionths
inline constexpr double kDayMs = 86'400'000;

// Values of BookKeeper's bookie_SERVER_STATUS metric.
inline constexpr int kReadOnly = 0;
inline constexpr int kUnregistered = -1;

}  // namespace tidemark::detect
