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
enum class FindingCause : std::uint8_t {
  kNone,
  // The cursor state `stalled`
  kOpenTransaction,
  // held_without_cursor
  kOpenLedger,
  kRolloverOverdue,
  kRetention,
  kCompacted,
  kBoundary,
  kReader,
  kUnloaded,
  kPendingTrim,
  // quota_forecast
  kBlocksProducers,
  // policy_audit
  kInfiniteRetention,
  kInvalidRetentionPair,
  kUnboundedBacklog,
  kApproximateAgeQuota,
  kBrokerDefaultUnknown,
  // ttl_retention
  kAcknowledged,
  kUnacknowledged,
  // expiration_ineffective
  kReloaded,
  kReplicated,
  // disk_full_forecast
  kHeld,
  kNearLimit,
  // writable_bookies_low
  kUnconfirmed,
  kLedgerCreation,
  // subscription_count_growth
  kUntracked,
  // orphan_ledgers
  kUncollected,
  kUnlisted,
  kUnattributed,
  kOffloaded,
  // disk_growth_flat_traffic
  kPinned,
  kIdle,
  kLagging,
  kReplication,
  kUnexplained,
  // reclaim_pending and reclaim_stuck
  kCompactionSuspended,
  kGarbage,
  kReclaiming,
  kCollectorStopped,
  // admin_api_stall
  kMetadataStore,
  // stale_topic_metadata
  kNoPartitions,
  kMissingPartition,
  kNoPartitionedTopic,
  kNoMetadata,
  kNotListed,
  kExcessPartition,
  kEmptyTopics,
};

// Returns an empty string for kNone.
std::string_view name_of(FindingCause cause);

}  // namespace tidemark::model
