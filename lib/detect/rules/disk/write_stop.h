#pragma once
// Predicts when full disks stop a bookie's writes, following BookKeeper's LedgerDirsMonitor. Writes stop when all
// ledger directories or all index directories are full. With readOnlyModeOnAnyDiskFullEnabled, one directory is enough.
// All functions are pure, and `forecasts` may include those of other bookies.

#include <optional>
#include <span>

#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Returns true if one full directory stops all of the bookie's writes.
bool stops_on_any_disk(const model::BookieView& bookie);

// Returns when the bookie becomes read-only or shuts down, or nullopt if that is not within the forecast horizon.
std::optional<TimeMs> write_stop_ms(const model::BookieView& bookie, std::span<const model::DiskForecast> forecasts);

// Returns true if the bookie's writes stop once all directories with DiskForecast::fills are full. Unlike
// write_stop_ms(), the result does not change over a quiet weekend.
bool will_stop_writes(const model::BookieView& bookie, std::span<const model::DiskForecast> forecasts);

}  // namespace tidemark::detect
