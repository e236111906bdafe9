#pragma once
// A breakdown of the bookies' used disk space by cause. All types are plain values that several threads may read.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tidemark::results {

// Why a topic's data is still on the bookies. Every byte has one cause. A topic's whole backlog gets one of the first
// four causes, depending on its slowest cursor. The other causes are for data that all cursors have acknowledged.
enum class StorageCause : std::uint8_t {
  kPinned,
  kIdle,
  kLagging,
  kReplication,
  kRetention,
  kOpenLedger,
  kPartialLedger,
  kAwaitingTrim,
  kCompacted,
  kUnknown,
};

inline constexpr std::array kBacklogCauses{StorageCause::kPinned, StorageCause::kIdle, StorageCause::kLagging,
                                           StorageCause::kReplication};

struct StorageCauseDescriptor {
  StorageCause cause;
  std::string_view name;  // used in JSON and metric labels
};

inline constexpr std::array<StorageCauseDescriptor, 10> kStorageCauses{{
    {StorageCause::kPinned, "pinned"},
    {StorageCause::kIdle, "idle"},
    {StorageCause::kLagging, "lagging"},
    {StorageCause::kReplication, "replication"},
    {StorageCause::kRetention, "retention"},
    {StorageCause::kOpenLedger, "open_ledger"},
    {StorageCause::kPartialLedger, "partial_ledger"},
    {StorageCause::kAwaitingTrim, "awaiting_trim"},
    {StorageCause::kCompacted, "compacted"},
    {StorageCause::kUnknown, "unknown"},
}};

inline const StorageCauseDescriptor& descriptor_of(StorageCause cause) {
  return kStorageCauses.at(static_cast<std::size_t>(cause));
}

// Topic data on the bookies, counting one copy. Ledgers in tiered storage are left out.
struct StoredBytes {
  std::array<std::int64_t, kStorageCauses.size()> by_cause{};
  // The part of total() whose cause is estimated from broker statistics and policies, without the topic's ledger list.
  std::int64_t estimated = 0;

  std::int64_t& operator[](StorageCause cause) { return by_cause[static_cast<std::size_t>(cause)]; }
  std::int64_t operator[](StorageCause cause) const { return by_cause[static_cast<std::size_t>(cause)]; }
  std::int64_t total() const;
  // Returns the bytes that are still stored although all cursors have acknowledged them.
  std::int64_t acknowledged() const;
  // Returns the cause with the most bytes. Among equals, returns the first.
  StorageCause largest_cause() const;
  StoredBytes& operator+=(const StoredBytes& other);
};

// The bytes stored by one topic, namespace or owning team. A partitioned topic counts as one topic.
struct StorageShare {
  std::string name;
  StoredBytes stored;
};

// A sum of sizes, some of which may not have been read. It does not convert to a number, so that no output can show
// a failed read as 0 bytes.
class MeasuredBytes {
 public:
  MeasuredBytes() = default;
  MeasuredBytes(std::int64_t bytes, bool complete) : bytes_(bytes), complete_(complete) {}

  // Returns the sum of the known sizes, a lower bound. Returns nullopt instead of 0 if some sizes are unknown.
  std::optional<std::int64_t> at_least() const;
  // Returns "2.0 GB", "at least 2.0 GB" or "size unknown".
  std::string text() const;

 private:
  std::int64_t bytes_ = 0;
  bool complete_ = false;
};

// The used space of all ledger disks, counting all copies. If `remainder_bytes` is set, the topic, deleted,
// unreferenced and remainder bytes add up to `used_bytes`.
struct DiskUse {
  std::int64_t capacity_bytes = 0;
  std::int64_t used_bytes = 0;
  MeasuredBytes topic_bytes;  // each topic's data and known entry headers, times its write quorum
  // Bytes of deleted ledgers that remain in entry logs until compaction. Empty if the bookies do not report the
  // necessary statistics.
  std::optional<std::int64_t> deleted_bytes;
  bool deleted_is_estimate = false;
  // Ledgers that the bookies kept at their last garbage collection, but that belong to no topic: orphan ledgers, and
  // ledgers deleted since. Empty if a topic could not be read, some topics are not monitored, or
  // the bookies report too little to tell.
  std::optional<std::int64_t> unreferenced_bytes;
  // Everything else, such as indexes, journals and other files on the same disks. It is negative if
  // the bookies have not yet written all topic data to their ledger disks. Empty if a topic could not be read.
  std::optional<std::int64_t> remainder_bytes;
};

// What the cluster stores, by cause, namespace, owner and topic, and how that compares with the bookies' disks.
struct Storage {
  // Whether whole topics may be missing from `stored`.
  bool may_omit_topics() const { return unmeasured_topics > 0 || has_unread_lists; }
  // Returns the best available breakdown of the disk space: `disks`, else `disks_of_unknown_size`, else an empty
  // DiskUse.
  DiskUse known_disk_use() const { return disks.value_or(disks_of_unknown_size.value_or(DiskUse{})); }
  // Converts `bytes`, a total over all topics, to MeasuredBytes. The result is marked as a lower bound if some topic
  // sizes are unknown or incomplete.
  MeasuredBytes measured(std::int64_t bytes) const {
    return {bytes, !may_omit_topics() && unmeasured_last_ledgers == 0};
  }

  StoredBytes stored;  // the data of all monitored topics
  // The number of topics and partitions whose size is unknown. `stored` omits them or uses an earlier poll's size.
  std::int64_t unmeasured_topics = 0;
  // The number of topics and partitions for which only the size of the last ledger is unknown.
  std::int64_t unmeasured_last_ledgers = 0;
  bool has_unread_lists = false;  // a list of tenants, namespaces or topics could not be read
  // True while topic sizes are being read for the first time. The metrics omit the totals meanwhile, because partial
  // totals after a restart would look like freed space.
  bool is_first_pass = false;
  // Stored bytes per namespace, owner and topic, largest first and without empty entries. Data without a known owner is
  // listed under an empty owner name.
  std::vector<StorageShare> namespaces;
  std::vector<StorageShare> owners;
  std::vector<StorageShare> largest_topics;
  std::optional<DiskUse> disks;  // empty if disk usage cannot be compared with topic sizes; see `why_no_disks`
  // Set instead of `disks` if the disks also store topics that this instance does not monitor. Those topics end up in
  // `remainder_bytes`, which no rule or advice may take for other files. The values are therefore only exported to
  // Prometheus.
  std::optional<DiskUse> shared_disks;
  // Set instead of `disks` if a disk size is unknown. Its capacity, used space and remainder are too rough to be shown.
  std::optional<DiskUse> disks_of_unknown_size;
  // One sentence for each part of the storage that could not be measured, with the reason.
  std::vector<std::string> missing_data_notes;
  // Notes for the operator that may explain a large amount of unaccounted disk space (DiskUse::remainder_bytes). They
  // are a subset of `missing_data_notes`.
  std::vector<std::string> remainder_notes;
  std::string why_no_disks;  // the sentence of `missing_data_notes` that says why `disks` is empty
};

}  // namespace tidemark::results
