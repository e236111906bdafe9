#pragma once
// The disks of the bookies over time: how they fill, and when they are full.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// The figure of how full all disks together are, in millionths: see observe_bookies().
inline constexpr const char* kAllDisks = "disks";

// The figure of the bytes that were copied to a bookie from others since its start, and how many it was over these
// points of it, whatever starts lie between.
std::string recovered_name(std::string_view bookie);
std::int64_t copied_bytes(std::span<const history::Point> points);

// Above it a ledger directory takes no writes; BookKeeper's default where the bookie does not tell.
double usage_limit_of(const model::BookieView& bookie);
// Of its fullest ledger directory; empty while none is known.
std::optional<double> usage_of(const model::BookieView& bookie);

// Takes what bookies that answered say of their disks.
void observe_disks(const model::Snapshot& snapshot, const Thresholds& limits, history::TimeSeriesStore& figures);

// The usage of a ledger directory over time, in millionths.
std::vector<history::Point> disk_points(const history::TimeSeriesStore& figures, std::string_view bookie,
                                        std::string_view dir);

// Full within as long a time as its slope was watched: no forecast goes further.
bool is_within_horizon(const model::DiskForecast& outlook);

// Fills in `fills`, and remembers who is full in sight: one that was stays so for `limits.disk_min_history` and a day,
// until its usage is lower than it was then by more than it rises and loses within as long, as it did until then: a
// clean-up is no wave. With less traffic at a weekend the slope is gone for as long. A slope of half disk_min_history
// or less is not remembered: copies and imports of some hours are over by then.
void keep_in_sight(std::vector<model::DiskForecast>& outlooks, const model::Snapshot& snapshot,
                   const Thresholds& limits, history::TimeSeriesStore& figures);

// The outlook of a bookie: of its ledger directory that is full last, since it takes writes until then. What is full
// already has left its share to the others. Null where one that takes writes was not watched for long enough.
const model::DiskForecast* outlook_of(const model::BookieView& bookie, std::span<const model::DiskForecast> outlooks);

// When the first bookie is full of those that are in sight; empty where none is.
std::optional<TimeMs> first_full_ms(std::span<const model::BookieView> bookies,
                                    std::span<const model::DiskForecast> outlooks);

// Those that were watched for `limits.disk_min_history`. The present slope is that of the whole window, or a recent one
// (detect/trend/slopes.h) that is in sight sooner and not made by copies from other bookies.
std::vector<model::DiskForecast> disk_outlooks(const model::Snapshot& snapshot, const history::TimeSeriesStore& figures,
                                               const Thresholds& limits);

}  // namespace tidemark::detect
