#include "detect/scope_filter.h"

#include "detect/rules/registry.h"

namespace tidemark::detect {
namespace {

using model::Finding;
using model::Level;
using model::MonitoringScope;

unsigned rule_input_flags(const Finding& finding) {
  const auto* rule = find_rule(finding.rule);
  return rule != nullptr ? rule->inputs : ~0U;
}

// Returns true if the finding's rule reads only namespace-level data. Every Tidemark instance that monitors the
// namespace then produces the same finding.
bool reads_only_namespaces(const Finding& finding) {
  constexpr unsigned kNamespaceInputs = kPolicies | kBrokerConfiguration | kTopicList | kPartitionedTopics;
  return (rule_input_flags(finding) & ~kNamespaceInputs) == 0;
}

bool is_in_scope(const MonitoringScope& scope, const Finding& finding) {
  switch (finding.level) {
    case Level::kBookie:
    case Level::kCluster:
      return scope.reports_cluster();
    case Level::kBroker:
      return scope.reports_brokers();
    case Level::kNamespace:
      if (finding.ns && !scope.owns_namespace(*finding.ns)) return false;
      return scope.reports_policies() || !reads_only_namespaces(finding);
    case Level::kCursor:
    case Level::kSubscription:
    case Level::kTopic:
      break;
  }
  return true;
}

std::string monitored_part_of_namespace(const MonitoringScope& scope, const Finding& finding) {
  const bool in_part = finding.level == Level::kNamespace && !reads_only_namespaces(finding);
  return in_part ? scope.part_of_namespace() : std::string{};
}

}  // namespace

void filter_by_scope(const MonitoringScope& scope, std::vector<Finding>& findings) {
  std::erase_if(findings, [&](const auto& finding) { return !is_in_scope(scope, finding); });
  for (auto& finding : findings) {
    auto part = monitored_part_of_namespace(scope, finding);
    if (part.empty()) continue;
    finding.subject += " (" + part + ")";
    finding.details.emplace_back("part", std::move(part));
  }
}

}  // namespace tidemark::detect
