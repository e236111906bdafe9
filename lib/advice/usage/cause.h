#pragma once
// The reasons why disk space is in use. The functions are thread-safe.

#include <cstdint>
#include <string_view>

namespace tidemark::advice {

enum class Cause : std::uint8_t {
  // The backlog of cursors that need attention.
  kLeak,            // an inactive subscription that the default cleanup plan lists
  kIdle,            // no consumer, but not for long enough to be in the default cleanup plan
  kJustUsed,        // no consumer now, but one was active within the last hour
  kScheduledJob,    // a periodic job whose next run is not overdue
  kKept,            // silenced, protected, or in a pause that detect.overrides allows
  kPartlyConsumed,  // the subscription has consumers on only some partitions
  kBrokerUnread,    // the broker of a partition could not be read
  kUnloaded,        // the position on an unloaded partition is unknown
  kUnacknowledged,
  kStalled,
  kLagging,
  kDelayed,
  kReplication,
  kTopicCompaction,
  kDeduplication,
  // Other data of topics.
  kActiveBacklog,  // the backlog of cursors that have no finding
  kRetention,      // the data that one retention policy keeps
  kOffloadFails,   // retained data that should be in tiered storage
  kOpenLedger,
  kAwaitingTrim,
  kCompacted,
  kUnread,  // the topic's cursors, policies or size could not be read
  // Data that is in no topic's size. See results::DiskUse.
  kDeleted,
  kMaybeDeleted,  // unaccounted space on bookies that have not measured their deleted data
  kCollectorStopped,
  kCompactionSuspended,
  kMarkedOffloaded,  // ledgers that are marked as offloaded, but may still be on the bookies
  kUnreferenced,     // newly deleted or orphan ledgers
  kOrphans,
  kOtherFiles,
};

// A bar in the chart of the used space. Each sums up one or more causes.
enum class Category : std::uint8_t {
  kNoConsumer,
  kStuck,
  kRecentlyUsed,
  kBacklog,
  kKept,
  kRetention,
  kFailedOffload,
  kAcknowledged,
  kCompacted,
  kDeleted,
  kNoTopic,
  kUnread,
  kOther,
};

// What the operator loses if the data of a cause is freed, from the least to the most.
enum class Loss : std::uint8_t {
  kNothing,
  kAbandonedBacklog,
  kIdleBacklog,
  kKeptData,
  kUnknown,
};

struct CauseDescriptor {
  std::string_view name;  // used in JSON
  Category category;
  Loss loss;
};

CauseDescriptor descriptor_of(Cause cause);

struct CategoryDescriptor {
  std::string_view label;        // such as "No consumer"
  std::string_view description;  // completes "65% of the used space is"
};

CategoryDescriptor descriptor_of(Category category);

// True if the category's data is a fault in any amount. Its bar is highlighted.
inline bool needs_attention(Category category) {
  return category == Category::kNoConsumer || category == Category::kStuck || category == Category::kFailedOffload;
}

}  // namespace tidemark::advice
