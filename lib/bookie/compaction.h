#pragma once
// Decodes the responses about a bookie's garbage collection and compaction. The functions are thread-safe, and fail
// with kMalformed or kTruncated for invalid JSON.

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace tidemark::bookie {

// The initial values are BookKeeper's defaults.
struct CompactionSettings {
  double minor_threshold = 0.2;  // minor compaction rewrites the entry logs with a smaller share of live data
  double major_threshold = 0.8;  // the same for major compaction
  std::int64_t max_log_bytes = std::int64_t{1} << 30;
  std::int64_t disk_check_ms = 10'000;
};

// Decodes GET /api/v1/config/server_config.
Result<CompactionSettings> decode_compaction_settings(std::string_view body);

// The garbage collector of one ledger directory.
struct Collector {
  bool forced = false;  // a forced run is queued or running
  bool in_major = false;
  bool in_minor = false;
  // Major compactions that have ended since the bookie started, even if they failed. BookKeeper 4.14 and older report
  // the sum over all directories.
  std::int64_t major_runs = 0;
  // When the last compaction of each kind ended, in Unix milliseconds. Until then, the bookie's start.
  std::int64_t major_ms = 0;
  std::int64_t minor_ms = 0;

  bool is_compacting() const { return in_major || in_minor; }
  bool is_busy() const { return forced || is_compacting(); }
};

// Decodes GET /api/v1/bookie/gc_details. Fails with kMalformed if it lists no directory.
Result<std::vector<Collector>> decode_collectors(std::string_view body);

}  // namespace tidemark::bookie
