#pragma once
// Simulates bookie disk usage, garbage collection, compaction and the switch to read-only when a disk is full.

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.h"
#include "sim/broker/managed_ledger.h"

namespace tidemark::sim {

// The disk of one simulated bookie.
struct BookieOptions {
  std::int64_t capacity_bytes = std::int64_t{100} << 30;
  std::string directory = "/pulsar/data/bookkeeper/ledgers";
  // If true, garbage collection cannot delete any entry log, so only compaction frees space.
  bool all_entry_logs_have_live_data = false;
};

// The settings that all simulated bookies share.
struct BookieSettings {
  double threshold = 0.95;                 // Disk usage above which the bookie becomes read-only (diskUsageThreshold).
  double writable_again_threshold = 0.90;  // Disk usage below which it becomes writable again (diskUsageLwmThreshold).
  // How often garbage collection, minor compaction and major compaction run.
  Duration gc_interval{std::chrono::minutes{15}};
  Duration minor_compaction_interval{std::chrono::hours{1}};
  Duration major_compaction_interval{std::chrono::hours{24}};
  double overhead_disk_share = 0.04;  // Fraction of the disk used by the index, journal and open entry log.
  double share_freed_by_gc = 0.5;     // Fraction of deleted bytes that is freed without compaction.
  double share_freed_by_minor = 0.5;  // Fraction of the deleted data left in entry logs that a minor compaction frees.
  double recovery_per_day = 0.5;      // Fraction of the disk that autorecovery fills per day.
  // Whether /metrics includes the Prometheus summaries. They are most of its text, so long simulations run faster
  // without them.
  bool exports_summaries = true;
  // If true, /metrics has only the disk usage, live bytes, status and start time, which speeds up long simulations.
  bool exports_only_disk_usage = false;
};

class SimBookie {
 public:
  SimBookie(std::string address, const BookieOptions& options, const BookieSettings& settings, TimeMs now);

  const std::string& address() const { return address_; }
  void set_address(std::string address) { address_ = std::move(address); }
  const BookieOptions& options() const { return options_; }
  bool writable() const { return writable_ && registered_; }
  // Switches the bookie to read-only mode as an operator would. After set_read_only(false), the bookie accepts writes
  // again if it has enough disk space.
  void set_read_only(bool read_only);
  // Suspends or resumes compaction. While it is suspended, only entry logs without any live data are freed.
  void suspend_compaction(bool suspended) { compaction_suspended_ = suspended; }
  // Runs a major compaction that frees the space of all deleted ledgers, even if the disk is full.
  void force_compaction();
  // Adds the bookie to the cluster's registry or removes it. An unregistered bookie keeps running but gets no writes.
  void set_registered(bool registered) { registered_ = registered; }
  // Simulates consumers that read old backlog. The bookie loads `fills_per_second` read-ahead batches from disk into
  // its read cache, and each batch causes `hits_per_fill` cache hits.
  void simulate_backlog_reads(double fills_per_second, double hits_per_fill);
  void restart(TimeMs now);
  // Replaces this bookie with an empty one at `address`. Autorecovery then gradually restores its ledgers.
  void replace(std::string address, TimeMs now);
  // Changes the size of the disk. The used bytes stay the same.
  void resize(std::int64_t capacity_bytes) { options_.capacity_bytes = capacity_bytes; }
  // Stores files that are not ledgers, such as logs, on the ledger disk.
  void add_other_files(std::int64_t bytes) { other_bytes_ += bytes; }
  double usage_percent() const;
  TimeMs started_ms() const { return started_ms_; }

  // Records the bytes written, bytes deleted and entries added on this bookie during one simulation step.
  void add(std::int64_t written, std::int64_t deleted, std::int64_t entries);
  // Runs the bookie's background work up to `now`: autorecovery, backlog reads, garbage collection, compaction and the
  // disk check.
  void run_background_work(TimeMs now);

  std::int64_t live_bytes() const { return live_ledger_bytes_; }
  std::int64_t bytes_awaiting_compaction() const { return bytes_awaiting_compaction_; }
  std::int64_t used_bytes() const;
  // Values that the bookie exports as metrics. A restart resets them. Garbage collection updates active_bytes().
  std::int64_t active_bytes() const { return live_bytes_at_last_gc_; }
  std::int64_t recovered_bytes() const { return recovered_total_; }
  std::int64_t reclaimed_bytes() const { return bytes_freed_by_gc_ + bytes_freed_by_compaction_; }
  // Returns the number of garbage collection runs.
  std::int64_t gc_run_count() const { return gc_runs_; }

  // Returns the body of /metrics in the format of BookKeeper 4.17.
  std::string metrics(TimeMs now, std::int64_t ledgers, std::int64_t ledgers_deleted) const;
  // Returns the body of /api/v1/bookie/info.
  std::string info() const;
  // Returns the body of /api/v1/bookie/gc_details. A simulated compaction takes no time, so none is ever running.
  std::string gc_details() const;
  // These functions return the response bodies of /api/v1/bookie/gc/suspend_compaction and
  // /api/v1/config/server_config, respectively.
  std::string compaction_suspension_response() const;
  std::string configuration() const;

 private:
  // If `interval` has passed since `last`, sets `last` to `now` and returns true.
  bool interval_elapsed(Duration interval, TimeMs& last, TimeMs now) const;
  // Simulates autorecovery since the last call, which copies lost ledger data back to this bookie.
  void run_autorecovery(TimeMs now);
  // Adds the simulated backlog reads since the previous call to the read-ahead and cache hit counters.
  void count_backlog_reads(TimeMs now);
  // True if scheduled entry log compactions may run: the bookie is writable, and compaction is not suspended.
  bool is_compaction_allowed() const { return writable_ && !compaction_suspended_; }

  std::string address_;
  BookieOptions options_;
  BookieSettings settings_;
  // Disk space that is not ledger data: the index, the journal and the bytes from add_other_files().
  std::int64_t other_bytes_;
  TimeMs started_ms_;
  TimeMs last_gc_ms_;
  TimeMs last_minor_compaction_ms_;
  TimeMs last_major_compaction_ms_;
  bool writable_ = true;
  bool manual_read_only_ = false;
  bool compaction_suspended_ = false;
  bool registered_ = true;
  // Read-ahead batches loaded per second, and the read cache hits that each batch causes.
  double fills_per_second_ = 0;
  double hits_per_fill_ = 0;
  TimeMs backlog_reads_counted_ms_ = 0;
  double read_ahead_batches_ = 0;
  double cache_hits_ = 0;
  TimeMs last_recovery_ms_ = 0;
  std::int64_t bytes_to_recover_ = 0;           // Bytes that autorecovery still has to copy.
  std::int64_t live_ledger_bytes_ = 0;          // Bytes of this bookie's ledgers that have not been deleted.
  std::int64_t bytes_awaiting_gc_ = 0;          // Bytes deleted since the last garbage collection.
  std::int64_t bytes_awaiting_compaction_ = 0;  // Deleted bytes in entry logs that also contain live data.
  std::int64_t written_total_ = 0;
  // Bytes that autorecovery has copied to this bookie.
  std::int64_t recovered_total_ = 0;
  std::int64_t entries_total_ = 0;
  std::int64_t bytes_freed_by_gc_ = 0;
  std::int64_t bytes_freed_by_compaction_ = 0;
  std::int64_t live_bytes_at_last_gc_ = 0;  // Bytes of undeleted ledgers as of the last garbage collection.
  std::int64_t gc_runs_ = 0;
  std::int64_t minor_compaction_runs_ = 0;
  std::int64_t major_compaction_runs_ = 0;
};

class Bookies {
 public:
  Bookies(const std::vector<BookieOptions>& options, const BookieSettings& settings, TimeMs now);

  std::vector<SimBookie>& list() { return list_; }
  const std::vector<SimBookie>& list() const { return list_; }

  // Applies the ledger writes and deletions since the last call, and updates the writable bookies in `storage`.
  void step(Storage& storage, TimeMs now);

 private:
  std::vector<SimBookie> list_;
  // Each bookie's write and delete totals at the previous step().
  std::vector<Storage::BookieTotals> previous_bookie_totals_;
};

}  // namespace tidemark::sim
