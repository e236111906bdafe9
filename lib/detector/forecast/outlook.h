#pragma once
// The last step of the forecast: which of a disk's estimates the outputs show, and which one caveat. The functions do
// no I/O, and only change `disk` or `evaluation`.

#include "base/time.h"
#include "model/results/evaluation.h"
#include "model/results/forecast.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Returns the mean growth of all topics in the next kOutlookDays.
double outlook_bytes_per_day(const results::Growth& growth,
                             results::Scenario scenario = results::Scenario::kYoungBacklogsGrow);

// Sets the disk's fill dates and growth rate. Call decide() first.
void choose_date(results::DiskForecast& disk, const results::Growth& growth, TimeMs now);

// Sets `evaluation.growth.omission`, and then the caveat of each disk. All disks must have their dates.
void choose_caveats(const model::Snapshot& snapshot, results::Evaluation& evaluation);

}  // namespace tidemark::detector
