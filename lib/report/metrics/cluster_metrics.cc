#include "report/metrics/cluster_metrics.h"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <algorithm>
#include <functional>
#include <set>
#include <sstream>

#include "formats/text/escape.h"
#include "report/metrics/metric_families.h"

namespace tidemark::report {
namespace {

void select_cursors(MetricSource& source, CardinalityLimiter& limiter) {
  const auto selection = limiter.select(*source.evaluation, source.limits.max_cursor_series, source.snapshot->at_ms);
  source.suppressed_cursors = selection.suppressed;
  for (const auto* cursor : selection.cursors) {
    const auto ns = source.namespace_labels(location_of(cursor->topic).ns);
    source.cursors.emplace_back(cursor, ns.with("topic", cursor->topic).with("subscription", cursor->cursor));
  }
}

// Selects the topics that get their own series. Topics with an exported cursor come first. Other topics with findings
// are added up to the series limit.
void select_topics(MetricSource& source) {
  std::set<std::string_view> names;
  for (const auto& [cursor, labels] : source.cursors) names.insert(cursor->topic);
  for (const auto& finding : source.evaluation->findings) {
    if (names.size() >= source.limits.max_cursor_series) break;
    if (finding.topic) names.insert(*finding.topic);
  }
  for (const auto& topic : source.sums.topics) {
    if (!names.contains(topic.topic)) continue;
    source.topics.emplace_back(&topic, source.namespace_labels(topic.location.ns).with("topic", topic.topic));
  }
}

// Selects the subscription groups that get their own Prometheus series, preferring the most reclaimable bytes.
void select_groups(MetricSource& source) {
  std::vector<std::pair<GroupKey, GroupSum>> groups(source.sums.groups.begin(), source.sums.groups.end());
  std::ranges::stable_sort(groups, std::greater{}, [](const auto& group) { return group.second.reclaimable_bytes; });
  groups.resize(std::min(groups.size(), source.limits.max_cursor_series));
  for (const auto& [key, sum] : groups)
    source.groups[key] = source.namespace_labels(key.first).with("group", key.second);
}

MetricSource make_source(const ClusterPart& part, MetricLimits limits) {
  MetricSource source;
  source.snapshot = part.snapshot;
  source.evaluation = part.evaluation;
  source.limits = limits;
  source.cluster = LabelSet{}.with("pulsar_cluster", part.snapshot->cluster);
  if (part.evaluation == nullptr) return source;
  source.sums = sum_up(*part.evaluation);
  source.subscriptions = logical_subscriptions(*part.evaluation);
  select_cursors(source, *part.limiter);
  select_topics(source);
  select_groups(source);
  return source;
}

// Serializes one family at a time, because prometheus-cpp keeps a copy of all labels in every sample.
void write_families(std::ostream& out, std::span<const FamilyDefinition> definitions,
                    const std::vector<MetricSource>& sources) {
  for (const auto& [name, help, collect] : definitions) {
    Samples samples;
    for (const auto& source : sources) collect(samples, source);
    if (samples.metrics.empty()) continue;
    const auto type = name.ends_with("_total") ? prometheus::MetricType::Counter : prometheus::MetricType::Gauge;
    std::vector<prometheus::MetricFamily> families;
    families.push_back({std::string(name), std::string(help), type, std::move(samples.metrics)});
    prometheus::TextSerializer{}.Serialize(out, families);
  }
}

}  // namespace

LabelSet LabelSet::with(std::string_view name, std::string_view value) const {
  auto copy = *this;
  if (!value.empty()) copy.labels.push_back({std::string(name), formats::escape_name(value)});
  return copy;
}

LabelSet MetricSource::namespace_labels(std::string_view ns) const {
  return cluster.with("tenant", ns.substr(0, ns.find('/'))).with("pulsar_namespace", ns);
}

std::string render_cluster_metrics(const std::vector<ClusterPart>& parts, MetricLimits limits) {
  std::vector<MetricSource> sources;
  sources.reserve(parts.size());
  for (const auto& part : parts) sources.push_back(make_source(part, limits));
  std::ostringstream out;
  write_families(out, freshness_families(), sources);
  std::erase_if(sources, [](const MetricSource& source) { return source.evaluation == nullptr; });
  for (const auto families :
       {poll_families(), finding_families(), namespace_families(), cursor_families(), bookie_families()}) {
    write_families(out, families, sources);
  }
  return std::move(out).str();
}

std::string render_cluster_metrics(const model::Snapshot& snapshot, const model::Evaluation& evaluation,
                                   MetricLimits limits, CardinalityLimiter& limiter) {
  return render_cluster_metrics({{&snapshot, &evaluation, &limiter}}, limits);
}

}  // namespace tidemark::report
