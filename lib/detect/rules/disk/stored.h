#pragma once
// Records how many bytes each namespace stores on bookies, and why. Sizes are logical (one replica) and exclude tiered
// storage.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "detect/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::detect {

using results::kStorageCategories;
using results::StorageCategory;

// Returns the total size of the topic's ledgers in tiered storage.
std::int64_t offloaded_bytes(const model::TopicView& topic);

// Return the names of the time series that hold a namespace's stored bytes, in total and for one StorageCategory.
std::string total_series(std::string_view ns);
std::string category_series(StorageCategory category, std::string_view ns);

// Returns the topic's bytes on bookies by StorageCategory, or nullopt if its size is unknown.
std::optional<results::StoredBytes> stored_bytes_of(const model::TopicView& topic,
                                                    std::span<const model::CursorVerdict> cursors);

// Records each namespace's stored bytes per StorageCategory.
void observe_stored(const results::Evaluation& evaluation, const Thresholds& thresholds,
                    history::TimeSeriesStore& store);

}  // namespace tidemark::detect
