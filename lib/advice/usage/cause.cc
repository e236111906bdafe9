#include "advice/usage/cause.h"

namespace tidemark::advice {

CauseDescriptor descriptor_of(Cause cause) {
  switch (cause) {
    case Cause::kLeak:
      return {"no_consumer", Category::kNoConsumer, Loss::kAbandonedBacklog};
    case Cause::kIdle:
      return {"idle", Category::kNoConsumer, Loss::kIdleBacklog};
    case Cause::kJustUsed:
      return {"idle", Category::kRecentlyUsed, Loss::kIdleBacklog};
    case Cause::kScheduledJob:
      return {"lagging", Category::kBacklog, Loss::kIdleBacklog};
    case Cause::kKept:
      return {"protected", Category::kKept, Loss::kKeptData};
    case Cause::kPartlyConsumed:
      return {"partly_consumed", Category::kStuck, Loss::kNothing};
    case Cause::kBrokerUnread:
      return {"unverified", Category::kUnread, Loss::kUnknown};
    case Cause::kUnloaded:
      return {"unknown", Category::kUnread, Loss::kUnknown};
    case Cause::kUnacknowledged:
      return {"unacknowledged", Category::kStuck, Loss::kNothing};
    case Cause::kStalled:
      return {"stalled", Category::kStuck, Loss::kNothing};
    case Cause::kLagging:
      return {"lagging", Category::kBacklog, Loss::kNothing};
    case Cause::kDelayed:
      return {"delayed", Category::kBacklog, Loss::kKeptData};
    case Cause::kReplication:
      return {"replication", Category::kBacklog, Loss::kNothing};
    case Cause::kTopicCompaction:
      return {"topic_compaction", Category::kStuck, Loss::kNothing};
    case Cause::kDeduplication:
      return {"deduplication", Category::kStuck, Loss::kNothing};
    case Cause::kActiveBacklog:
      return {"lagging", Category::kBacklog, Loss::kUnknown};
    case Cause::kRetention:
      return {"retention", Category::kRetention, Loss::kKeptData};
    case Cause::kOffloadFails:
      return {"offload", Category::kFailedOffload, Loss::kNothing};
    case Cause::kOpenLedger:
      return {"open_ledger", Category::kAcknowledged, Loss::kNothing};
    case Cause::kAwaitingTrim:
      return {"awaiting_trim", Category::kAcknowledged, Loss::kNothing};
    case Cause::kCompacted:
      return {"compacted", Category::kCompacted, Loss::kKeptData};
    case Cause::kUnread:
      return {"incomplete", Category::kUnread, Loss::kUnknown};
    case Cause::kDeleted:
      return {"deleted", Category::kDeleted, Loss::kNothing};
    case Cause::kMaybeDeleted:
      return {"deleted", Category::kOther, Loss::kNothing};
    case Cause::kCollectorStopped:
      return {"collector_stopped", Category::kDeleted, Loss::kNothing};
    case Cause::kCompactionSuspended:
      return {"compaction_suspended", Category::kDeleted, Loss::kNothing};
    case Cause::kMarkedOffloaded:
      return {"offload", Category::kFailedOffload, Loss::kNothing};
    case Cause::kUnreferenced:
      return {"unreferenced", Category::kNoTopic, Loss::kNothing};
    case Cause::kOrphans:
      return {"orphan_ledgers", Category::kNoTopic, Loss::kUnknown};
    case Cause::kOtherFiles:
      break;
  }
  return {"remainder", Category::kOther, Loss::kUnknown};
}

CategoryDescriptor descriptor_of(Category category) {
  switch (category) {
    case Category::kNoConsumer:
      return {"No consumer", "held by subscriptions without a consumer"};
    case Category::kStuck:
      return {"Stuck cursor", "held by cursors that are stuck"};
    case Category::kRecentlyUsed:
      return {"Recently used", "held by recently used subscriptions that have no consumer now"};
    case Category::kBacklog:
      return {"Backlog", "backlog that is waiting to be consumed"};
    case Category::kKept:
      return {"Kept on purpose", "held by subscriptions that are kept on purpose"};
    case Category::kRetention:
      return {"Retention", "kept by retention policies"};
    case Category::kFailedOffload:
      return {"Not offloaded", "data that should be in tiered storage"};
    case Category::kAcknowledged:
      return {"Acknowledged", "acknowledged data that the brokers have not deleted yet"};
    case Category::kCompacted:
      return {"Compacted topics", "the latest message per key of compacted topics"};
    case Category::kDeleted:
      return {"Deleted data", "deleted data that the bookies have not compacted yet"};
    case Category::kNoTopic:
      return {"Unknown ledgers", "in ledgers that no topic is known to have"};
    case Category::kUnread:
      return {"Not read", "in topics that could not be fully read"};
    case Category::kOther:
      break;
  }
  return {"Other", "indexes, deleted data or other files"};
}

}  // namespace tidemark::advice
