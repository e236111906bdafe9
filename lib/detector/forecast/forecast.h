#pragma once
// Forecasts when each disk will be full, and assigns a severity. See "The disk forecast" in docs/detection.md.
// Functions that take a mutable store need exclusive access to the store; the others are thread-safe.

#include <functional>
#include <optional>
#include <vector>

#include "detector/forecast/constants.h"
#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Forecasts when each disk fills, and writes the results to `evaluation.disks` and `evaluation.growth.omission`. The
// rest of `evaluation.growth`, and `evaluation.measured_disks`, must be set. The steps are in estimates.h, decision.h,
// hold.h and outlook.h.
void forecast_disks(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store,
                    results::Evaluation& evaluation);

// A hypothetical cleanup for forecast_after_cleanup(): the data that it frees and the growth that it stops.
struct AssumedCleanup {
  // Selects the cursors that are deleted or catch up.
  std::function<bool(const model::CursorVerdict&)> is_removed = {};
  // The bytes freed immediately, with all copies. If empty, they are computed from the selected cursors' backlogs.
  std::optional<std::int64_t> freed_bytes = {};
  const results::GrowthSource* stopped_retention = nullptr;  // retained data assumed to stop growing, or null
  bool stops_unexplained = false;                            // assume that growth not caused by topics stops
};

// Returns the disk forecasts as they would be after the given cleanup and a bookie compaction.
std::vector<results::DiskForecast> forecast_after_cleanup(const results::Evaluation& evaluation,
                                                          const AssumedCleanup& assumed_cleanup);

// True if a report may say that nothing is urgent. No disk may have a date within kSafeDays, and each must be less
// than half full or have a forecast for nearly all of its data.
bool disks_are_safe_for_now(const results::Evaluation& evaluation);

// True if the forecast has a caveat, and the topics that could not be read hold a notable share of all topic data.
bool has_much_unread_data(const results::Evaluation& evaluation);

// True if disk `a` needs attention before `b`: by severity, then by date, and then by the room below the limit.
bool is_more_urgent(const results::DiskForecast& a, const results::DiskForecast& b);

// Returns the most urgent disk of the bookie, or of all bookies if `bookie` is empty. Returns nullptr if there is none.
const results::DiskForecast* most_urgent_disk(const results::Evaluation& evaluation, std::string_view bookie = {});

// Returns pointers into `snapshot` in this order: stopped or full bookies, those with a disk alert, those that are
// read-only below their limit, and the rest. Each group is sorted by its most urgent disks.
std::vector<const model::BookieView*> bookies_by_urgency(const model::Snapshot& snapshot,
                                                         const results::Evaluation& evaluation);

}  // namespace tidemark::detector
