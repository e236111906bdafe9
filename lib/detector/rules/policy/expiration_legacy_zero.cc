// Reports namespaces whose subscription expiration time is 0, which disables expiration. The value may be left over
// from before Pulsar 2.8.1, when 0 selected the broker default.
#include "detector/cursor/expiration.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::expiration_legacy_zero {
namespace {

void check(const ClusterContext& c, RuleOutput& out) {
  if (!model::zero_expiration_is_off(c.snapshot.version)) return;
  for (const auto& [name, ns] : c.snapshot.namespaces) {
    if (!ns.policies_known || ns.deleted || ns.expiration_minutes != 0 || expiration_is_unsafe(c.evaluation, name))
      continue;
    auto& finding = out.add_namespace(name);
    finding.summary =
        "Namespace sets the subscription expiration time to 0, which disables expiration regardless of the broker "
        "default.";
    finding.details.add_if_known("broker_default_minutes", c.snapshot.defaults.expiration_minutes);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kExpirationLegacyZero,
    .level = model::Level::kNamespace,
    .severity = model::Severity::kInfo,
    .description = "A namespace stores an expiration time of 0, which disables subscription expiration.",
    .needs = "One poll.",
    .remedy =
        "If you remove the namespace's expiration time, the broker's default applies. First preview that default with "
        "`tidemark plan --what-if expire=TIME`.",
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::expiration_legacy_zero
