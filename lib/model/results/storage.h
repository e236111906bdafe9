#pragma once
// A breakdown of the bookies' used disk space by cause. All types are plain values that several threads may read.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/cause.h"

namespace tidemark::results {

// Topic data on the bookies, counting one copy. Every byte has one cause. Ledgers in tiered storage are left out.
struct StoredBytes {
  std::array<std::int64_t, model::kTopicCauseCount> by_cause{};
  // The part of total() whose cause is estimated from broker statistics and policies, without the topic's ledger list.
  std::int64_t estimated = 0;

  std::int64_t& operator[](model::Cause cause) { return by_cause[static_cast<std::size_t>(cause)]; }
  std::int64_t operator[](model::Cause cause) const { return by_cause[static_cast<std::size_t>(cause)]; }
  std::int64_t total() const;
  std::int64_t backlog() const;   // see model::is_backlog()
  std::int64_t retained() const;  // what a retention policy keeps
  // Adds up the causes by model::CauseDescriptor::size_name. Has every name of topic data, also without bytes.
  std::vector<std::pair<std::string_view, std::int64_t>> by_size_name() const;
  // Adds up the causes by category, largest first. Leaves out empty categories.
  std::vector<std::pair<model::Category, std::int64_t>> by_category() const;
  StoredBytes& operator+=(const StoredBytes& other);
};

// Used disk space that is in no topic's size.
struct OutsideBytes {
  model::Cause cause = model::Cause::kOtherFiles;
  std::string bookie = {};  // empty if the data is on any bookie
  std::string topic = {};   // for Cause::kMarkedOffloaded, the topic with the most such ledgers
  std::int64_t disk_bytes = 0;
  double disk_bytes_per_day = 0;
  bool is_reported = false;  // a rule has a finding about this data
};

// A sentence that says which part of the storage could not be measured, and why.
struct StorageNote {
  enum Kind : std::uint8_t {
    kOutage,
    kScope,      // see model::Snapshot::scope_notes
    kNoDisks,    // why Storage::disks is empty
    kRemainder,  // may explain a large DiskUse::remainder_bytes
    kOther,
  };

  std::string text;
  Kind kind = kOther;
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

  // Adds up the rows of `outside_topics` that have this cause.
  std::int64_t outside_bytes(model::Cause cause) const;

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
  std::optional<DiskUse> disks;  // empty if disk usage cannot be compared with topic sizes
  // Set instead of `disks` if the disks also store topics that this instance does not monitor. Those topics end up in
  // `remainder_bytes`, which no rule or advice may take for other files. The values are therefore only exported to
  // Prometheus.
  std::optional<DiskUse> shared_disks;
  // Set instead of `disks` if a disk size is unknown. Its capacity, used space and remainder are too rough to be shown.
  std::optional<DiskUse> disks_of_unknown_size;
  // Divides the parts of known_disk_use() that are in no topic. Without it, has only what the findings report.
  std::vector<OutsideBytes> outside_topics;
  std::vector<StorageNote> notes;
};

}  // namespace tidemark::results
