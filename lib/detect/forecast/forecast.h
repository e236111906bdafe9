#pragma once
// Dates the time at which each disk is full, and decides how urgent that is. See "The disk forecast" in
// docs/detection.md. Functions that take a mutable store need exclusive access to it; the others are thread-safe.

#include <functional>
#include <optional>
#include <vector>

#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "results/evaluation.h"

namespace tidemark::detect {

// A later date is too far off for a finding. If much of the growth is unknown, it is not shown at all.
inline constexpr Duration kForecastHorizon = std::chrono::days{30};

// Sets `evaluation.disks` and the caveat of `evaluation.growth`, whose other members must be set. Saves the severities
// in `store`, for the hysteresis of the next poll.
void forecast_disks(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store,
                    results::Evaluation& evaluation);

// Returns the earliest date that was a warning in the last poll, or nullopt if there was none.
std::optional<TimeMs> last_warning_ms(const history::TimeSeriesStore& store, const model::Snapshot& snapshot);

// Data and growth that a forecast assumes to be gone.
struct Relief {
  // Selects the cursors that are deleted or catch up. Only those of Evaluation::detailed_topics() can be selected.
  std::function<bool(const model::CursorVerdict&)> is_removed = {};
  // The space that is freed at once, with all copies. If empty, it is what the projections of those cursors hold.
  std::optional<std::int64_t> freed_bytes = {};
  const results::GrowthSource* stopped_retention = nullptr;  // retained data that keeps its present size
  bool stops_unexplained = false;                            // the growth that no topic explains ends
};

// Returns `evaluation.disks` as they would be after the relief and a compaction.
std::vector<results::DiskForecast> forecast_without(const results::Evaluation& evaluation, const Relief& relief);

// Returns true if the disk has a date within kForecastHorizon.
bool has_near_date(const results::DiskForecast& disk, TimeMs now);

// Orders disks by urgency: by severity, then by a date within kForecastHorizon, and then by the space that is left.
bool is_more_urgent(const results::DiskForecast& a, const results::DiskForecast& b, TimeMs now);

// Returns the most urgent disk of the bookie, or of all bookies if `bookie` is empty. Returns nullptr if there is none.
const results::DiskForecast* most_urgent_disk(const results::Evaluation& evaluation, std::string_view bookie = {});

}  // namespace tidemark::detect
