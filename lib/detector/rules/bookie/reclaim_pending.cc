// Reports deleted data that still occupies bookie disks. Space is freed in three stages: brokers trim ledgers, bookie
// garbage collection deletes the entry logs without live data, and compaction rewrites the partly live logs.
#include "detector/rules/bookie/garbage.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::reclaim_pending {
namespace {

void check(const ClusterContext& c, RuleOutput& out) {
  for (const auto& garbage : find_garbage(c)) {
    if (!garbage.stuck) add_garbage_finding(garbage, out);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "reclaim_pending",
    .level = model::Level::kBookie,
    .severity = model::Severity::kInfo,
    .description = "The bookies have not reclaimed released storage yet, or a bookie has suspended compaction.",
    .needs = "One poll.",
    .remedy = kRemedyByCause,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::reclaim_pending
