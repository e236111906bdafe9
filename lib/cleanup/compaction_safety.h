#pragma once
// Decides whether a bookie may be compacted. A compaction cannot be stopped, and BookKeeper damages its open entry log
// when a write runs out of space (apache/bookkeeper#4855). docs/disk-full.md explains the rules to operators.
// The functions do no I/O and are thread-safe. Their text is not escaped.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "model/snapshot.h"

namespace tidemark::cleanup {

enum class CompactionVerdict : std::uint8_t {
  kSafe,
  kUnreadable,     // the admin API did not respond, or a disk's usage is unknown
  kDiskFull,       // less than one entry log is free, so the open entry log may be damaged
  kNeedsRestart,   // the disk was that full earlier, and the bookie has not restarted since
  kIndexFull,      // compaction also writes to the index
  kTooLittleRoom,  // the compaction could fill a disk
  kUnknownRoom,    // the same, unless a directory is larger than can be proven
  kStaysReadOnly,  // the compaction could leave a writable bookie read-only
};

// What the caller knows about a bookie apart from its current state.
struct CompactionHistory {
  // The bookie has not restarted since it got the verdict kDiskFull.
  bool was_full = false;
  // The result of usage_after_compaction() before a removal.
  std::optional<double> expected_usage = {};
};

struct CompactionCheck {
  CompactionVerdict verdict = CompactionVerdict::kSafe;
  std::string advice = {};   // why the bookie is refused and what to do, in sentences; empty if it is safe
  std::string caution = {};  // a side effect of a safe compaction, or empty
  // The bookie compacts as soon as ledgers are deleted, whatever the verdict, because of isForceGCAllowWhenNoSpace.
  bool starts_by_itself = false;

  bool is_safe() const { return verdict == CompactionVerdict::kSafe; }
  bool needs_restart() const {
    return verdict == CompactionVerdict::kDiskFull || verdict == CompactionVerdict::kNeedsRestart;
  }
  // True if a compaction could damage an entry log, or move messages into a damaged one.
  bool risks_data() const;
  // True if deleting the entry logs without live data can change the verdict, and is harmless. On a damaged bookie it
  // is not: the bookie would accept writes again, and store them in the damaged entry log.
  bool may_delete_unused_logs() const;
};

CompactionCheck check_compaction(const model::BookieView& bookie, const CompactionHistory& history = {});

// Returns an upper bound for the overall disk usage of `bookie` after a compaction, if the `cluster` first deletes
// `freed_bytes` of its topics' data, counting all copies. Assumes that every bookie loses the same share of its data.
// The bound exceeds the current usage if too little is deleted. Returns nullopt if the disk size is unknown.
std::optional<double> usage_after_compaction(const model::BookieView& bookie,
                                             std::span<const model::BookieView> cluster = {},
                                             std::int64_t freed_bytes = 0);

// Returns how to make a read-only bookie writable when a compaction has not done so.
std::string read_only_advice(const model::BookieView& bookie);

// A text about one bookie.
struct BookieNote {
  std::string bookie;
  std::string text;
};

// Returns one line for each distinct text, with the names of its bookies in front. Omits empty texts.
std::vector<std::string> lines_of(std::span<const BookieNote> notes);

// The checks of all bookies, for outputs that suggest a compaction.
struct ClusterCompaction {
  ClusterCompaction() = default;
  // `freed_bytes` is as for usage_after_compaction().
  explicit ClusterCompaction(std::span<const model::BookieView> bookies, std::int64_t freed_bytes = 0);

  bool has_admin_api = false;  // of any bookie; without it, `--compact` cannot work
  bool has_safe_bookie = false;
  std::vector<std::string> refusals;  // see lines_of()
};

}  // namespace tidemark::cleanup
