#pragma once
// Why a byte is on the bookies' disks. Every output takes its names for that from kCauses, and
// docs/reference/causes.md is generated from it. The functions are thread-safe.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "model/rule_id.h"

namespace tidemark::model {

// kCauses says what each value means. The predicates below rely on the order.
enum class Cause : std::uint8_t {
  // Backlogs that need no attention
  kActiveBacklog,
  kActiveReplication,
  // Backlogs of one cursor
  kLeak,
  kReconnecting,
  kIdle,
  kJustUsed,
  kScheduledJob,
  kKept,
  kKeptIdle,
  kPartlyConsumed,
  kBrokerUnread,
  kUnloaded,
  kUnacknowledged,
  kStalled,
  kLagging,
  kDelayed,
  kReplication,
  kTopicCompaction,
  kAwaitingCompaction,
  kDeduplication,
  // Other data of topics
  kRetainedBacklog,
  kRetention,
  kOffloadFails,
  kOpenLedger,
  kPartialLedger,
  kAwaitingTrim,
  kCompacted,
  kUnread,
  // Data that is in no topic
  kDeleted,
  kCollectorStopped,
  kCompactionSuspended,
  kUncollected,
  kMarkedOffloaded,
  kUnreferenced,
  kOrphans,
  kMaybeDeleted,
  kUnreadSpace,
  kOtherFiles,
};

// True if the cause is that of a cursor, whose verdict then has the bytes; see CursorVerdict::held.
constexpr bool names_cursor(Cause cause) { return cause >= Cause::kLeak && cause < Cause::kRetainedBacklog; }
// True for data that only a cursor keeps.
constexpr bool is_backlog(Cause cause) { return cause < Cause::kRetainedBacklog; }
inline constexpr std::size_t kTopicCauseCount = static_cast<std::size_t>(Cause::kDeleted);

// A bar in the chart of the used space.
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

struct CategoryDescriptor {
  std::string_view label;
  std::string_view description;  // completes "65% of the used space is"
  bool needs_attention = false;  // such data is a fault in any amount, so its bar is highlighted
};

CategoryDescriptor descriptor_of(Category category);

// What the operator loses if the data of a cause is freed, from the least to the most.
enum class Loss : std::uint8_t { kNothing, kAbandonedBacklog, kIdleBacklog, kKeptData, kUnknown };

// The names are released, and several causes can share one.
struct CauseDescriptor {
  Cause cause;
  Category category;
  Loss loss;
  std::string_view step_name;  // `cause` of a next step in JSON
  // For topic data, the label `cause` of the stored bytes and the key in `by_cause`. For other data, the label `part`
  // of tidemark_disk_used_bytes.
  std::string_view size_name;
  FindingCause growth;  // under which `cause` its growth is exported and reported; kNone if it is not projected
  std::string_view meaning;
};

// In the order of Cause.
extern const std::array<CauseDescriptor, static_cast<std::size_t>(Cause::kOtherFiles) + 1> kCauses;

inline const CauseDescriptor& descriptor_of(Cause cause) { return kCauses.at(static_cast<std::size_t>(cause)); }
inline Category category_of(Cause cause) { return descriptor_of(cause).category; }

}  // namespace tidemark::model
