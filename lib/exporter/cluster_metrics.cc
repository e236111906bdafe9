#include "exporter/cluster_metrics.h"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <algorithm>
#include <boost/container_hash/hash.hpp>
#include <functional>
#include <ostream>
#include <streambuf>
#include <tuple>
#include <utility>

#include "base/text/escape.h"
#include "exporter/metric_families.h"
#include "exporter/partly_read.h"

namespace tidemark::exporter {
namespace {

// Selects the cursors that get their own series.
void select_cursors(MetricSource& source, CardinalityLimiter& limiter) {
  auto selection = limiter.select(*source.evaluation, source.limits.max_cursor_series, source.snapshot->at_ms);
  source.suppressed_cursors = selection.suppressed;
  const auto labels_of = [&](std::string_view topic) {
    return source.namespace_labels(model::namespace_of(topic)).with("topic", topic);
  };
  for (const auto* cursor : selection.cursors)
    source.cursors.emplace_back(cursor, labels_of(cursor->topic).with("subscription", cursor->cursor));
  source.topics = std::move(selection.topics);
}

// Selects the largest subscription groups to get their own Prometheus series. A group's size is the larger of its
// reclaimable and its pinned bytes, because a group that is not abandoned yet has no reclaimable bytes.
void select_groups(MetricSource& source) {
  results::GroupQuery query{.filter = {.states = model::StateSet::where(model::is_consumerless)}};
  query.key_of = [&](const results::Subscription& one) {
    return std::string(is_used_on_some_partition(*source.evaluation, one) ? "" : results::group_of(one));
  };
  std::vector<std::pair<results::GroupKey, GroupValues>> groups;
  for (const auto& [key, group] : results::find_groups(*source.evaluation, query))
    groups.emplace_back(key, GroupValues{group.pinned, group.backlog_age_ms});
  std::ranges::stable_sort(groups, std::greater{}, [](const auto& group) {
    return std::max(group.second.reclaimable_bytes, group.second.pinned_bytes);
  });
  groups.resize(std::min(groups.size(), source.limits.max_cursor_series));
  for (const auto& [key, sizes] : groups)
    source.groups[key] = {sizes, source.namespace_labels(key.first).with("group", key.second)};
}

MetricSource make_source(const ClusterMetricsInput& part, MetricLimits limits) {
  MetricSource source;
  source.snapshot = part.snapshot;
  source.evaluation = part.evaluation;
  source.limits = limits;
  source.cluster = LabelSet{}.with("pulsar_cluster", part.snapshot->cluster);
  select_cursors(source, *part.limiter);
  select_groups(source);
  const auto has_series = [&](const results::GroupKey& group) { return source.groups.contains(group); };
  source.owned_groups = find_owned_groups(*part.evaluation, has_series);
  source.notice_tickets = find_notice_tickets(*part.snapshot, *part.evaluation, limits.max_cursor_series);
  source.removals = count_removals_by_owner(*part.evaluation);
  return source;
}

// Appends a stream's output to a string. prometheus-cpp writes label values one character at a time, and
// std::stringbuf would call memcpy() for each one.
class StringAppender final : public std::streambuf {
 public:
  explicit StringAppender(std::string& text) : text_(text) {}

 private:
  std::streamsize xsputn(const char* data, std::streamsize size) override {
    if (size == 1) {
      text_.push_back(*data);
    } else {
      text_.append(data, static_cast<std::size_t>(size));
    }
    return size;
  }

  int_type overflow(int_type c) override {
    if (c != traits_type::eof()) text_.push_back(traits_type::to_char_type(c));
    return traits_type::not_eof(c);
  }

  std::string& text_;
};

void copy_samples(const Samples& samples, std::vector<prometheus::ClientMetric>& metrics) {
  metrics.resize(samples.values.size());
  for (std::size_t i = 0; i < metrics.size(); ++i) {
    const auto& [labels, value] = samples.values[i];
    labels.copy_to(metrics[i].label);
    metrics[i].gauge.value = metrics[i].counter.value = value;
  }
}

// Serializes one family at a time, because a MetricFamily takes several times the memory of its text.
void write_families(RenderedMetrics& rendered, std::span<const FamilyDefinition> definitions,
                    const std::vector<MetricSource>& sources, const RenderedMetrics& previous) {
  auto& text = rendered.text;
  StringAppender appender(text);
  std::ostream out(&appender);
  out.exceptions(std::ios::badbit);  // Otherwise a failed allocation would silently truncate the text.
  std::vector<prometheus::MetricFamily> batch(1);
  auto& family = batch.front();
  for (const auto& [name, help, collect, type] : definitions) {
    Samples samples{.hash = std::hash<std::string_view>{}(name)};
    for (const auto& source : sources) collect(samples, source);
    if (samples.values.empty()) continue;
    const auto hash = samples.hash;
    const auto offset = text.size();
    if (const auto unchanged = previous.families.find(hash); unchanged != previous.families.end()) {
      text.append(previous.text, unchanged->second.offset, unchanged->second.size);
    } else {
      copy_samples(samples, family.metric);
      family.name = name;
      family.help = help;
      family.type = type;
      prometheus::TextSerializer{}.Serialize(out, batch);
    }
    rendered.families[hash] = {offset, text.size() - offset};
  }
}

}  // namespace

struct LabelSet::Node {
  LabelSet earlier_labels;
  Label label;
};

LabelSet LabelSet::with(std::string_view name, std::string_view value) const {
  return with_escaped(name, formats::escape_name(value));
}

LabelSet LabelSet::with_text(std::string_view name, std::string_view text) const {
  return with_escaped(name, formats::escape_unprintable(text));
}

// `value` must be valid UTF-8. prometheus-cpp passes other bytes through, and Prometheus would reject the whole scrape.
LabelSet LabelSet::with_escaped(std::string_view name, std::string value) const {
  if (value.empty()) return *this;
  LabelSet extended;
  extended.size_ = size_ + 1;
  extended.hash_ = hash_;
  boost::hash_combine(extended.hash_, std::hash<std::string_view>{}(name));
  boost::hash_combine(extended.hash_, std::hash<std::string_view>{}(value));
  extended.last_label_ = std::make_shared<const Node>(Node{*this, {std::string(name), std::move(value)}});
  return extended;
}

void LabelSet::copy_to(std::vector<Label>& labels) const {
  labels.resize(size_);
  for (const auto* set = this; set->size_ > 0; set = &set->last_label_->earlier_labels)
    labels[set->size_ - 1] = set->last_label_->label;
}

std::strong_ordering LabelSet::operator<=>(const LabelSet& other) const {
  if (size_ != other.size_ || last_label_ == other.last_label_) return size_ <=> other.size_;
  const auto& [earlier, label] = *last_label_;
  const auto& [other_earlier, other_label] = *other.last_label_;
  if (const auto order = earlier <=> other_earlier; std::is_neq(order)) return order;
  return std::tie(label.name, label.value) <=> std::tie(other_label.name, other_label.value);
}

void Samples::add(const LabelSet& set, double value) {
  boost::hash_combine(hash, set.hash());
  boost::hash_combine(hash, value);
  values.emplace_back(set, value);
}

LabelSet MetricSource::namespace_labels(std::string_view ns) const {
  return cluster.with("tenant", ns.substr(0, ns.find('/'))).with("pulsar_namespace", ns);
}

std::string render_cluster_metrics(const std::vector<ClusterMetricsInput>& parts, MetricLimits limits) {
  return update_cluster_metrics(parts, limits, {}).text;
}

RenderedMetrics update_cluster_metrics(const std::vector<ClusterMetricsInput>& parts, MetricLimits limits,
                                       const RenderedMetrics& previous) {
  std::vector<MetricSource> sources;
  sources.reserve(parts.size());
  for (const auto& part : parts) sources.push_back(make_source(part, limits));
  RenderedMetrics out;
  out.text.reserve(previous.text.size() + previous.text.size() / 8);
  for (const auto families : {freshness_families(), poll_families(), finding_families(), namespace_families(),
                              cursor_families(), removal_families(), bookie_families()}) {
    write_families(out, families, sources, previous);
  }
  return out;
}

}  // namespace tidemark::exporter
