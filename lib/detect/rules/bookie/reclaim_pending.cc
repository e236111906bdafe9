// Space returns in three stages: brokers trim ledgers, bookie garbage collection deletes the entry logs without live
// data, and compaction rewrites the rest.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "base/units.h"
#include "detect/rules/bookie/garbage.h"
#include "detect/rules/rule.h"

namespace tidemark::detect::rules::reclaim_pending {
namespace {

constexpr Duration kHour{3600000};

// Recently deleted subscriptions whose disk space is still being reclaimed. `by_topic` holds only each topic's earliest
// deletion, because its byte counts include the later ones.
struct Removals {
  std::int64_t subscriptions = 0;
  std::map<std::string_view, const model::RemovedCursor*> by_topic;
};

Removals pending_removals(const results::Evaluation& evaluation, TimeMs now) {
  Removals removals;
  std::map<std::string_view, std::set<std::pair<std::string_view, std::string_view>>> subscriptions;  // by partition
  for (const auto& cursor : evaluation.removed) {
    if (cursor.removed_reclaimable_bytes.value_or(0) <= 0) continue;
    subscriptions[cursor.topic].emplace(model::without_partition(cursor.topic), cursor.cursor);
    auto& first = removals.by_topic[cursor.topic];
    if (first == nullptr || cursor.removed_ms < first->removed_ms) first = &cursor;
  }
  std::erase_if(removals.by_topic, [&](const auto& item) {
    const auto& first = *item.second;
    const bool trimmed = first.freed_bytes.value_or(0) >= *first.removed_reclaimable_bytes;
    return trimmed && now - first.removed_ms >= kHour.count();
  });
  decltype(subscriptions)::mapped_type pending;
  for (const auto& [topic, first] : removals.by_topic) pending.merge(subscriptions[topic]);
  removals.subscriptions = std::ssize(pending);
  return removals;
}

// Reports that disk space is still being reclaimed after subscriptions were deleted. The finding lasts until the
// brokers have trimmed the ledgers, and at least an hour to cover bookie garbage collection.
void pending_after_removals(const ClusterContext& c, std::int64_t bookies_with_garbage, RuleOutput& out) {
  const auto removals = pending_removals(c.evaluation, c.snapshot.at_ms);
  // A shard or sidecar would report its own removals as those of the whole cluster.
  if (removals.by_topic.empty() || !c.snapshot.scope.is_whole_cluster()) return;
  auto& finding = out.add(c.snapshot.cluster);
  finding.level = model::Level::kCluster;
  std::int64_t to_free = 0;
  std::int64_t offloaded = 0;
  std::int64_t freed = 0;
  for (const auto& [topic, first] : removals.by_topic) {
    to_free += *first->removed_reclaimable_bytes;
    offloaded += first->removed_reclaimable_offloaded_bytes.value_or(0);
    freed += first->freed_bytes.value_or(0);
    finding.since_ms = std::min(finding.since_ms.value_or(first->removed_ms), first->removed_ms);
  }
  std::int64_t live = 0;
  for (const auto& bookie : c.snapshot.bookies) live += bookie.live_bytes.value_or(0);
  const bool trimmed = freed >= to_free;
  finding.summary = fmt::format("Removing {} should free {}. {}", counted(removals.subscriptions, "subscription"),
                                format_stored_bytes(to_free, offloaded),
                                trimmed ? "Brokers have deleted the ledgers, and bookies are reclaiming the space."
                                        : fmt::format("Brokers have deleted {} so far.", format_bytes(freed)));
  finding.cause = trimmed ? "reclaiming" : "trim";
  finding.evidence = {{"cause", finding.cause},
                      {"removed_subscriptions", removals.subscriptions},
                      {"topics", static_cast<std::int64_t>(removals.by_topic.size())},
                      {"to_free_bytes", to_free},
                      {"freed_bytes", freed},
                      {"live_bytes_on_bookies", live},
                      {"bookies_with_garbage", bookies_with_garbage}};
  if (offloaded > 0) finding.evidence.emplace_back("to_free_offloaded_bytes", offloaded);
}

void check(const ClusterContext& c, RuleOutput& out) {
  const auto bookies = find_garbage(c);
  pending_after_removals(c, std::ranges::count_if(bookies, [](const auto& one) { return one.since_ms.has_value(); }),
                         out);
  for (const auto& garbage : bookies) {
    if (!garbage.stuck) add_garbage_finding(garbage, out);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "reclaim_pending",
    .level = model::Level::kBookie,
    .severity = model::Severity::kInfo,
    .inputs = kBookieMetrics | kTopicStats | kInternalStats,
    .description = "The bookies have not reclaimed released storage yet, or a bookie has suspended compaction.",
    .remedy =
        "Wait for ledger trimming, garbage collection and compaction. If `cause` is `compaction_suspended`, resume "
        "compaction.",
    .check_cluster = check,
};

}  // namespace tidemark::detect::rules::reclaim_pending
