#include "recording/anonymous_members.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <set>
#include <utility>

namespace tidemark::recording {
namespace {

// Fields whose string values or object keys are names that must be replaced.
constexpr std::array<std::pair<std::string_view, FieldRule>, 18> kFieldsWithNames{{
    {"activeConsumerName", rule_for_name(NameKind::kConsumer)},
    {"allowed_clusters", rule_for_name(NameKind::kCluster)},
    {"bookieId", rule_for_name(NameKind::kHost)},
    {"consumerName", rule_for_name(NameKind::kConsumer)},
    {"cursors", rule_for_object(NameKind::kEncodedCursor)},
    {"legacyTopicName", rule_for_name(NameKind::kTopic)},
    {"oldestBacklogMessageSubscriptionName", rule_for_name(NameKind::kCursor)},
    {"ownerBroker", rule_for_name(NameKind::kHost)},
    {"partitions", rule_for_object(NameKind::kTopic)},
    {"producerName", rule_for_name(NameKind::kProducer)},
    {"properties", rule_for_object(Shape::kProperties)},
    {"replication", rule_for_object(NameKind::kCluster)},
    {"replication_clusters", rule_for_name(NameKind::kCluster)},
    {"segments", rule_for_object(Shape::kSegments)},
    {"subscriptionDispatchRate", rule_for_object(NameKind::kCluster)},
    {"subscriptionProperties", rule_for_object(Shape::kProperties)},
    {"subscriptions", rule_for_object(NameKind::kCursor)},
    {"topicDispatchRate", rule_for_object(NameKind::kCluster)},
}};

// Fields that are copied unchanged because they hold only numbers, times, positions or Pulsar's enum values.
constexpr std::string_view kUnchangedFields =
    "abortedTxnCount accessMode active allowOutOfOrderDelivery availablePermits averageMsgSize avgMessagesPerEntry "
    "backlogQuotaLimitSize backlogQuotaLimitTime backlogSize backlog_quota_map blockedConsumerOnUnackedMsgs "
    "blockedSubscriptionOnUnackedMsgs bookies bookkeeperAckQuorum bookkeeperEnsemble bookkeeperWriteQuorum "
    "boundaries bundles bytesInCount bytesInCounter bytesOutCount bytesOutCounter bytesOutInternalCounter "
    "chunkedMessageRate committedTxnCount compactedLedger CompactedTopicLedger compaction compaction_threshold "
    "connected connectedSince "
    "consumers createdAtMs creationDate currentLedgerEntries currentLedgerSize cursorLedger cursorLedgerLastEntry "
    "cursorsLedgerId deduplicationEnabled deduplicationSnapshotIntervalSeconds deduplicationStatus "
    "delayedMessageIndexSizeInBytes delayedTrackerMemoryUsage delayed_delivery_policies deleteWhileInactive deleted "
    "destination_storage dispatchThrottledBytesEventsByBrokerLimit dispatchThrottledBytesEventsBySubscriptionLimit "
    "dispatchThrottledBytesEventsByTopicLimit dispatchThrottledMsgEventsByBrokerLimit "
    "dispatchThrottledMsgEventsBySubscriptionLimit dispatchThrottledMsgEventsByTopicLimit "
    "dispatchThrottlingRateInByte dispatchThrottlingRateInMsg ratePeriodInSecond relativeToPublishRate "
    "dispatcherPauseOnAckStatePersistentEnabled drainingHashesClearedTotal drainingHashesCount "
    "drainingHashesUnackedMessages durable earliestMsgPublishTimeInBacklog earliestMsgPublishTimeInBacklogs "
    "encryption_required entries entriesAddedCounter entryId filterAcceptedMsgCount filterProcessedMsgCount "
    "filterRejectedMsgCount filterRescheduledMsgCount filteredEntriesCount firstConsumedFlowTimestamp "
    "firstMessagesSentTimestamp freeSpace from inactiveTopicDeleteMode inactive_topic_policies "
    "index individualDeletedMessages "
    "individuallyDeletedMessages info isDurable isMajorGcSuspended isMinorGcSuspended isOffloaded isReplicated "
    "is_allow_auto_update_schema "
    "is_allow_auto_update_schema_with_replicator keySharedMode lastAckedTime lastAckedTimestamp "
    "lastCompactionDurationTimeInMills lastCompactionFailedTimestamp lastCompactionRemovedEventCount "
    "lastCompactionSucceedTimestamp lastConfirmedEntry lastConsumedFlowTimestamp lastConsumedTime "
    "lastConsumedTimestamp lastExpireTimestamp lastLedgerCreatedTimestamp lastLedgerCreationFailureTimestamp "
    "lastLedgerSwitchTimestamp lastMarkDeleteAdvancedTimestamp lastOffloadFailureTimeStamp lastOffloadLedgerId "
    "lastOffloadSuccessTimeStamp lastPublishTimeStamp ledgerId ledgers limit limitSize limitTime "
    "lastMajorCompactionTime lastMinorCompactionTime majorCompacting majorCompactionCounter minorCompacting "
    "managedLedgerMaxMarkDeleteRate markDelete markDeletePosition maxInactiveDurationSeconds "
    "max_subscriptions_per_topic max_topics_per_namespace max_unacked_messages_per_consumer "
    "max_unacked_messages_per_subscription messageAckRate message_age message_ttl_in_seconds "
    "messagesConsumedCounter migrated modificationDate msgBacklog msgBacklogNoDelayed msgChunkPublished msgDelayed "
    "msgExpired msgInCount msgInCounter msgInReplay msgOutCount msgOutCounter msgRateExpired msgRateIn msgRateOut "
    "msgRateRedeliver msgThroughputIn msgThroughputOut nonContiguousDeletedMessagesRanges "
    "nonContiguousDeletedMessagesRangesSerializedSize numBundles numberOfEntries "
    "numberOfEntriesSinceFirstNotAckedMessage offload_deletion_lag_ms offload_threshold "
    "offload_threshold_in_seconds offloaded offloadedStorageSize oldestBacklogMessageAgeSeconds ongoingTxnCount "
    "pendingAddEntriesCount pendingReadOps persistence policy producerCount producerId publishRateLimitedTimes "
    "publishers readPosition replicated replicationBacklog replicationDelayInSeconds retentionSizeInMB "
    "retentionTimeInMinutes retention_policies schemaLedgers schema_compatibility_strategy "
    "schema_validation_enforced sealedAtMs segmentId size state storageSize subscriptionHavePendingRead "
    "subscriptionHavePendingReplayRead subscription_auth_mode subscription_expiration_time_minutes "
    "subscription_types_enabled supportsPartialProducer systemTopicBytesInCounter terminatedPosition tickTime "
    "timestamp to topicCreationTimeStamp totalMsgExpired totalNonContiguousDeletedMessagesRange totalSize totalSpace "
    "type "
    "unackedMessages underReplicated version waitingCursorsCount waitingPublishers waitingReadOp";

std::set<std::string_view> split_into_word_set(std::string_view text) {
  std::set<std::string_view> words;
  for (const auto word : std::views::split(text, ' ')) words.emplace(word.begin(), word.end());
  return words;
}

}  // namespace

FieldRule rule_for_field(std::string_view name) {
  const auto* at = std::ranges::find(kFieldsWithNames, name, [](const auto& entry) { return entry.first; });
  if (at != kFieldsWithNames.end()) return at->second;
  static const auto copied = split_into_word_set(kUnchangedFields);
  return copied.contains(name) ? kUnchanged : kDropped;
}

// Returns how to anonymize a namespace, topic or cursor property. Property keys can contain private names, so only the
// properties that Tidemark reads are kept.
FieldRule rule_for_property(std::string_view name) {
  if (name == "owner") return rule_for_name(NameKind::kOwner);
  // Users can put free text in tidemark.keep, so its value is reduced to "true" or "false".
  if (name == "tidemark.keep") return {true, Shape::kMembers, StringAction::kReduceToBoolean, {}};
  if (name == "PULSAR.SHADOW_SOURCE") return rule_for_name(NameKind::kShadowTopic);
  return name == "CompactedTopicLedger" || name == "pulsar.replicated.subscription" ? rule_for_object(Shape::kMembers)
                                                                                    : kDropped;
}

// Returns how to anonymize a broker or bookie setting. scrub() has already removed those that Tidemark does not read.
FieldRule rule_for_setting(std::string_view name) {
  if (name == "clusterName") return rule_for_name(NameKind::kCluster);
  if (name == "backlogQuotaDefaultRetentionPolicy" || name == "isForceGCAllowWhenNoSpace") return kUnchanged;
  if (name == "readOnlyModeOnAnyDiskFullEnabled" || name == "readOnlyModeEnabled") return kUnchanged;
  if (name == "replicatorPrefix") return rule_for_name(NameKind::kReplicatorPrefix);
  if (name == "brokerDeleteInactiveTopicsEnabled" || name == "brokerDeleteInactiveTopicsMode") return kUnchanged;
  if (name == "additionalSystemCursorNames") return rule_for_name(NameKind::kCursorSet);
  return {true, Shape::kMembers, StringAction::kCopyNumbers, {}};
}

}  // namespace tidemark::recording
