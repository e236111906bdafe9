#include "detect/rules/bookie/garbage.h"
#include "detect/rules/rule.h"

namespace tidemark::detect::rules::reclaim_stuck {
namespace {

void check(const ClusterContext& c, RuleOutput& out) {
  for (const auto& garbage : find_garbage(c)) {
    if (!is_reclaim_stuck(garbage, c.snapshot.at_ms)) continue;
    const auto* explanation = is_suspended(garbage.bookie)
                                  ? "No space is being reclaimed because compaction is suspended."
                                  : "No space is being reclaimed. The full disk has probably suspended compaction.";
    add_garbage_finding(garbage, explanation, out);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "reclaim_stuck",
    .level = model::Level::kBookie,
    .severity = model::Severity::kWarning,
    .inputs = kBookieMetrics | kBookieAdmin,
    .description = "A bookie's disk is full of deleted data that is not being compacted.",
    .remedy = "Force a compaction with `tidemark-cleanup --url BROKER_URL --apply --compact`.",
    .check_cluster = check,
};

}  // namespace tidemark::detect::rules::reclaim_stuck
