#pragma once
// Decides whether a periodic consumer, such as a weekly job, is late. All functions are pure.

#include <chrono>
#include <cstdint>

#include "base/time.h"

namespace tidemark::detector {

enum class JobStatus : std::uint8_t {
  kOnTime,  // The forecast counts on the next run.
  kLate,    // The forecast no longer counts on it, but the subscription is not abandoned yet.
  kGone,
};

// Returns how long a periodic consumer may stay away: 1.5 times its longest previous pause.
inline Duration max_expected_absence(Duration longest) { return longest * 3 / 2; }

// Returns the status of a consumer that has been inactive for `inactive`, and usually pauses for up to `pause`.
inline JobStatus job_status(Duration inactive, Duration pause) {
  // Jobs wait for their inputs and for free workers, and daylight saving time moves them by an hour.
  constexpr Duration kStartTolerance = std::chrono::minutes{144};
  if (inactive > max_expected_absence(pause)) return JobStatus::kGone;
  if (inactive > pause + kStartTolerance) return JobStatus::kLate;
  return JobStatus::kOnTime;
}

}  // namespace tidemark::detector
