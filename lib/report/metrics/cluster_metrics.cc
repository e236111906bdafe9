#include "report/metrics/cluster_metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <functional>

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

void write_families(std::string& out, std::span<const FamilyDefinition> definitions,
                    const std::vector<MetricSource>& sources) {
  for (const auto& [name, help, collect] : definitions) {
    const auto header =
        fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help, name.ends_with("_total") ? "counter" : "gauge");
    out += header;
    Samples samples{name, out};
    for (const auto& source : sources) collect(samples, source);
    if (out.ends_with(header)) out.resize(out.size() - header.size());
  }
}

void append_label_value(std::string& out, std::string_view value) {
  const auto needs_backslash = [](char c) { return c == '"' || c == '\\'; };
  if (std::ranges::all_of(value, [&](char c) { return c >= ' ' && c <= '~' && !needs_backslash(c); })) {
    out += value;
    return;
  }
  for (const char c : formats::escape_name(value)) {
    if (needs_backslash(c)) out += '\\';
    out += c;
  }
}

}  // namespace

LabelSet LabelSet::with(std::string_view name, std::string_view value) const {
  if (value.empty()) return *this;
  std::string text;
  text.reserve(labels.size() + name.size() + value.size() + 4);
  text.append(labels).append(labels.empty() ? "" : ",").append(name).append("=\"");
  append_label_value(text, value);
  text += '"';
  return {std::move(text)};
}

void Samples::add(const LabelSet& set, double value) {
  text += name;
  if (!set.labels.empty()) text.append("{").append(set.labels).append("}");
  text += ' ';
  if (std::isnan(value)) {
    text += "NaN";
  } else if (std::isinf(value)) {
    text += value > 0 ? "+Inf" : "-Inf";
  } else {
    constexpr int kPrecision = 16;  // as in prometheus-cpp
    std::array<char, 32> digits{};
    text.append(
        digits.data(),
        std::to_chars(digits.data(), digits.data() + digits.size(), value, std::chars_format::general, kPrecision).ptr);
  }
  text += '\n';
}

LabelSet MetricSource::namespace_labels(std::string_view ns) const {
  return cluster.with("tenant", ns.substr(0, ns.find('/'))).with("pulsar_namespace", ns);
}

std::string render_cluster_metrics(const std::vector<ClusterPart>& parts, MetricLimits limits,
                                   std::size_t expected_bytes) {
  std::vector<MetricSource> sources;
  sources.reserve(parts.size());
  for (const auto& part : parts) sources.push_back(make_source(part, limits));
  std::string out;
  out.reserve(expected_bytes + expected_bytes / 8);
  write_families(out, freshness_families(), sources);
  std::erase_if(sources, [](const MetricSource& source) { return source.evaluation == nullptr; });
  for (const auto families :
       {poll_families(), finding_families(), namespace_families(), cursor_families(), bookie_families()}) {
    write_families(out, families, sources);
  }
  return out;
}

}  // namespace tidemark::report
