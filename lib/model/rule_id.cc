#include "model/rule_id.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

namespace tidemark::model {
namespace {

#define TIDEMARK_RULE_NAME(id, name) #name,
constexpr auto kRuleNames = std::to_array<std::string_view>({TIDEMARK_RULES(TIDEMARK_RULE_NAME)});
#undef TIDEMARK_RULE_NAME

struct CauseName {
  FindingCause cause;
  std::string_view name;
};

constexpr auto kCauseNames = std::to_array<CauseName>({
    {FindingCause::kNone, ""},
    {FindingCause::kOpenTransaction, "open_transaction"},
    {FindingCause::kOpenLedger, "open_ledger"},
    {FindingCause::kRolloverOverdue, "rollover_overdue"},
    {FindingCause::kRetention, "retention"},
    {FindingCause::kCompacted, "compacted"},
    {FindingCause::kBoundary, "boundary"},
    {FindingCause::kReader, "reader"},
    {FindingCause::kUnloaded, "unloaded"},
    {FindingCause::kPendingTrim, "pending_trim"},
    {FindingCause::kBlocksProducers, "blocks_producers"},
    {FindingCause::kInfiniteRetention, "infinite_retention"},
    {FindingCause::kInvalidRetentionPair, "invalid_retention_pair"},
    {FindingCause::kUnboundedBacklog, "unbounded_backlog"},
    {FindingCause::kApproximateAgeQuota, "approximate_age_quota"},
    {FindingCause::kBrokerDefaultUnknown, "broker_default_unknown"},
    {FindingCause::kAcknowledged, "acknowledged"},
    {FindingCause::kUnacknowledged, "unacknowledged"},
    {FindingCause::kReloaded, "reloaded"},
    {FindingCause::kReplicated, "replicated"},
    {FindingCause::kHeld, "held"},
    {FindingCause::kNearLimit, "near_limit"},
    {FindingCause::kUnconfirmed, "unconfirmed"},
    {FindingCause::kLedgerCreation, "ledger_creation"},
    {FindingCause::kUntracked, "untracked"},
    {FindingCause::kUncollected, "uncollected"},
    {FindingCause::kUnlisted, "unlisted"},
    {FindingCause::kUnattributed, "unattributed"},
    {FindingCause::kOffloaded, "offloaded"},
    {FindingCause::kPinned, "pinned"},
    {FindingCause::kIdle, "idle"},
    {FindingCause::kLagging, "lagging"},
    {FindingCause::kReplication, "replication"},
    {FindingCause::kUnexplained, "unexplained"},
    {FindingCause::kCompactionSuspended, "compaction_suspended"},
    {FindingCause::kGarbage, "garbage"},
    {FindingCause::kReclaiming, "reclaiming"},
    {FindingCause::kCollectorStopped, "collector_stopped"},
    {FindingCause::kMetadataStore, "metadata_store"},
    {FindingCause::kNoPartitions, "no_partitions"},
    {FindingCause::kMissingPartition, "missing_partition"},
    {FindingCause::kNoPartitionedTopic, "no_partitioned_topic"},
    {FindingCause::kNoMetadata, "no_metadata"},
    {FindingCause::kNotListed, "not_listed"},
    {FindingCause::kExcessPartition, "excess_partition"},
    {FindingCause::kEmptyTopics, "empty_topics"},
});
static_assert(std::ranges::is_sorted(kCauseNames, {}, &CauseName::cause));
static_assert(static_cast<std::size_t>(kCauseNames.back().cause) == kCauseNames.size() - 1);

}  // namespace

std::string_view name_of(RuleId rule) { return kRuleNames.at(static_cast<std::size_t>(rule)); }

std::optional<RuleId> parse_rule_name(std::string_view name) {
  const auto* found = std::ranges::find(kRuleNames, name);
  if (found == kRuleNames.end()) return std::nullopt;
  return static_cast<RuleId>(found - kRuleNames.begin());
}

std::string_view name_of(FindingCause cause) { return kCauseNames.at(static_cast<std::size_t>(cause)).name; }

}  // namespace tidemark::model
