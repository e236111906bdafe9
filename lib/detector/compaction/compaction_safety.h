#pragma once
// Decides whether a bookie may be compacted. A compaction cannot be stopped, and BookKeeper damages its open entry log
// when a write runs out of space (apache/bookkeeper#4855). docs/disk-full.md explains the rules to operators.
// The functions do no I/O and are thread-safe. Their text is not escaped.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "detector/bookie/disks.h"

namespace tidemark::detector {

enum class CompactionVerdict : std::uint8_t {
  kSafe,
  kUnreadable,     // the admin API did not respond, or a disk's usage is unknown
  kDiskFull,       // less than one entry log is free, so the open entry log may be damaged
  kNeedsRestart,   // an earlier check found kDiskFull, and the bookie has not restarted since
  kIndexFull,      // an index disk is above its limit, and a compaction also writes to the index
  kTooLittleRoom,  // the compaction could fill a disk
  kUnknownRoom,    // the compaction could fill a directory whose exact size is unknown
  kTooBusy,        // producers write so fast that they could fill a disk together with the compaction
  kStaysReadOnly,  // the compaction could leave a writable bookie read-only
};

// Earlier measurements of a bookie, which check_compaction() uses in addition to the bookie's current state.
struct EarlierBookieMeasurements {
  // True if an earlier check found the disk full (kDiskFull), and the bookie has not restarted since.
  bool was_full = false;
  // The disk space used by files other than closed entry logs, such as the journal. Measure it with
  // bytes_outside_entry_logs() before removing subscriptions; afterward, that function may also count deleted ledgers.
  std::optional<std::int64_t> other_bytes = {};
  // The disk usage ratio that usage_after_compaction() predicted before the subscriptions were removed.
  std::optional<double> expected_usage = {};
  // How fast the bookie has been accepting writes, or 0 if that was not measured.
  double written_bytes_per_second = 0;
};

using EarlierByBookie = std::map<std::string, EarlierBookieMeasurements, std::less<>>;

struct CompactionCheck {
  CompactionVerdict verdict = CompactionVerdict::kSafe;
  // Why the bookie must not be compacted, and what the operator can do. Empty if a compaction is safe.
  std::string advice = {};
  std::string caution = {};  // a side effect of a safe compaction, or empty
  // The highest write rate at which the compaction stays safe. Empty if the compaction is refused, or if the disks have
  // so much room that the bookie also compacts on its own schedule.
  std::optional<double> max_bytes_per_second = {};
  // True if the bookie will start compacting on its own as soon as ledgers are deleted, even if that is unsafe. A
  // nearly full bookie does so with isForceGCAllowWhenNoSpace=true.
  bool compacts_automatically = false;

  bool is_safe() const { return verdict == CompactionVerdict::kSafe; }
  // True if the bookie must be restarted, because a full disk may have damaged its open entry log.
  bool needs_restart() const {
    return verdict == CompactionVerdict::kDiskFull || verdict == CompactionVerdict::kNeedsRestart;
  }
  // True if a compaction could damage an entry log, or move messages into a damaged one.
  bool risks_data_loss() const;
  // True if the compaction is refused for lack of space, and deleting the entry logs without live data may make room.
  // False if the open entry log may be damaged, because the bookie would become writable and append to that log.
  bool may_delete_unused_logs() const;
};

// Decides whether it is safe to force an entry log compaction on `bookie`.
CompactionCheck check_compaction(const model::BookieView& bookie, const EarlierBookieMeasurements& history = {});

// Returns an upper bound for the used space that is not in closed entry logs, or nullopt if the bookie has not measured
// its live data.
std::optional<std::int64_t> bytes_outside_entry_logs(const model::BookieView& bookie);

// Returns an upper bound for the bookie's overall disk usage after it has lost `freed_bytes` of live data and
// compacted. The bound exceeds the current usage if too little is deleted. Returns nullopt if the disk size is unknown.
// `other_bytes` is as in EarlierBookieMeasurements.
std::optional<double> usage_after_compaction(const model::BookieView& bookie, std::int64_t freed_bytes,
                                             std::optional<std::int64_t> other_bytes = {});

// True if the bookie could be compacted safely with kDefaultCompactionThreshold, which rewrites more data.
bool can_raise_compaction_threshold(model::BookieView bookie);

// True if diskUsageLwmThreshold is below the read-only limit. A read-only bookie then stays read-only until its usage
// falls below that lower threshold.
bool has_low_water_mark(const model::BookieView& bookie);

// Returns advice for the operator on a bookie that is still read-only after a compaction.
std::string read_only_advice(const model::BookieView& bookie);

// A message for the operator about one bookie, such as why it cannot be compacted.
struct BookieNote {
  std::string bookie;
  std::string text;
};

// Merges notes with the same text into one line, which starts with the names of their bookies. Omits empty notes.
std::vector<std::string> merge_bookie_notes(std::span<const BookieNote> notes);

// Summarizes check_compaction() for all bookies, for plans and reports that suggest a compaction.
struct ClusterCompactionCheck {
  ClusterCompactionCheck() = default;
  // `freed` is the data that will be deleted first. A bookie that it does not name loses nothing.
  explicit ClusterCompactionCheck(std::span<const model::BookieView> bookies, const FreedByBookie& freed = {},
                                  const EarlierByBookie& earlier = {});

  bool has_admin_api = false;  // true if any bookie's admin API responded, which `--compact` needs
  bool has_safe_bookie = false;
  std::vector<std::string> refusals;  // one line for each reason not to compact, with the names of its bookies
};

}  // namespace tidemark::detector
