#pragma once
// Decodes a bookie's /metrics page (BookKeeper 4.14 to 4.18): status, disk usage, garbage collection and
// read cache. bookie_dir_* and bookie_writable_dirs are ignored, because bookies never update them.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "model/bookie_view.h"

namespace tidemark::bookie {

// Name of the metric with the bookie's start time. Unlike most decoded metrics, it has no "bookie_" prefix.
inline constexpr std::string_view kStartTimeMetric = "process_start_time_seconds";

// Maximum number of ledger directories, and of index directories, per bookie. Further ones are counted and ignored.
inline constexpr std::size_t kMaxDirs = 256;

// The values decoded from a bookie's /metrics page.
struct Metrics {
  model::BookieView view;         // decoded bookie state; the caller must fill in the bookie name
  std::int64_t ignored_dirs = 0;  // number of directories ignored because of the kMaxDirs limit
  // The write cache of all directories if dbStorage_writeCacheMaxSizeMb is not set: a quarter of the direct memory.
  std::optional<std::int64_t> default_write_cache_bytes;
  // Ledger directories whose disk usage is unknown because they report 0, as they do before the first disk check.
  std::vector<std::string> unmeasured_dirs;
  // Number of impossible values, such as NaN, negative bytes or usage above 100%. Such a value, and any sum that
  // includes it, is treated as unknown.
  std::int64_t invalid_values = 0;
  std::string first_invalid_sample;  // first invalid sample, as "<name> is <value>"

  // True if all directories report usage 0, which means that the bookie has not checked its disks yet.
  bool awaits_first_disk_check() const { return !unmeasured_dirs.empty() && view.dir_usage_ratio.empty(); }
};

// Decodes a bookie's /metrics page. Fails with kMalformed if it has no bookie metrics, as when the port is wrong.
Result<Metrics> decode_metrics(std::string_view text);

// Returns a page with only the samples and labels that decode_metrics() reads. It decodes like `text`.
std::string copy_decoded_samples(std::string_view text);

}  // namespace tidemark::bookie
