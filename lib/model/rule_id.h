#pragma once
// What a finding reports, as values: its rule, and the cause within that rule. name_of() returns the name in JSON and
// in metric labels. The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <string_view>

// RULE(kId, name) declares RuleId::kId, and registers tidemark::detector::rules::name::kRule. Rules run in this order.
#define TIDEMARK_RULES(RULE)                                \
  RULE(kHeldWithoutCursor, held_without_cursor)             \
  RULE(kDanglingPosition, dangling_position)                \
  RULE(kPositionNotPersisted, position_not_persisted)       \
  RULE(kCounterMismatch, counter_mismatch)                  \
  RULE(kDeletionBlocked, deletion_blocked)                  \
  RULE(kTtlOverdue, ttl_overdue)                            \
  RULE(kDelayedOutlivesTtl, delayed_outlives_ttl)           \
  RULE(kGrowthWithoutPublishers, growth_without_publishers) \
  RULE(kLeftoverReplicator, leftover_replicator)            \
  RULE(kExpirationAtRisk, expiration_at_risk)               \
  RULE(kQuotaEviction, quota_eviction)                      \
  RULE(kQuotaForecast, quota_forecast)                      \
  RULE(kPolicyAudit, policy_audit)                          \
  RULE(kTtlRetention, ttl_retention)                        \
  RULE(kBookieReadOnly, bookie_read_only)                   \
  RULE(kBookieUnregistered, bookie_unregistered)            \
  RULE(kExpirationIneffective, expiration_ineffective)      \
  RULE(kExpirationUnset, expiration_unset)                  \
  RULE(kExpirationLegacyZero, expiration_legacy_zero)       \
  RULE(kDiskFullForecast, disk_full_forecast)               \
  RULE(kWritableBookiesLow, writable_bookies_low)           \
  RULE(kSubscriptionCountGrowth, subscription_count_growth) \
  RULE(kOrphanLedgers, orphan_ledgers)                      \
  RULE(kDiskGrowthFlatTraffic, disk_growth_flat_traffic)    \
  RULE(kReclaimPending, reclaim_pending)                    \
  RULE(kReclaimStuck, reclaim_stuck)                        \
  RULE(kReadCacheThrash, read_cache_thrash)                 \
  RULE(kAdminApiStall, admin_api_stall)                     \
  RULE(kStaleTopicMetadata, stale_topic_metadata)

namespace tidemark::model {

#define TIDEMARK_RULE_ID(id, name) id,
// kCursorState is not a rule. Such a finding has the name of its state; see Finding::rule_name().
enum class RuleId : std::uint8_t { TIDEMARK_RULES(TIDEMARK_RULE_ID) kCursorState };
#undef TIDEMARK_RULE_ID

// `rule` must not be kCursorState.
std::string_view name_of(RuleId rule);
// Returns nullopt if no rule has this name.
std::optional<RuleId> parse_rule_name(std::string_view name);

// Tells apart the findings of a rule that has several causes. Each is listed under the first rule that has it.
#define TIDEMARK_CAUSES(CAUSE)                           \
  CAUSE(kNone, "")                                       \
  /* The cursor state `stalled` */                       \
  CAUSE(kOpenTransaction, "open_transaction")            \
  /* held_without_cursor */                              \
  CAUSE(kOpenLedger, "open_ledger")                      \
  CAUSE(kRolloverOverdue, "rollover_overdue")            \
  CAUSE(kRetention, "retention")                         \
  CAUSE(kCompacted, "compacted")                         \
  CAUSE(kBoundary, "boundary")                           \
  CAUSE(kReader, "reader")                               \
  CAUSE(kUnloaded, "unloaded")                           \
  CAUSE(kPendingTrim, "pending_trim")                    \
  /* quota_forecast */                                   \
  CAUSE(kBlocksProducers, "blocks_producers")            \
  /* policy_audit */                                     \
  CAUSE(kInfiniteRetention, "infinite_retention")        \
  CAUSE(kInvalidRetentionPair, "invalid_retention_pair") \
  CAUSE(kUnboundedBacklog, "unbounded_backlog")          \
  CAUSE(kApproximateAgeQuota, "approximate_age_quota")   \
  CAUSE(kBrokerDefaultUnknown, "broker_default_unknown") \
  /* ttl_retention */                                    \
  CAUSE(kAcknowledged, "acknowledged")                   \
  CAUSE(kUnacknowledged, "unacknowledged")               \
  /* expiration_ineffective */                           \
  CAUSE(kReloaded, "reloaded")                           \
  CAUSE(kReplicated, "replicated")                       \
  /* disk_full_forecast */                               \
  CAUSE(kHeld, "held")                                   \
  CAUSE(kNearLimit, "near_limit")                        \
  /* writable_bookies_low */                             \
  CAUSE(kUnconfirmed, "unconfirmed")                     \
  CAUSE(kLedgerCreation, "ledger_creation")              \
  /* subscription_count_growth */                        \
  CAUSE(kUntracked, "untracked")                         \
  /* orphan_ledgers */                                   \
  CAUSE(kUncollected, "uncollected")                     \
  CAUSE(kUnlisted, "unlisted")                           \
  CAUSE(kUnattributed, "unattributed")                   \
  CAUSE(kOffloaded, "offloaded")                         \
  /* disk_growth_flat_traffic */                         \
  CAUSE(kPinned, "pinned")                               \
  CAUSE(kIdle, "idle")                                   \
  CAUSE(kLagging, "lagging")                             \
  CAUSE(kReplication, "replication")                     \
  CAUSE(kUnexplained, "unexplained")                     \
  /* reclaim_pending and reclaim_stuck */                \
  CAUSE(kCompactionSuspended, "compaction_suspended")    \
  CAUSE(kGarbage, "garbage")                             \
  CAUSE(kReclaiming, "reclaiming")                       \
  CAUSE(kCollectorStopped, "collector_stopped")          \
  /* admin_api_stall */                                  \
  CAUSE(kMetadataStore, "metadata_store")                \
  /* stale_topic_metadata */                             \
  CAUSE(kNoPartitions, "no_partitions")                  \
  CAUSE(kMissingPartition, "missing_partition")          \
  CAUSE(kNoPartitionedTopic, "no_partitioned_topic")     \
  CAUSE(kNoMetadata, "no_metadata")                      \
  CAUSE(kNotListed, "not_listed")                        \
  CAUSE(kExcessPartition, "excess_partition")            \
  CAUSE(kEmptyTopics, "empty_topics")

#define TIDEMARK_CAUSE_ID(id, name) id,
enum class FindingCause : std::uint8_t { TIDEMARK_CAUSES(TIDEMARK_CAUSE_ID) };
#undef TIDEMARK_CAUSE_ID

// Returns an empty string for kNone.
std::string_view name_of(FindingCause cause);

}  // namespace tidemark::model
