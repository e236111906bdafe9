#pragma once
// A bookie's settings, each with its one default. A default is for calculations only: text may state a value as a fact
// only if the bookie has reported it. The functions are thread-safe.

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/time.h"
#include "model/bookie_view.h"

namespace tidemark::detector {

// diskUsageThreshold: the usage above which a directory counts as full.
inline double disk_usage_limit(const model::BookieView& bookie) { return bookie.usage_threshold.value_or(0.95); }

inline bool is_limit_assumed(const model::BookieView& bookie) {
  return !bookie.usage_threshold && !bookie.has_settings;
}

// diskUsageLwmThreshold: the usage below which a read-only bookie accepts writes again.
inline double low_water_mark(const model::BookieView& bookie) {
  return bookie.when_full.low_water_mark.value_or(disk_usage_limit(bookie));
}

// diskUsageWarnThreshold: the usage above which the bookie suspends major compaction, unless it compacts_when_full().
inline double suspension_usage_ratio(const model::BookieView& bookie) {
  return std::min(bookie.compaction.suspension_usage_ratio.value_or(0.9), disk_usage_limit(bookie));
}

// isForceGCAllowWhenNoSpace
inline bool compacts_when_full(const model::BookieView& bookie) {
  return bookie.compaction.forced_when_full.value_or(false);
}

// Tidemark also suggests this value if a compaction skips much deleted data.
inline constexpr double kDefaultCompactionThreshold = 0.8;

// majorCompactionThreshold: a major compaction rewrites the entry logs with a lower share of live data.
inline double compaction_threshold(const model::BookieView& bookie) {
  return bookie.compaction.major_threshold.value_or(kDefaultCompactionThreshold);
}

// logSizeLimit: the size at which the bookie closes an entry log.
inline std::int64_t entry_log_size_limit(const model::BookieView& bookie) {
  return bookie.compaction.max_log_bytes.value_or(std::int64_t{1} << 30U);
}

inline constexpr Duration kDefaultDiskCheckInterval = std::chrono::seconds{10};

// diskCheckInterval: how often the bookie compares its disk usage with its limit.
inline Duration disk_check_interval(const model::BookieView& bookie) {
  return bookie.compaction.disk_check_interval.value_or(kDefaultDiskCheckInterval);
}

}  // namespace tidemark::detector
