#pragma once
// Step 2 of the forecast: the paging policy, as listed in docs/reference/forecast.md. The functions are thread-safe.

#include "model/results/forecast.h"

namespace tidemark::detector {

// Returns the factor by which an estimate's days left are stretched. A doubtful assumption thus alerts later.
double doubt_about(results::Assumption assumption);
inline double weighted_days_left(const results::Estimate& estimate) {
  return estimate.days_left * doubt_about(estimate.assumption);
}

// Sets the severity of each of the disk's estimates, and the disk's `severity` and `cause`. A ticket may rest on an
// assumption, but a page needs evidence from the disk.
void decide(results::DiskForecast& disk);

}  // namespace tidemark::detector
