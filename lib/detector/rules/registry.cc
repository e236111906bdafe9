#include "detector/rules/registry.h"

#include <algorithm>
#include <array>

// RULE(name) registers tidemark::detector::rules::name::kRule. Rules run in the order of this list.
#define TIDEMARK_RULES(RULE)      \
  RULE(held_without_cursor)       \
  RULE(dangling_position)         \
  RULE(position_not_persisted)    \
  RULE(counter_mismatch)          \
  RULE(deletion_blocked)          \
  RULE(ttl_overdue)               \
  RULE(delayed_outlives_ttl)      \
  RULE(growth_without_publishers) \
  RULE(leftover_replicator)       \
  RULE(expiration_at_risk)        \
  RULE(quota_eviction)            \
  RULE(quota_forecast)            \
  RULE(policy_audit)              \
  RULE(ttl_retention)             \
  RULE(bookie_read_only)          \
  RULE(bookie_unregistered)       \
  RULE(expiration_ineffective)    \
  RULE(expiration_unset)          \
  RULE(expiration_legacy_zero)    \
  RULE(disk_full_forecast)        \
  RULE(writable_bookies_low)      \
  RULE(subscription_count_growth) \
  RULE(orphan_ledgers)            \
  RULE(disk_growth_flat_traffic)  \
  RULE(reclaim_pending)           \
  RULE(reclaim_stuck)             \
  RULE(read_cache_thrash)         \
  RULE(admin_api_stall)           \
  RULE(stale_topic_metadata)

namespace tidemark::detector {

#define TIDEMARK_DECLARE_RULE(name) \
  namespace rules::name {           \
  extern const Rule kRule;          \
  }
#define TIDEMARK_RULE_ADDRESS(name) &rules::name::kRule,

TIDEMARK_RULES(TIDEMARK_DECLARE_RULE)

std::span<const Rule* const> all_rules() {
  static constexpr std::array kRules{TIDEMARK_RULES(TIDEMARK_RULE_ADDRESS)};
  return kRules;
}

const Rule* find_rule(std::string_view name) {
  const auto all = all_rules();
  const auto found = std::ranges::find(all, name, &Rule::name);
  return found != all.end() ? *found : nullptr;
}

}  // namespace tidemark::detector
