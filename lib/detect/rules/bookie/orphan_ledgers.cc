// A ledger is orphaned when its reference is removed but its deletion fails. Two scans are required because every
// ledger is briefly unreferenced while it is created or deleted.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <string>
#include <vector>

#include "base/units.h"
#include "detect/rules/rule.h"

namespace tidemark::detect::rules::orphan_ledgers {
namespace {

using model::LedgerUse;
using model::Unreferenced;
using model::UnreferencedLedger;

// Minimum time between the two scans that confirm an orphaned ledger. It lets a deletion in progress finish.
constexpr Duration kMinScanGap{3600000};
constexpr std::size_t kMaxListed = 100;  // maximum number of ledger IDs in the evidence

bool is_proven(const UnreferencedLedger& unreferenced, TimeMs at_ms) {
  return unreferenced.why != Unreferenced::kUnproven && model::is_settled(unreferenced.ledger, at_ms);
}

const UnreferencedLedger* find(const model::LedgerScanResult& pass, std::int64_t id) {
  const auto at = std::ranges::lower_bound(pass.unreferenced, id, {}, [](const auto& one) { return one.ledger.id; });
  return at != pass.unreferenced.end() && at->ledger.id == id ? &*at : nullptr;
}

// Returns the ledgers that are unreferenced in both scans, largest first. Ledgers of unknown size come last.
std::vector<const UnreferencedLedger*> orphans_of(const model::LedgerScanResult& now,
                                                  const model::LedgerScanResult& before) {
  std::vector<const UnreferencedLedger*> orphans;
  if (now.at_ms - before.at_ms < kMinScanGap.count()) return orphans;
  for (const auto& unreferenced : now.unreferenced) {
    const auto* then = find(before, unreferenced.ledger.id);
    if (then != nullptr && is_proven(unreferenced, now.at_ms) && is_proven(*then, before.at_ms))
      orphans.push_back(&unreferenced);
  }
  std::stable_sort(orphans.begin(), orphans.end(),
                   [](const auto* a, const auto* b) { return b->ledger.bytes < a->ledger.bytes; });
  return orphans;
}

struct Sums {
  std::int64_t bytes = 0;
  std::int64_t physical_bytes = 0;
  std::int64_t unsized = 0;
  std::int64_t topic_deleted = 0;
  std::int64_t cursor_deleted = 0;
  std::array<std::int64_t, 6> by_use{};
  std::int64_t oldest_ms = std::numeric_limits<std::int64_t>::max();

  std::int64_t of(LedgerUse use) const { return by_use.at(static_cast<std::size_t>(use)); }
};

Sums sum(const std::vector<const UnreferencedLedger*>& orphans) {
  Sums sums;
  for (const auto* orphan : orphans) {
    const auto& ledger = orphan->ledger;
    sums.bytes += ledger.bytes.value_or(0);
    sums.physical_bytes += ledger.bytes.value_or(0) * ledger.copies;
    sums.unsized += ledger.bytes ? 0 : 1;
    sums.topic_deleted += orphan->why == Unreferenced::kTopicDeleted ? 1 : 0;
    sums.cursor_deleted += orphan->why == Unreferenced::kCursorDeleted ? 1 : 0;
    ++sums.by_use.at(static_cast<std::size_t>(ledger.use));
    sums.oldest_ms = std::min(sums.oldest_ms, *ledger.created_ms);
  }
  return sums;
}

std::string format_ids(const std::vector<const UnreferencedLedger*>& orphans) {
  std::string text;
  for (std::size_t i = 0; i < std::min(orphans.size(), kMaxListed); ++i)
    text += fmt::format("{}{}", i == 0 ? "" : ", ", orphans[i]->ledger.id);
  return text;
}

std::string summary_of(std::size_t count, const Sums& sums) {
  const auto open = sums.unsized > 0 ? fmt::format(" The size of {} is unknown.", counted(sums.unsized, "ledger")) : "";
  return fmt::format("Found {} using {} including replicas.{}", counted(count, "orphan ledger"),
                     format_bytes(sums.physical_bytes), open);
}

std::optional<model::UnattributedLedgers> unattributed_ledgers(const model::Snapshot& snapshot) {
  if (!snapshot.ledgers) return std::nullopt;
  model::UnattributedLedgers sums;
  for (const auto& [ledger, why] : snapshot.ledgers->unreferenced) {
    const bool young = ledger.created_ms && !model::is_settled(ledger, snapshot.ledgers->at_ms);
    if (why != Unreferenced::kUnproven || young) continue;
    ++sums.count;
    sums.bytes += ledger.bytes.value_or(0);
    if (ledger.created_ms) sums.oldest_ms = std::min(sums.oldest_ms.value_or(*ledger.created_ms), *ledger.created_ms);
  }
  return sums;
}

void check(const ClusterContext& c, RuleOutput& out) {
  out.measurements.unattributed_ledgers = unattributed_ledgers(c.snapshot);
  const auto& now = c.snapshot.ledgers;
  const auto& before = c.snapshot.ledgers_before;
  if (!now || !before) return;
  const auto orphans = orphans_of(*now, *before);
  if (orphans.empty()) return;
  const auto sums = sum(orphans);
  auto& finding = out.add(c.snapshot.cluster);
  finding.summary = summary_of(orphans.size(), sums);
  finding.bytes = sums.bytes;
  finding.evidence = {{"ledgers", static_cast<std::int64_t>(orphans.size())},
                      {"bytes", sums.bytes},
                      {"physical_bytes", sums.physical_bytes},
                      {"ledgers_without_size", sums.unsized},
                      {"data", sums.of(LedgerUse::kData)},
                      {"cursor", sums.of(LedgerUse::kCursor)},
                      {"schema", sums.of(LedgerUse::kSchema)},
                      {"compacted", sums.of(LedgerUse::kCompacted)},
                      {"delayed_index", sums.of(LedgerUse::kDelayedIndex)},
                      {"topic_gone", sums.topic_deleted},
                      {"cursor_gone", sums.cursor_deleted},
                      {"oldest_ms", sums.oldest_ms},
                      {"ledger_ids", format_ids(orphans)},
                      {"largest_ledger_topic", orphans.front()->ledger.topic},
                      {"scanned_ms", now->at_ms},
                      {"scanned_before_ms", before->at_ms}};
}

}  // namespace

extern constexpr Rule kRule{
    .name = "orphan_ledgers",
    .level = model::Level::kCluster,
    .severity = model::Severity::kWarning,
    .inputs = kLedgerList | kInternalStats | kInternalInfo | kTopicList,
    .description = "BookKeeper holds ledgers that no topic, cursor or schema referred to in two consecutive scans.",
    .remedy = "Verify that each listed ledger is unreferenced before deleting it with the BookKeeper shell.",
    .check_cluster = check,
};

}  // namespace tidemark::detect::rules::orphan_ledgers
