#pragma once
// What a bookie reports about itself.
// An empty optional means that the value was not reported. Timestamps are Unix milliseconds on the local clock.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"

namespace tidemark::model {

// Entry log statistics from a bookie's garbage collector, summed over its ledger directories. Excludes open entry logs.
struct EntryLogs {
  std::optional<std::int64_t> total_bytes;      // entry log size including deleted data (BookKeeper 4.18 and later)
  std::optional<std::int64_t> reclaimed_bytes;  // bytes reclaimed since the bookie started
  std::optional<std::int64_t> collections;      // garbage collection runs since the bookie started
  std::optional<std::int64_t> count;            // number of entry logs
  std::optional<std::int64_t> written_bytes;    // bytes added since the bookie started, also to open entry logs
  std::optional<std::int64_t> collecting_ms;    // total duration of the runs in `collections`
};

// Read-ahead cache counters since the bookie started. Up to BookKeeper 4.14, hits include write cache hits.
struct ReadCache {
  std::optional<std::int64_t> hits;
  std::optional<std::int64_t> misses;
  std::optional<std::int64_t> fills;    // number of read-ahead operations
  std::optional<std::int64_t> entries;  // total entries loaded by read-ahead
};

// Compaction status and settings from the bookie admin API.
struct Compaction {
  std::optional<bool> major_suspended;
  std::optional<bool> minor_suspended;
  std::optional<bool> forced_when_full;          // bookie setting isForceGCAllowWhenNoSpace
  std::optional<double> suspension_usage_ratio;  // disk usage ratio (0 to 1) above which major compaction is suspended
  std::optional<std::int64_t> max_log_bytes;     // bookie setting logSizeLimit
  std::optional<double> major_threshold;  // major compaction rewrites entry logs with a smaller share of live data
  std::optional<Duration> disk_check_interval;     // bookie setting diskCheckInterval
  std::optional<std::int64_t> write_cache_bytes;   // bookie setting dbStorage_writeCacheMaxSizeMb, for all directories
  std::optional<std::int64_t> index_buffer_bytes;  // bookie setting dbStorage_rocksDB_writeBufferSizeMB
};

// Garbage collector status and settings from the bookie admin API. Times are on the bookie's clock. If the bookie has
// several ledger directories, the oldest of their times is used.
struct GarbageCollector {
  std::optional<Duration> pause;           // bookie setting gcWaitTime
  std::optional<Duration> minor_interval;  // bookie setting minorCompactionInterval
  OptionalTime compacted_ms;               // end of the last compaction of either kind, or the bookie's start
  bool compacting = false;
  std::size_t directories = 0;  // number of ledger directories, each with its own garbage collector; 0 if unknown
};

// Bookie settings that decide the effect of a full disk. A field is empty unless the bookie reports it as set.
struct FullDiskPolicy {
  std::optional<bool>
      read_only_if_any_disk_full;  // readOnlyModeOnAnyDiskFullEnabled: one full directory stops all writes
  std::optional<bool> read_only;   // readOnlyModeEnabled: if false, the bookie shuts down instead of becoming read-only
  std::optional<double> low_water_mark;  // diskUsageLwmThreshold: the usage ratio below which writes resume
};

// The prefix of index directory names. It keeps them distinct from a ledger directory with the same path.
inline constexpr std::string_view kIndexDirPrefix = "index:";

// Whether a bookie accepts writes, and why not.
enum class BookieState { kUnknown, kWritable, kReadOnly, kUnregistered, kNotResponding };

struct BookieView {
  // Returns whether the bookie accepts writes. A bookie that stops responding keeps a read-only or unregistered state,
  // but is never reported as kWritable.
  BookieState state() const {
    if (status == 0) return BookieState::kReadOnly;
    if (status == -1) return BookieState::kUnregistered;
    if (down) return BookieState::kNotResponding;
    return reachable && status ? BookieState::kWritable : BookieState::kUnknown;
  }
  // An unregistered bookie receives no writes, and may have been decommissioned.
  bool is_unregistered() const { return state() == BookieState::kUnregistered; }
  // Whether the bookie's admin API is enabled. This is inferred from the disk size, which only that API reports.
  bool has_admin_api() const { return reachable && capacity_bytes; }

  std::string name;
  bool reachable = false;
  std::string problem;                            // why the bookie's metrics could not be read
  std::optional<int> status;                      // bookie_SERVER_STATUS: 1 writable, 0 read-only, -1 unregistered
  OptionalTime status_since_ms;                   // when the bookie first reported its current `status`
  OptionalTime read_ms;                           // the last poll that read the bookie's metrics
  std::map<std::string, double> dir_usage_ratio;  // usage ratio (0 to 1) by ledger directory
  std::optional<int> writable_dirs;
  // Usage ratio (0 to 1) by index directory. The names start with kIndexDirPrefix. Empty unless indexDirectories is
  // set.
  std::map<std::string, double> index_usage_ratio;
  std::optional<int> writable_index_dirs;
  // True if the admin API has listed the settings. One that is still empty then has its default; see settings.h in
  // detector/bookie.
  bool has_settings = false;
  FullDiskPolicy when_full;
  std::optional<double> usage_threshold;       // disk usage ratio (0 to 1) above which a directory counts as full
  std::optional<std::int64_t> capacity_bytes;  // total size of the ledger disks
  std::optional<std::int64_t> free_bytes;      // free space on the ledger disks; empty unless it was read in this poll
  // Entry log bytes that belong to existing ledgers, as of the last garbage collection.
  std::optional<std::int64_t> live_bytes;
  std::map<std::string, std::int64_t> dir_live_bytes;  // `live_bytes` by ledger directory (BookKeeper 4.15 and later)
  std::optional<std::int64_t>
      dir_write_cache_bytes;  // the write cache size of one directory (BookKeeper 4.15 and later)
  EntryLogs logs;
  ReadCache read_cache;
  Compaction compaction;
  GarbageCollector collector;
  OptionalTime started_ms;  // start of the process, on the bookie's clock
  // True if the bookie does not respond. Never set before at least one bookie has responded, because Tidemark may have
  // no network route to the bookies, for example when it connects through a port-forward.
  bool down = false;
  // The first poll since which the bookie has been `down` without interruption.
  OptionalTime down_since_ms;
  bool refuses_connection = false;     // its HTTP port refuses connections
  bool is_listed_as_writable = false;  // in this poll, another bookie has found it registered as writable
};

}  // namespace tidemark::model
