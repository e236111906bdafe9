#include "model/cause.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "model/rule_id.h"

namespace tidemark::model {

constexpr std::array<CauseDescriptor, static_cast<std::size_t>(Cause::kOtherFiles) + 1> kCauses{{
    {Cause::kActiveBacklog, Category::kBacklog, Loss::kUnknown, "lagging", "lagging", FindingCause::kLagging,
     "The backlog of a cursor that has no finding."},
    {Cause::kActiveReplication, Category::kBacklog, Loss::kUnknown, "replication", "replication",
     FindingCause::kReplication, "The backlog of a replicator that has no finding."},
    {Cause::kLeak, Category::kNoConsumer, Loss::kAbandonedBacklog, "no_consumer", "pinned", FindingCause::kPinned,
     "The backlog of an inactive subscription that the default plan lists."},
    {Cause::kReconnecting, Category::kNoConsumer, Loss::kIdleBacklog, "idle", "pinned", FindingCause::kPinned,
     "The backlog of an inactive subscription in the hour after a broker restart, when its consumer may still "
     "reconnect."},
    {Cause::kIdle, Category::kNoConsumer, Loss::kIdleBacklog, "idle", "idle", FindingCause::kIdle,
     "The backlog of a subscription that has no consumer, but has not been inactive long enough for the default plan."},
    {Cause::kJustUsed, Category::kRecentlyUsed, Loss::kIdleBacklog, "idle", "idle", FindingCause::kIdle,
     "The backlog of a subscription whose consumer left within the last hour."},
    {Cause::kScheduledJob, Category::kBacklog, Loss::kIdleBacklog, "lagging", "idle", FindingCause::kIdle,
     "The backlog of a periodic job whose next run is not overdue."},
    {Cause::kKept, Category::kKept, Loss::kKeptData, "protected", "pinned", FindingCause::kPinned,
     "The backlog of a silenced or protected subscription that is not idle, and has no slow or stuck consumer."},
    {Cause::kKeptIdle, Category::kKept, Loss::kKeptData, "protected", "idle", FindingCause::kIdle,
     "The backlog of an idle subscription that is silenced or protected, or that an entry in `detect.overrides` allows "
     "to stay inactive for longer."},
    {Cause::kPartlyConsumed, Category::kStuck, Loss::kNothing, "partly_consumed", "pinned", FindingCause::kPinned,
     "The backlog of a subscription that has consumers on only some partitions."},
    {Cause::kBrokerUnread, Category::kUnread, Loss::kUnknown, "unverified", "unknown", FindingCause::kLagging,
     "The backlog of a subscription whose broker could not be read."},
    {Cause::kUnloaded, Category::kUnread, Loss::kUnknown, "unknown", "unknown", FindingCause::kLagging,
     "Data of an unloaded topic that a subscription with an unknown position may still need."},
    {Cause::kUnacknowledged, Category::kStuck, Loss::kNothing, "unacknowledged", "pinned", FindingCause::kPinned,
     "The backlog behind messages that a consumer does not acknowledge."},
    {Cause::kStalled, Category::kStuck, Loss::kNothing, "stalled", "pinned", FindingCause::kPinned,
     "The backlog of a subscription to which the broker has stopped dispatching."},
    {Cause::kLagging, Category::kBacklog, Loss::kNothing, "lagging", "lagging", FindingCause::kLagging,
     "The backlog of consumers that do not keep up, or that were rewound."},
    {Cause::kDelayed, Category::kBacklog, Loss::kKeptData, "delayed", "lagging", FindingCause::kLagging,
     "The backlog behind delayed messages that are not yet due."},
    {Cause::kReplication, Category::kBacklog, Loss::kNothing, "replication", "replication", FindingCause::kReplication,
     "The backlog of a replicator that is stalled or lagging."},
    {Cause::kTopicCompaction, Category::kStuck, Loss::kNothing, "topic_compaction", "pinned", FindingCause::kPinned,
     "The backlog of a topic compaction that is overdue or fails."},
    {Cause::kAwaitingCompaction, Category::kCompacted, Loss::kKeptData, "topic_compaction", "lagging",
     FindingCause::kLagging,
     "The messages since a topic's last compaction, which stay until they reach its compaction threshold."},
    {Cause::kDeduplication, Category::kStuck, Loss::kNothing, "deduplication", "pinned", FindingCause::kPinned,
     "The messages since a topic's last deduplication snapshot, if the next snapshot is overdue."},
    {Cause::kRetainedBacklog, Category::kRetention, Loss::kKeptData, "retention", "retention", FindingCause::kRetention,
     "The part of a backlog that retention would keep after a removal."},
    {Cause::kRetention, Category::kRetention, Loss::kKeptData, "retention", "retention", FindingCause::kRetention,
     "Acknowledged data that a retention policy keeps."},
    {Cause::kOffloadFails, Category::kFailedOffload, Loss::kNothing, "offload", "retention", FindingCause::kRetention,
     "Retained data of a topic whose last offload failed."},
    {Cause::kOpenLedger, Category::kAcknowledged, Loss::kNothing, "open_ledger", "open_ledger", FindingCause::kNone,
     "Acknowledged data in a ledger that is still open."},
    {Cause::kPartialLedger, Category::kAcknowledged, Loss::kNothing, "partial_ledger", "partial_ledger",
     FindingCause::kNone, "Acknowledged data in the ledger in which a backlog begins."},
    {Cause::kAwaitingTrim, Category::kAcknowledged, Loss::kNothing, "awaiting_trim", "awaiting_trim",
     FindingCause::kNone, "Ledgers that the broker has yet to delete, as on an unloaded topic."},
    {Cause::kCompacted, Category::kCompacted, Loss::kKeptData, "compacted", "compacted", FindingCause::kNone,
     "The latest message of each key of a compacted topic."},
    {Cause::kUnread, Category::kUnread, Loss::kUnknown, "incomplete", "unknown", FindingCause::kNone,
     "Data of a topic whose cursors or policies could not be read."},
    {Cause::kDeleted, Category::kDeleted, Loss::kNothing, "deleted", "deleted", FindingCause::kNone,
     "Deleted ledgers that the bookies have not compacted yet."},
    {Cause::kCollectorStopped, Category::kDeleted, Loss::kNothing, "collector_stopped", "deleted", FindingCause::kNone,
     "Deleted ledgers on a bookie whose garbage collector has stopped."},
    {Cause::kCompactionSuspended, Category::kDeleted, Loss::kNothing, "compaction_suspended", "deleted",
     FindingCause::kNone,
     "Deleted ledgers on a bookie that has suspended compaction. The step `compaction_suspended` has no bytes of its "
     "own, "
     "because the step `deleted` includes them."},
    {Cause::kUncollected, Category::kDeleted, Loss::kNothing, "deleted", "unreferenced", FindingCause::kNone,
     "Ledgers that were probably deleted since the last garbage collection."},
    {Cause::kMarkedOffloaded, Category::kFailedOffload, Loss::kNothing, "offload", "unreferenced", FindingCause::kNone,
     "Ledgers that are marked as offloaded, but may still be on the bookies."},
    {Cause::kUnreferenced, Category::kNoTopic, Loss::kNothing, "unreferenced", "unreferenced", FindingCause::kNone,
     "Ledgers that no topic refers to, if Tidemark cannot tell whether they are newly deleted or orphans."},
    {Cause::kOrphans, Category::kNoTopic, Loss::kUnknown, "orphan_ledgers", "unreferenced", FindingCause::kNone,
     "Ledgers that the bookies list, and that no topic refers to."},
    {Cause::kMaybeDeleted, Category::kOther, Loss::kNothing, "deleted", "remainder", FindingCause::kNone,
     "Space that no topic explains and that may be deleted data, because the bookies do not report how much deleted "
     "data they hold."},
    {Cause::kUnreadSpace, Category::kUnread, Loss::kUnknown, "incomplete", "remainder", FindingCause::kNone,
     "Space that may belong to the topics that could not be read."},
    {Cause::kOtherFiles, Category::kOther, Loss::kUnknown, "remainder", "remainder", FindingCause::kUnexplained,
     "Everything else, such as indexes, journals and other files."},
}};
static_assert(std::ranges::is_sorted(kCauses, {}, &CauseDescriptor::cause));

CategoryDescriptor descriptor_of(Category category) {
  switch (category) {
    case Category::kNoConsumer:
      return {
          .label = "No consumer", .description = "held by subscriptions without a consumer", .needs_attention = true};
    case Category::kStuck:
      return {.label = "Stuck cursor", .description = "held by cursors that are stuck", .needs_attention = true};
    case Category::kRecentlyUsed:
      return {.label = "Recently used", .description = "held by recently used subscriptions that have no consumer now"};
    case Category::kBacklog:
      return {.label = "Backlog", .description = "backlog that is waiting to be consumed"};
    case Category::kKept:
      return {.label = "Silenced or protected",
              .description = "held by silenced, protected or overridden subscriptions"};
    case Category::kRetention:
      return {.label = "Retention", .description = "kept by retention policies"};
    case Category::kFailedOffload:
      return {
          .label = "Not offloaded", .description = "data that should be in tiered storage", .needs_attention = true};
    case Category::kAcknowledged:
      return {.label = "Acknowledged", .description = "acknowledged, and waits for the brokers to delete it"};
    case Category::kCompacted:
      return {.label = "Compacted topics", .description = "kept for topic compaction"};
    case Category::kDeleted:
      return {.label = "Deleted data", .description = "deleted data that the bookies have not compacted yet"};
    case Category::kNoTopic:
      return {.label = "Unreferenced", .description = "in ledgers that belong to no topic, or were just deleted"};
    case Category::kUnread:
      return {.label = "Unknown", .description = "in topics that could not be fully read"};
    case Category::kOther:
      break;
  }
  return {.label = "Remainder", .description = "indexes, deleted data or other files"};
}

}  // namespace tidemark::model
