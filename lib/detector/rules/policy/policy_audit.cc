// Audits namespace policies and reports each kind of problem separately. Namespaces without topics are skipped.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/units.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::policy_audit {
namespace {

using model::NamespaceView;

struct NamespaceAuditContext {
  const std::string& name;
  const NamespaceView& ns;
  const model::Snapshot& snapshot;
  const model::BrokerDefaults& broker;
  RuleOutput& out;
};

void report_policy_problem(const NamespaceAuditContext& audit, model::FindingCause cause, std::string summary,
                           const model::Details& details) {
  auto& finding = audit.out.add_namespace(audit.name);
  finding.summary = std::move(summary);
  finding.cause = cause;
  finding.details = {{"cause", name_of(finding.cause)}};
  for (const auto& [name, value] : details) finding.details.emplace_back(name, value);
}

void audit_retention(const NamespaceAuditContext& audit) {
  const auto retention = model::effective_retention(audit.ns, audit.broker);
  if (!retention.value) return;
  const auto [minutes, megabytes] = *retention.value;
  model::Details details{{"retention_minutes", minutes},
                         {"retention_megabytes", megabytes},
                         {"source", std::string(model::name_of(retention.source))}};
  if (minutes < 0 && megabytes < 0) {
    report_policy_problem(audit, model::FindingCause::kInfiniteRetention,
                          "Retention is unlimited, so even acknowledged messages are never deleted.", details);
  } else if ((minutes == 0) != (megabytes == 0)) {
    report_policy_problem(audit, model::FindingCause::kInvalidRetentionPair,
                          fmt::format("Retention of {} and {} MiB has no effect because one of the limits is zero.",
                                      counted(minutes, "minute"), megabytes),
                          details);
  }
}

// Reports a namespace whose backlog can grow without limit, because it has no TTL, backlog quota or subscription
// expiration. An unknown expiration time counts as disabled. `policies_only` means that the cluster has no topics; in
// that case, an unknown default quota is reported too.
void audit_unlimited_backlog(const NamespaceAuditContext& audit, bool policies_only) {
  const auto ttl = model::effective_ttl_seconds(audit.ns, audit.broker);
  const auto quota = model::effective_quota(audit.ns, audit.broker);
  const auto expiration = model::effective_expiration_minutes(audit.snapshot, audit.ns);
  const bool no_quota =
      quota.limits.size_configured && quota.limits.age_configured && !quota.limits.bytes && !quota.limits.seconds;
  const model::Details details{{"ttl_source", std::string(model::name_of(ttl.source))},
                               {"quota_source", std::string(model::name_of(quota.size_source))}};
  if (ttl.value == 0 && no_quota && expiration.value.value_or(0) == 0) {
    report_policy_problem(audit, model::FindingCause::kUnboundedBacklog,
                          "Backlogs can grow without limit: no TTL, backlog quota or subscription expiration is set.",
                          details);
  } else if (policies_only && ttl.value == 0 && !quota.limits.size_configured && !quota.limits.seconds &&
             audit.ns.expiration_minutes.value_or(0) == 0) {
    report_policy_problem(
        audit, model::FindingCause::kUnboundedBacklog,
        "Backlogs may grow without limit: no TTL applies, the namespace has no backlog quota, and the broker's "
        "default quota is unknown.",
        details);
  }
}

void audit_age_quota(const NamespaceAuditContext& audit) {
  const auto quota = model::effective_quota(audit.ns, audit.broker);
  if (!quota.limits.seconds || audit.broker.precise_age_quota == true) return;
  report_policy_problem(
      audit, model::FindingCause::kApproximateAgeQuota,
      fmt::format("The backlog age quota of {} can be enforced up to one ledger rollover late, because the broker "
                  "measures age from ledger close times.",
                  format_duration(Duration{*quota.limits.seconds * 1000})),
      {{"limit_seconds", *quota.limits.seconds}, {"source", std::string(model::name_of(quota.age_source))}});
}

void audit_unknown_broker_defaults(const NamespaceAuditContext& audit) {
  std::vector<std::string_view> policies;
  if (!model::effective_retention(audit.ns, audit.broker).value) policies.emplace_back("retention");
  if (!model::effective_ttl_seconds(audit.ns, audit.broker).value) policies.emplace_back("TTL");
  if (policies.empty()) return;
  const auto unknown = fmt::format("{}", fmt::join(policies, ", "));
  report_policy_problem(audit, model::FindingCause::kBrokerDefaultUnknown,
                        fmt::format("Namespace uses broker defaults that could not be read: {}.", unknown),
                        {{"policies", unknown}});
}

void check(const ClusterContext& c, RuleOutput& out) {
  const auto evaluated = std::views::keys(c.evaluation.namespaces());
  const std::set<std::string_view> used(evaluated.begin(), evaluated.end());
  // Skip namespaces without topics, unless the whole cluster has no topics.
  const bool audit_all = used.empty() && c.snapshot.shard.count == 1;
  for (const auto& [name, ns] : c.snapshot.namespaces) {
    if (!ns.policies_known || ns.deleted || !(audit_all || used.contains(name))) continue;
    const NamespaceAuditContext audit{name, ns, c.snapshot, c.snapshot.defaults, out};
    audit_retention(audit);
    audit_unlimited_backlog(audit, audit_all);
    audit_age_quota(audit);
    audit_unknown_broker_defaults(audit);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kPolicyAudit,
    .level = model::Level::kNamespace,
    .severity = model::Severity::kInfo,
    .description =
        "A namespace policy is ineffective, allows unlimited storage growth, or inherits a broker default that "
        "Tidemark could not read.",
    .needs = "One poll.",
    .remedy = "Ask the owner of the namespace whether its policies are intended.",
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::policy_audit
