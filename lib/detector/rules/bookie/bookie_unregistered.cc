#include "detector/bookie/outage.h"
#include "detector/constants.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::bookie_unregistered {
namespace {

void check(const ClusterContext& c, RuleOutput& out) {
  for (const auto& bookie : c.snapshot.bookies) {
    if (bookie.status != kUnregistered) continue;
    auto& finding = out.add_bookie_status(bookie);
    finding.summary = bookie.reachable ? "Bookie is running but not registered, so clients cannot use it."
                                       : "Bookie is unreachable and no longer registered.";
    if (WriteCapacity(c.snapshot).spare_count() == 0)
      finding.summary += " Writes will fail if one more bookie is lost.";
    finding.details = {{"reachable", bookie.reachable}};
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kBookieUnregistered,
    .level = model::Level::kBookie,
    .severity = model::Severity::kCritical,
    .description = "A bookie is not registered in the metadata store, so clients cannot use it.",
    .needs = "One poll.",
    .remedy = "Check that the bookie is running and can reach the metadata store.",
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::bookie_unregistered
