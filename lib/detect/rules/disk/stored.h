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

// Why a namespace's data is still stored. Every byte belongs to one category, and a topic's whole backlog belongs to
// the category of its slowest cursor.
enum class StorageCategory : std::uint8_t {
  kAcknowledged,  // data that all cursors have acknowledged but that is not yet deleted
  kPinned,        // backlog of abandoned or stuck cursors
  kIdle,          // backlog of subscriptions that may resume
  kLagging,       // backlog of active consumers
  kReplication,   // backlog of geo-replication
};
inline constexpr std::size_t kStorageCategories = 5;

// Returns the total size of the topic's ledgers in tiered storage.
std::int64_t offloaded_bytes(const model::TopicView& topic);

// Return the names of the time series that hold a namespace's stored bytes, in total and for one StorageCategory.
std::string total_series(std::string_view ns);
std::string category_series(StorageCategory category, std::string_view ns);

// Records each namespace's stored bytes per StorageCategory. `verdicts` must hold the evaluation result of every
// cursor, in snapshot order.
void observe_stored(const model::Snapshot& snapshot, const std::vector<model::CursorVerdict>& verdicts,
                    const Thresholds& thresholds, history::TimeSeriesStore& store);

}  // namespace tidemark::detect
