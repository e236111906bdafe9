#pragma once
// Relates topic data to the bookies' disks. "Disk bytes" count all copies. The functions are thread-safe.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "results/evaluation.h"

namespace tidemark::report {

// Converts one copy of data to disk bytes, with the mean write quorum of `topics`. Negative sizes count as 0.
std::int64_t disk_bytes(const results::TopicTotals& topics, std::int64_t bytes);
// The same for data of `topic`, which may be partitioned.
std::int64_t disk_bytes(const results::Evaluation& evaluation, std::string_view topic, std::int64_t bytes);
// Returns the disk bytes of one cause on all topics.
std::int64_t disk_bytes(const results::Evaluation& evaluation, results::StorageCause cause);

// True for at most 1% of `total`. The first screen leaves out such details.
inline bool is_minor(std::int64_t bytes, std::int64_t total) { return bytes <= total / 100; }

// One cause of the used disk space.
struct DiskShare {
  std::string_view name;
  std::string_view description;
  std::int64_t bytes = 0;
};

// Returns the causes that take up space, largest first. Without results::Storage::disks, they have no remainder.
std::vector<DiskShare> disk_shares(const results::Evaluation& evaluation);
// Returns the sum of the disk_shares().
std::int64_t total_of(std::span<const DiskShare> shares);
// Such as "82%" or "<1%". `total` must be positive.
std::string share_text(std::int64_t bytes, std::int64_t total);

// True if a ledger disk has a warning or an unconditional date within 30 days, or is within 15 percentage points of its
// limit.
bool is_disk_at_risk(const results::Evaluation& evaluation);
// True if the usage of a ledger disk is known, and none is at risk.
bool disks_have_room(const results::Evaluation& evaluation);

}  // namespace tidemark::report
