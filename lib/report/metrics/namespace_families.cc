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

// Returns `field` for the subscriptions that exist only in packed form. A state is included if `present` is not zero.
StateCounts packed_counts(const MetricSource& source, std::int64_t model::StateCount::* field,
                          std::int64_t model::StateCount::* present) {
  StateCounts counts;
  for (const auto& [ns, totals] : source.evaluation->totals) {
    for (const auto& state : model::kStates) {
      const auto& count = totals.packed_states.at(static_cast<std::size_t>(state.state));
      if (count.*present != 0) counts[{ns, state.name}] = count.*field;
    }
  }
  return counts;
}

template <bool only_muted>
void subscription_counts(Samples& out, const MetricSource& source) {
  using Count = model::StateCount;
  auto counts = packed_counts(source, only_muted ? &Count::muted : &Count::subscriptions, &Count::subscriptions);
  for (const auto& subscription : source.subscriptions) {
    if (subscription.worst->kind != model::CursorKind::kSubscription) continue;
    const bool included = !only_muted || is_muted(*subscription.worst);
    counts[{subscription.location.ns, model::name_of(subscription.state)}] += included ? 1 : 0;
  }
  add_state_counts(out, source, counts);
}

void cursor_counts(Samples& out, const MetricSource& source) {
  auto counts = packed_counts(source, &model::StateCount::cursors, &model::StateCount::cursors);
  for (const auto& subscription : source.subscriptions) {
    if (subscription.worst->kind != model::CursorKind::kSubscription) continue;
    for (const auto* cursor : subscription.partitions)
      ++counts[{subscription.location.ns, model::name_of(counted_state(*cursor))}];
  }
  add_state_counts(out, source, counts);
}

void topic_counts(Samples& out, const MetricSource& source) {
  StateCounts counts;
  for (const auto& [ns, totals] : source.evaluation->totals) {
    counts[{ns, "listed"}] = totals.topics.listed;
    counts[{ns, "loaded"}] = totals.topics.loaded;
    counts[{ns, "empty"}] = totals.topics.empty;
  }
  for (const auto& [name, ns] : source.snapshot->namespaces) {
    if (const auto listed = ns.evaluated_elsewhere + ns.untracked_topics) counts[{name, "listed"}] += listed;
    if (const auto untracked = ns.untracked_topics + ns.oversized_topics) counts[{name, "untracked"}] = untracked;
  }
  add_state_counts(out, source, counts);
}

template <auto field>
void topic_total(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->totals) out.add(source.namespace_labels(ns), totals.topics.*field);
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
    {"tidemark_subscriptions_muted",
     "Subscriptions in tidemark_subscriptions that raise no alert because they are silenced or protected.",
     subscription_counts<true>},
    {"tidemark_subscription_cursors", "Subscriptions by state, counted once per partition.", cursor_counts},
    {"tidemark_subscription_growth_per_second",
     "Growth rate of the number of subscriptions without a consumer. Absent until a trend is established.",
     subscription_growth},
    {"tidemark_topics",
     "Topics and partitions that are listed, loaded, empty, or untracked because of memory.max_bytes.", topic_counts},
    {"tidemark_namespace_consumers", "Consumers connected to durable subscriptions, counted once per partition.",
     topic_total<&model::TopicTotals::consumers>},
    {"tidemark_namespace_publish_bytes_per_second",
     "Publish throughput, estimated from each topic's publish rate and average message size.",
     topic_total<&model::TopicTotals::published_bytes_per_second>},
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
    {"tidemark_namespace_removed_freed_bytes",
     "Bytes freed so far by the abandoned and unused subscriptions deleted in the last 24 hours.",
     removed_bytes<&model::RemovedCursor::freed_bytes>},
    {"tidemark_oldest_abandoned_timestamp_seconds",
     "Time of the last activity of the oldest abandoned subscription that is neither silenced nor protected.",
     oldest_abandoned},
});

}  // namespace

std::span<const FamilyDefinition> namespace_families() { return kNamespaceFamilies; }

}  // namespace tidemark::report
