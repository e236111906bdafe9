// Metrics aggregated by namespace. They cover all monitored topics, regardless of the cardinality limits.
#include <algorithm>
#include <array>
#include <cstdint>
#include <map>

#include "exporter/metric_families.h"

namespace tidemark::exporter {
namespace {

// Exports `counts` with a `state` label. Only the states that occur get a sample.
void export_counts_by_state(Samples& out, const LabelSet& labels, const results::StateCounts& counts) {
  for (const auto& state : model::kStates) {
    if (counts[state.state] != 0) out.add(labels.with("state", state.name), counts[state.state]);
  }
}

void export_subscription_counts(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    export_counts_by_state(out, source.namespace_labels(ns), totals.subscriptions.by_state);
}

void export_cursor_counts(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    export_counts_by_state(out, source.namespace_labels(ns), totals.cursors);
}

void export_topic_counts(Samples& out, const MetricSource& source) {
  std::map<std::pair<std::string_view, std::string_view>, std::int64_t> counts;  // by namespace and state
  for (const auto& [ns, totals] : source.evaluation->namespaces()) {
    counts[{ns, "listed"}] = totals.topics.listed;
    counts[{ns, "loaded"}] = totals.topics.loaded;
    counts[{ns, "empty"}] = totals.topics.empty;
    counts[{ns, "pending"}] = totals.topics.pending;
    counts[{ns, "unknown"}] = totals.topics.unreadable();
    if (totals.topics.inconclusive > 0) counts[{ns, "inconclusive"}] = totals.topics.inconclusive;
  }
  for (const auto& [name, ns] : source.snapshot->namespaces) {
    if (ns.untracked_topics > 0) counts[{name, "listed"}] += ns.untracked_topics;
    if (const auto untracked = ns.untracked_topics + ns.oversized_topics) counts[{name, "untracked"}] = untracked;
  }
  for (const auto& [key, count] : counts) out.add(source.namespace_labels(key.first).with("state", key.second), count);
}

template <auto field>
void export_topic_totals_field(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    out.add(source.namespace_labels(ns), totals.topics.*field);
}

// Exports one field of each namespace's totals of the storage that cursors keep from being deleted.
template <auto field>
void export_pinned_totals_field(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    out.add(source.namespace_labels(ns), totals.pinned.*field);
}

// Exports each namespace's pinned bytes on the bookies or in tiered storage, as `part` selects.
template <auto part>
void export_pinned_bytes_in_tier(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    out.add(source.namespace_labels(ns),
            results::split_storage(totals.pinned.pinned_bytes, totals.pinned.offloaded.pinned).*part);
}

template <auto part>
void export_reclaimable_bytes_in_tier(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    out.add(source.namespace_labels(ns),
            results::split_storage(totals.pinned.reclaimable_bytes, totals.pinned.offloaded.reclaimable).*part);
}

void export_oldest_abandoned_time(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    out.add(source.namespace_labels(ns), seconds(totals.pinned.oldest_abandoned_ms));
}

void export_bytes_by_cause(Samples& out, const LabelSet& labels, const results::StoredBytes& stored) {
  for (const auto& [name, bytes] : stored.by_size_name()) {
    if (bytes > 0) out.add(labels.with("cause", name), bytes);
  }
}

void export_storage_by_namespace(Samples& out, const MetricSource& source) {
  if (source.evaluation->storage.is_first_pass) return;
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    export_bytes_by_cause(out, source.namespace_labels(ns), totals.topics.stored);
}

void export_storage_by_owner(Samples& out, const MetricSource& source) {
  if (source.evaluation->storage.is_first_pass) return;
  constexpr std::size_t kMaxOwners = 100;  // limits the number of series, because clients can set any owner name
  results::StoredBytes others;
  std::size_t exported = 0;
  for (const auto& owner : source.evaluation->storage.owners) {
    if (!owner.name.empty() && ++exported <= kMaxOwners) {
      export_bytes_by_cause(out, source.cluster.with("subscription_owner", owner.name), owner.stored);
    } else {
      others += owner.stored;
    }
  }
  export_bytes_by_cause(out, source.cluster, others);
}

void export_unmeasured_topics(Samples& out, const MetricSource& source) {
  for (const auto& [ns, totals] : source.evaluation->namespaces())
    out.add(source.namespace_labels(ns), totals.topics.unknown_size + totals.topics.unknown_last_ledger);
}

constexpr auto kNamespaceFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_subscriptions",
     "Subscriptions by state. A subscription on a partitioned topic counts once, in its worst state.",
     export_subscription_counts},
    {"tidemark_subscription_cursors", "Subscriptions by state, counted once per partition.", export_cursor_counts},
    {"tidemark_topics",
     "Topics and partitions in each state. A topic can be in several states. The states are listed (in the namespace's "
     "topic list), loaded, empty, pending (not read yet), inconclusive (unloaded, and the metadata does not show the "
     "backlog), unknown (could not be read), and untracked (beyond memory.max_bytes).",
     export_topic_counts},
    {"tidemark_namespace_consumers", "Consumers connected to durable subscriptions, counted once per partition.",
     export_topic_totals_field<&results::TopicTotals::consumers>},
    {"tidemark_namespace_publish_bytes_per_second",
     "Publish throughput, estimated from each topic's publish rate and average message size.",
     export_topic_totals_field<&results::TopicTotals::published_bytes_per_second>},
    {"tidemark_namespace_pinned_bytes", "Bytes pinned by the slowest cursor of each topic in the namespace.",
     export_pinned_totals_field<&results::PinnedTotals::pinned_bytes>},
    {"tidemark_namespace_pinned_bookie_bytes", "Part of tidemark_namespace_pinned_bytes that is on the bookies.",
     export_pinned_bytes_in_tier<&results::StorageSplit::bookie>},
    {"tidemark_namespace_pinned_offloaded_bytes", "Part of tidemark_namespace_pinned_bytes that is in tiered storage.",
     export_pinned_bytes_in_tier<&results::StorageSplit::offloaded>},
    {"tidemark_namespace_reclaimable_bytes",
     "Bytes that removing the namespace's abandoned, unused and suspect subscriptions would free, counting one copy. "
     "Kept, silenced and protected subscriptions are assumed to stay. After a broker restart, a plan can omit some of "
     "these subscriptions for up to an hour, to give their consumers time to reconnect.",
     export_pinned_totals_field<&results::PinnedTotals::reclaimable_bytes>},
    {"tidemark_namespace_reclaimable_bookie_bytes",
     "Part of tidemark_namespace_reclaimable_bytes that is on the bookies.",
     export_reclaimable_bytes_in_tier<&results::StorageSplit::bookie>},
    {"tidemark_namespace_reclaimable_offloaded_bytes",
     "Part of tidemark_namespace_reclaimable_bytes that is in tiered storage.",
     export_reclaimable_bytes_in_tier<&results::StorageSplit::offloaded>},
    {"tidemark_namespace_storage_bytes", "Topic data on the bookies by the reason why it is stored, counting one copy.",
     export_storage_by_namespace},
    {"tidemark_namespace_unmeasured_topics",
     "Topics and partitions whose size in tidemark_namespace_storage_bytes is missing, partial or outdated.",
     export_unmeasured_topics},
    {"tidemark_owner_storage_bytes",
     "Like tidemark_namespace_storage_bytes, for the 100 largest owners. The data of other or unknown owners is "
     "summed in series without a subscription_owner label.",
     export_storage_by_owner},
    {"tidemark_oldest_abandoned_timestamp_seconds",
     "Estimated time of the last activity of the oldest abandoned subscription that is neither silenced nor protected.",
     export_oldest_abandoned_time},
});

}  // namespace

std::span<const FamilyDefinition> namespace_families() { return kNamespaceFamilies; }

}  // namespace tidemark::exporter
