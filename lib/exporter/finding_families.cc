// Metrics for findings. Most of the alerting rules use these metrics.
#include <array>
#include <string>

#include "exporter/metric_families.h"

namespace tidemark::exporter {
namespace {

LabelSet finding_subject_labels(const model::Finding& finding, const MetricSource& source) {
  using model::Level;
  if (finding.level == Level::kBookie || finding.level == Level::kBroker)
    return source.cluster.with(model::name_of(finding.level), finding.subject);
  if (!finding.topic) {
    return source.namespace_labels(finding.ns.value_or(""))
        .with("group", finding.group)
        .with("subscription_owner", finding.owner);
  }
  std::string_view group;
  std::string_view owner = finding.owner;
  const auto topic = finding.cursor ? source.evaluation->find_topic(*finding.topic) : nullptr;
  if (const auto* cursor = topic ? topic->find(*finding.cursor) : nullptr) {
    group = cursor->group;
    if (cursor->owner) owner = *cursor->owner;
  }
  return source.namespace_labels(model::namespace_of(*finding.topic))
      .with("topic", *finding.topic)
      .with("subscription", finding.cursor.value_or(""))
      .with("group", group)
      .with("subscription_owner", owner);
}

// Exports tidemark_finding. Findings are sorted by severity, so the series limit per rule drops the least severe ones.
void export_each_finding(Samples& out, const MetricSource& source) {
  std::map<std::pair<model::RuleId, model::State>, std::size_t> per_rule;
  // Findings with identical labels share one series, because Prometheus rejects duplicate series.
  std::map<LabelSet, int> series;
  for (const auto& finding : source.evaluation->findings) {
    if (++per_rule[finding.kind()] > source.limits.max_finding_series) continue;
    auto set = finding_subject_labels(finding, source)
                   .with("cause", name_of(finding.cause))
                   .with("rule", finding.rule_name())
                   .with("severity", model::name_of(finding.severity));
    ++series[std::move(set)];
  }
  for (const auto& [labels, count] : series) out.add(labels, count);
}

// Exports the number of findings per rule and severity that exceed the per-rule series limit.
void export_findings_overflow(Samples& out, const MetricSource& source) {
  for (const auto& [key, count] : count_findings_without_series(*source.evaluation, source.limits)) {
    out.add(source.cluster.with("rule", key.first).with("severity", model::name_of(key.second)), count);
  }
}

constexpr auto kFindingFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_finding", "1 for each current finding. Only the labels that apply to the affected object are set.",
     export_each_finding},
    {"tidemark_findings_overflow",
     "Findings that have no tidemark_finding series because of metrics.max_finding_series.", export_findings_overflow},
});

}  // namespace

FindingCounts count_findings_without_series(const results::Evaluation& evaluation, MetricLimits limits) {
  std::map<std::pair<model::RuleId, model::State>, std::size_t> per_rule;
  FindingCounts counts;
  for (const auto& finding : evaluation.findings)
    counts[{finding.rule_name(), finding.severity}] += ++per_rule[finding.kind()] > limits.max_finding_series ? 1 : 0;
  return counts;
}

std::span<const FamilyDefinition> finding_families() { return kFindingFamilies; }

}  // namespace tidemark::exporter
