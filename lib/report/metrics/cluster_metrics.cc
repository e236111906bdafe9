#include "report/metrics/cluster_metrics.h"

#include <prometheus/text_serializer.h>

#include <algorithm>
#include <functional>
#include <sstream>
#include <utility>

#include "formats/text/escape.h"
#include "report/metrics/metric_families.h"

namespace tidemark::report {
namespace {

// Selects the cursors and topics that get their own series. Topics with an exported cursor come first. Other topics
// with findings are added up to the series limit.
void select_cursors(MetricSource& source, CardinalityLimiter& limiter) {
  auto selection = limiter.select(*source.evaluation, source.limits.max_cursor_series, source.snapshot->at_ms);
  source.suppressed_cursors = selection.suppressed;
  const auto labels_of = [&](std::string_view topic) {
    return source.namespace_labels(model::namespace_of(topic)).with("topic", topic);
  };
  for (const auto* cursor : selection.cursors)
    source.cursors.emplace_back(cursor, labels_of(cursor->topic).with("subscription", cursor->cursor));
  auto& topics = selection.topics;
  for (const auto& finding : source.evaluation->findings) {
    if (topics.size() >= source.limits.max_cursor_series) break;
    if (!finding.topic || topics.contains(*finding.topic)) continue;
    if (const auto topic = source.evaluation->find_topic(*finding.topic)) topics.emplace(topic->name, topic);
  }
  for (const auto& [name, topic] : topics) source.topics.emplace_back(topic, labels_of(name));
}

// Selects the subscription groups that get their own Prometheus series, preferring the most reclaimable bytes.
void select_groups(MetricSource& source) {
  const results::Filter filter{.states = model::StateSet::where(model::is_consumerless), .detailed = true};
  std::vector<std::pair<results::GroupKey, results::PinnedTotals>> groups;
  for (const auto& [key, group] : results::find_groups(*source.evaluation, {filter}))
    groups.emplace_back(key, group.pinned);
  std::ranges::stable_sort(groups, std::greater{}, [](const auto& group) { return group.second.reclaimable_bytes; });
  groups.resize(std::min(groups.size(), source.limits.max_cursor_series));
  for (const auto& [key, sizes] : groups)
    source.groups[key] = {sizes, source.namespace_labels(key.first).with("group", key.second)};
}

MetricSource make_source(const ClusterPart& part, MetricLimits limits) {
  MetricSource source;
  source.snapshot = part.snapshot;
  source.evaluation = part.evaluation;
  source.limits = limits;
  source.cluster = LabelSet{}.with("pulsar_cluster", part.snapshot->cluster);
  if (part.evaluation == nullptr) return source;
  select_cursors(source, *part.limiter);
  select_groups(source);
  return source;
}

prometheus::MetricFamily collect_family(const FamilyDefinition& definition, const std::vector<MetricSource>& sources) {
  using prometheus::MetricType;
  prometheus::MetricFamily family;
  family.name = definition.name;
  family.help = definition.help;
  family.type = definition.name.ends_with("_total") ? MetricType::Counter : MetricType::Gauge;
  Samples samples{family};
  for (const auto& source : sources) definition.collect(samples, source);
  return family;
}

// Serializes one family at a time, because a MetricFamily takes several times the memory of its text.
void write_families(std::ostream& out, std::span<const FamilyDefinition> definitions,
                    const std::vector<MetricSource>& sources) {
  for (const auto& definition : definitions) {
    std::vector<prometheus::MetricFamily> batch;
    const auto& family = batch.emplace_back(collect_family(definition, sources));
    if (!family.metric.empty()) prometheus::TextSerializer{}.Serialize(out, batch);
  }
}

}  // namespace

LabelSet LabelSet::with(std::string_view name, std::string_view value) const {
  if (value.empty()) return *this;
  LabelSet extended;
  extended.labels.reserve(labels.size() + 1);
  extended.labels.assign(labels.begin(), labels.end());
  // prometheus-cpp passes invalid UTF-8 through, and Prometheus would reject the whole scrape.
  extended.labels.push_back({std::string(name), formats::escape_name(value)});
  return extended;
}

void Samples::add(const LabelSet& set, double value) {
  auto& metric = family.metric.emplace_back();
  metric.label = set.labels;
  metric.gauge.value = metric.counter.value = value;  // The family's type selects the value that is serialized.
}

LabelSet MetricSource::namespace_labels(std::string_view ns) const {
  return cluster.with("tenant", ns.substr(0, ns.find('/'))).with("pulsar_namespace", ns);
}

std::string render_cluster_metrics(const std::vector<ClusterPart>& parts, MetricLimits limits,
                                   std::size_t expected_bytes) {
  std::vector<MetricSource> sources;
  sources.reserve(parts.size());
  for (const auto& part : parts) sources.push_back(make_source(part, limits));
  std::string buffer;
  buffer.reserve(expected_bytes + expected_bytes / 8);
  std::ostringstream out(std::move(buffer));
  out.exceptions(std::ios::badbit);  // Otherwise a failed allocation would silently truncate the text.
  write_families(out, freshness_families(), sources);
  std::erase_if(sources, [](const MetricSource& source) { return source.evaluation == nullptr; });
  for (const auto families :
       {poll_families(), finding_families(), namespace_families(), cursor_families(), bookie_families()}) {
    write_families(out, families, sources);
  }
  return std::move(out).str();
}

}  // namespace tidemark::report
