#pragma once
// Records how many bytes each namespace stores on bookies, and why. Sizes are logical (one replica) and exclude tiered
// storage.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// The categories add up to the stored size. A topic's whole backlog is assigned to the category of its slowest cursor.
enum class StorageCategory : std::uint8_t {
  kAcknowledged,  // acknowledged data
  kPinned,        // backlog of abandoned or stuck cursors
  kIdle,          // backlog of subscriptions that may resume
  kLagging,       // backlog of active consumers
  kReplication,   // backlog of geo-replication
};
inline constexpr std::size_t kStorageCategories = 5;

// Returns the total size of the topic's ledgers in tiered storage.
std::int64_t offloaded_bytes(const model::TopicView& topic);

// Return the time series names for a namespace's total size and for one of its categories.
std::string total_series(std::string_view ns);
std::string category_series(StorageCategory category, std::string_view ns);

// Adds one sample per namespace and category. `verdicts` must have one entry per cursor, in snapshot order.
void observe_stored(const model::Snapshot& snapshot, const std::vector<model::CursorVerdict>& verdicts,
                    const Thresholds& thresholds, history::TimeSeriesStore& store);

}  // namespace tidemark::detect
