// Metrics aggregated by namespace. They cover all monitored topics, regardless of the cardinality limits.
#include <algorithm>
#include <array>
#include <cstdint>
#include <map>

#include "report/metrics/metric_families.h"

namespace tidemark::report {
namespace {

// Maps (namespace, cursor state name) to a count.
using StateCounts = std::map<std::pair<std::string_view, std::string_view>, std::int64_t>;

void add_state_counts(Samples& out, const MetricSource& source, const StateCounts& counts) {
  for (const auto& [key, count] : counts) out.add(source.namespace_labels(key.first).with("state", key.second), count);
}

template <bool only_silenced>
void subscription_counts(Samples& out, const MetricSource& source) {
  StateCounts counts;
  for (const auto& subscription : source.subscriptions) {
    if (subscription.worst->kind != model::CursorKind::kSubscription) continue;
    const bool included = !only_silenced || subscription.worst->silence.has_value();
    counts[{subscription.location.ns, model::name_of(subscription.state)}] += included ? 1 : 0;
  }
  add_state_counts(out, source, counts);
}

void cursor_counts(Samples& out, const MetricSource& source) {
  StateCounts counts;
  for (const auto& subscription : source.subscriptions) {
    if (subscription.worst->kind != model::CursorKind::kSubscription) continue;
    for (const auto* cursor : subscription.partitions)
      ++counts[{subscription.location.ns, model::name_of(counted_state(*cursor))}];
  }
  add_state_counts(out, source, counts);
}

bool is_known_empty(const model::TopicView& topic) {
  if (topic.total_bytes) return *topic.total_bytes == 0;
  return !topic.ledgers.empty() &&
         std::ranges::all_of(topic.ledgers.list(), [](const auto& ledger) { return ledger.bytes == 0; });
}

void topic_counts(Samples& out, const MetricSource& source) {
  StateCounts counts;
  for (const auto& topic : source.snapshot->topics) {
    counts[{topic->ns, "listed"}] += topic->listed ? 1 : 0;
    counts[{topic->ns, "loaded"}] += topic->loaded == model::Loaded::kYes ? 1 : 0;
    counts[{topic->ns, "empty"}] += is_known_empty(*topic) ? 1 : 0;
  }
  for (const auto& [name, ns] : source.snapshot->namespaces) {
    if (const auto listed = ns.evaluated_elsewhere + ns.untracked_topics) counts[{name, "listed"}] += listed;
    if (const auto untracked = ns.untracked_topics + ns.oversized_topics) counts[{name, "untracked"}] = untracked;
  }
  add_state_counts(out, source, counts);
}

double consumer_count(const model::TopicView& topic) {
  double count = 0;
  for (const auto& cursor : topic.cursors) {
    if (cursor.kind == model::CursorKind::kSubscription) count += cursor.consumers.value_or(0);
  }
  return count;
}

double publish_rate(const model::TopicView& topic) { return topic.rate_in; }

double publish_throughput(const model::TopicView& topic) {
  if (topic.messages_in.value_or(0) <= 0) return 0;
  return topic.rate_in * static_cast<double>(topic.bytes_in.value_or(0)) / static_cast<double>(*topic.messages_in);
}

// Sums a topic statistic per namespace. Topics that are not loaded count as 0, because their stats may be outdated.
template <auto value_of>
void sum_loaded_topics(Samples& out, const MetricSource& source) {
  std::map<std::string_view, double> sums;
  for (const auto& topic : source.snapshot->topics)
    sums[topic->ns] += topic->loaded == model::Loaded::kYes ? value_of(*topic) : 0;
  for (const auto& [ns, sum] : sums) out.add(source.namespace_labels(ns), sum);
}

template <auto field>
void per_namespace(Samples& out, const MetricSource& source) {
  for (const auto& [ns, sum] : source.sums.namespaces) out.add(source.namespace_labels(ns), sum.*field);
}

template <auto part>
void pinned_part(Samples& out, const MetricSource& source) {
  for (const auto& [ns, sum] : source.sums.namespaces)
    out.add(source.namespace_labels(ns), split_storage(sum.pinned_bytes, sum.offloaded.pinned).*part);
}

template <auto part>
void reclaimable_part(Samples& out, const MetricSource& source) {
  for (const auto& [ns, sum] : source.sums.namespaces)
    out.add(source.namespace_labels(ns), split_storage(sum.reclaimable_bytes, sum.offloaded.reclaimable).*part);
}

void oldest_abandoned(Samples& out, const MetricSource& source) {
  for (const auto& [ns, sum] : source.sums.namespaces)
    out.add(source.namespace_labels(ns), seconds(sum.oldest_abandoned_ms));
}

void subscription_growth(Samples& out, const MetricSource& source) {
  for (const auto& growth : source.evaluation->counts) {
    if (growth.level == model::Level::kNamespace)
      out.add(source.namespace_labels(growth.name), growth.per_day / kSecondsPerDay);
  }
}

void held_bytes(Samples& out, const MetricSource& source) {
  for (const auto& [ns, causes] : source.evaluation->held_by_namespace) {
    for (const auto& [cause, bytes] : causes) out.add(source.namespace_labels(ns).with("cause", cause), bytes);
  }
}

// Exports the byte count `field` of deleted cursors, summed per namespace. Cursors of one topic retain the same
// messages, so each topic contributes only its largest value.
template <auto field>
void removed_bytes(Samples& out, const MetricSource& source) {
  std::map<std::string_view, std::int64_t> topics;
  for (const auto& removed : source.evaluation->removed) {
    if (const auto bytes = removed.*field) topics[removed.topic] = std::max(topics[removed.topic], *bytes);
  }
  std::map<std::string_view, std::int64_t> namespaces;
  for (const auto& [topic, bytes] : topics) namespaces[location_of(topic).ns] += bytes;
  for (const auto& [ns, bytes] : namespaces) out.add(source.namespace_labels(ns), bytes);
}

constexpr auto kNamespaceFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_subscriptions",
     "Subscriptions by state. A subscription on a partitioned topic counts once, in its worst state.",
     subscription_counts<false>},
    {"tidemark_subscriptions_silenced", "Subscriptions in tidemark_subscriptions that match a silence.",
     subscription_counts<true>},
    {"tidemark_subscription_cursors", "Subscriptions by state, counted once per partition.", cursor_counts},
    {"tidemark_subscription_growth_per_second",
     "Growth rate of the number of subscriptions without a consumer. Absent until a trend is established.",
     subscription_growth},
    {"tidemark_topics",
     "Topics and partitions that are listed, loaded, empty, or untracked because of poll.max_tracked_objects.",
     topic_counts},
    {"tidemark_namespace_consumers", "Consumers connected to durable subscriptions, counted once per partition.",
     sum_loaded_topics<consumer_count>},
    {"tidemark_namespace_publish_messages_per_second", "Publish rate reported by the brokers.",
     sum_loaded_topics<publish_rate>},
    {"tidemark_namespace_publish_bytes_per_second",
     "Publish throughput, estimated from each topic's publish rate and average message size.",
     sum_loaded_topics<publish_throughput>},
    {"tidemark_namespace_pinned_bytes", "Bytes pinned by the slowest cursor of each topic in the namespace.",
     per_namespace<&NamespaceSum::pinned_bytes>},
    {"tidemark_namespace_pinned_bookie_bytes", "Part of tidemark_namespace_pinned_bytes that is on the bookies.",
     pinned_part<&StorageSplit::bookie>},
    {"tidemark_namespace_pinned_offloaded_bytes", "Part of tidemark_namespace_pinned_bytes that is in tiered storage.",
     pinned_part<&StorageSplit::offloaded>},
    {"tidemark_namespace_reclaimable_bytes",
     "Bytes freed by deleting all abandoned and unused subscriptions of the namespace.",
     per_namespace<&NamespaceSum::reclaimable_bytes>},
    {"tidemark_namespace_reclaimable_bookie_bytes",
     "Part of tidemark_namespace_reclaimable_bytes that is on the bookies.", reclaimable_part<&StorageSplit::bookie>},
    {"tidemark_namespace_reclaimable_offloaded_bytes",
     "Part of tidemark_namespace_reclaimable_bytes that is in tiered storage.",
     reclaimable_part<&StorageSplit::offloaded>},
    {"tidemark_namespace_held_bytes", "Bytes that are still stored although no durable cursor pins them.", held_bytes},
    {"tidemark_namespace_removed_reclaimable_bytes",
     "Bytes expected to be freed by the abandoned and unused subscriptions deleted in the last 24 hours.",
     removed_bytes<&model::RemovedCursor::removed_reclaimable_bytes>},
    {"tidemark_namespace_removed_reclaimable_offloaded_bytes",
     "Part of tidemark_namespace_removed_reclaimable_bytes that is in tiered storage.",
     removed_bytes<&model::RemovedCursor::removed_reclaimable_offloaded_bytes>},
    {"tidemark_namespace_removed_freed_bytes",
     "Bytes freed so far by the abandoned and unused subscriptions deleted in the last 24 hours.",
     removed_bytes<&model::RemovedCursor::freed_bytes>},
    {"tidemark_namespace_removed_freed_offloaded_bytes",
     "Part of tidemark_namespace_removed_freed_bytes that is in tiered storage.",
     removed_bytes<&model::RemovedCursor::freed_offloaded_bytes>},
    {"tidemark_namespace_removed_freed_open_bytes",
     "Part of tidemark_namespace_removed_freed_bytes that was in the open ledgers of deleted topics.",
     removed_bytes<&model::RemovedCursor::freed_open_bytes>},
    {"tidemark_oldest_abandoned_timestamp_seconds",
     "Time of the last activity of the oldest abandoned subscription that is not silenced.", oldest_abandoned},
});

}  // namespace

std::span<const FamilyDefinition> namespace_families() { return kNamespaceFamilies; }

}  // namespace tidemark::report
