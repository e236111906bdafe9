#pragma once
// What a removal of subscriptions does to the bookies' disks, once the bookies have compacted. The scan, the plan, the
// cleanup and the web UI all show this result. The functions do no I/O and are thread-safe.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "detector/bookie/disks.h"
#include "detector/compaction/compaction_safety.h"
#include "model/freed_storage.h"

namespace tidemark::detector {

// Why no disk usage can be promised. If several apply, the first is named.
enum class Obstacle : std::uint8_t {
  kNone,
  kUsageUnknown,      // no bookie reports its disk usage
  kBookieUnread,      // the metrics or the settings of a bookie could not be read
  kSizeUnknown,       // a bookie has no admin API
  kSizesDisagree,     // the topics report far more data than the disks hold, as during a cleanup
  kCompactionUnsafe,  // see RemovalOutcome::compaction
  kThresholdMaySkip,  // the entry logs would keep too much live data to be compacted
  kUnevenData,        // the bookies hold such unequal amounts that a disk may have much less of the removed data
};

// One ledger directory. Pulsar does not say which bookie holds which ledger, so `usage_after` assumes that the disk
// has its share of the removed data.
struct DiskOutcome {
  std::string bookie;
  std::string dir;
  double usage_before = 0;
  double usage_after = 0;
};

struct RemovalOutcome {
  // True if the disks are known to end at their `usage_after`.
  bool is_promised() const { return obstacle == Obstacle::kNone; }
  // True if the data is expected to stay on the disks until the operator has changed the bookies.
  bool stays_on_disks() const { return obstacle == Obstacle::kCompactionUnsafe || !threshold_allows; }

  model::FreedStorage freed;
  std::vector<DiskOutcome> disks;  // those whose size is reported
  DiskOutcome fullest;             // the one that is fullest after the removal
  bool are_disks_unequal = false;  // the bookies' fullest disks differ, so `fullest` does not stand for all
  // True if the disks hold much that is in no topic, such as the data of an earlier removal. A compaction may free it
  // too.
  bool is_upper_bound = false;
  Obstacle obstacle = Obstacle::kNone;
  ClusterCompactionCheck compaction;
  // The share of the entry logs that is still live after the removal. Topics share entry logs, so it applies to each.
  double live_share = 0;
  bool threshold_allows = true;
  std::optional<double> read_threshold;  // the lowest majorCompactionThreshold; empty unless the bookie has reported it
};

// What a prediction needs to know of the bookies. Unregistered ones cannot be compacted, and only keep their share of
// the data.
struct BookieFacts {
  std::span<const model::BookieView> bookies;
  ClusterSize cluster;
  EarlierByBookie earlier = {};
};

// `deleted_bytes` is data that the bookies already know as deleted, and that the outcome should include.
RemovalOutcome predict_removal(const BookieFacts& facts, const model::FreedStorage& freed,
                               std::int64_t deleted_bytes = 0);

// Returns one sentence that starts with `subject`, such as "Removing them would leave the disk about 19% full and free
// 40.0 GB."
std::string outcome_sentence(std::string_view subject, const RemovalOutcome& outcome);

}  // namespace tidemark::detector
