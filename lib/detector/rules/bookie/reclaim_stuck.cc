#include "detector/rules/bookie/garbage.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::reclaim_stuck {
namespace {

void check(const ClusterContext& c, RuleOutput& out) {
  for (const auto& garbage : find_garbage(c)) {
    if (garbage.stuck) add_garbage_finding(garbage, out);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "reclaim_stuck",
    .level = model::Level::kBookie,
    .severity = model::Severity::kWarning,
    .description =
        "A bookie's disk is full of deleted data that is not being compacted, or its garbage collector has stopped.",
    .needs = "One poll. Data that is deleted while Tidemark runs is first given time for two garbage collections.",
    .remedy = kRemedyByCause,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::reclaim_stuck
