// Metrics for bookies, and for the freshness and completeness of the last poll.
#include <algorithm>
#include <array>
#include <string>

#include "detect/rules/disk/disks.h"
#include "detect/storage/backlog_growth.h"
#include "detect/storage/topic_storage.h"
#include "model/policies.h"
#include "report/metrics/metric_families.h"

namespace tidemark::report {
namespace {

void bookie_up(Samples& out, const MetricSource& source) {
  for (const auto& bookie : source.snapshot->bookies)
    out.add(source.cluster.with("bookie", bookie.name), bookie.reachable);
}

void bookie_state(Samples& out, const MetricSource& source) {
  for (const auto& bookie : source.snapshot->bookies) {
    if (bookie.state() != model::BookieState::kNotResponding)
      out.add(source.cluster.with("bookie", bookie.name), bookie.status);
  }
}

LabelSet disk_labels(const MetricSource& source, std::string_view bookie, std::string_view dir) {
  return source.cluster.with("bookie", bookie).with("dir", dir);
}

void disk_usage(Samples& out, const MetricSource& source) {
  for (const auto& bookie : source.snapshot->bookies) {
    for (const auto& [dir, ratio] : detect::all_directories(bookie))
      out.add(disk_labels(source, bookie.name, dir), ratio);
  }
}

void disk_limit(Samples& out, const MetricSource& source) {
  for (const auto& bookie : source.snapshot->bookies) {
    for (const auto& [dir, ratio] : detect::all_directories(bookie))
      out.add(disk_labels(source, bookie.name, dir), detect::usage_limit_of(bookie));
  }
}

void disk_slope(Samples& out, const MetricSource& source) {
  for (const auto& disk : source.evaluation->disks)
    out.add(disk_labels(source, disk.bookie, disk.dir), disk.per_day / kSecondsPerDay);
}

void disk_full_time(Samples& out, const MetricSource& source) {
  for (const auto& disk : source.evaluation->disks) {
    const auto labels = disk_labels(source, disk.bookie, disk.dir);
    out.add(labels.with("bound", "earliest"), seconds(disk.full_earliest_ms));
    out.add(labels.with("bound", "expected"), seconds(disk.full_ms));
    out.add(labels.with("bound", "latest"), seconds(disk.full_latest_ms));
  }
}

void disk_used(Samples& out, const MetricSource& source) {
  if (source.awaits_sizes()) return;
  const auto& storage = source.evaluation->storage;
  const auto& disks = storage.disks ? storage.disks : storage.shared_disks;
  const auto& topics = source.evaluation->totals().topics;
  if (!disks && !source.snapshot->scope.is_whole_cluster())
    out.add(source.cluster.with("part", "topics"), storage.measured(topics.disk_bytes()).at_least());
  if (!disks) return;
  out.add(source.cluster.with("part", "topics"), disks->topic_bytes.at_least());
  out.add(source.cluster.with("part", "deleted"), disks->deleted_bytes);
  out.add(source.cluster.with("part", "unreferenced"), disks->unreferenced_bytes);
  out.add(source.cluster.with("part", "remainder"), disks->remainder_bytes);
}

double per_second(const model::DiskGrowth& growth, std::int64_t bytes) {
  return growth.to_ms > growth.from_ms ? static_cast<double>(bytes) / seconds(growth.to_ms - growth.from_ms) : 0;
}

void growth_by_cause(Samples& out, const MetricSource& source) {
  const auto* growth = source.evaluation->cluster_growth();
  if (growth == nullptr) return;
  for (std::size_t i = 0; i < growth->by_cause.size(); ++i) {
    const auto cause = model::name_of(static_cast<model::GrowthCause>(i));
    out.add(source.cluster.with("cause", cause), per_second(*growth, growth->by_cause.at(i)));
  }
}

void growth_by_namespace(Samples& out, const MetricSource& source) {
  const auto* growth = source.evaluation->cluster_growth();
  if (growth == nullptr) return;
  for (const auto& entry : growth->namespaces)
    out.add(source.namespace_labels(entry.ns), per_second(*growth, entry.bytes));
}

// No shard or sidecar sees all backlogs, so the alerting rules add up this rate to forecast the disks without history.
void backlog_growth(Samples& out, const MetricSource& source) {
  double bytes = 0;
  for (const auto& topic : source.evaluation->detailed_topics()) {
    const auto* slowest = detect::slowest_cursor(topic->cursors);
    if (slowest == nullptr || !slowest->growth_bytes_per_day) continue;
    const auto copies = model::write_quorum_of(*source.snapshot, *topic->view).value.value_or(1);
    bytes += std::max(1.0, static_cast<double>(copies)) *
             detect::expected_growth(*source.snapshot, *topic->view, *slowest, detect::kForecastNotice);
  }
  out.add(source.cluster, bytes / seconds(detect::kForecastNotice.count()));
}

void shards(Samples& out, const MetricSource& source) {
  const auto& scope = source.snapshot->scope;
  if (scope.mode != model::DeploymentMode::kCluster) return;
  out.add(source.cluster.with("shard", std::to_string(scope.shard.index)), scope.shard.count);
}

void snapshot_time(Samples& out, const MetricSource& source) {
  if (source.snapshot->reached_ms != 0) out.add(source.cluster, seconds(source.snapshot->reached_ms));
}

// Exports whether each broker is up. A sidecar connects to "localhost", so it uses the broker's host name as the label
// instead.
void broker_up(Samples& out, const MetricSource& source) {
  const auto& local_broker = source.snapshot->scope.broker;
  for (const auto& broker : source.snapshot->brokers) {
    out.add(source.cluster.with("broker", local_broker.empty() ? broker.name : local_broker),
            broker.reachable && !broker.partial);
  }
}

void stale_topics(Samples& out, const MetricSource& source) {
  out.add(source.cluster, source.evaluation->totals().pinned.stale_topics);
}

void memory_limited_topics(Samples& out, const MetricSource& source) {
  const auto omitted = source.evaluation->omitted.topics;
  const auto deferred = source.snapshot->deferred_inspections;
  out.add(source.cluster.with("effect", "findings_omitted"), omitted);
  out.add(source.cluster.with("effect", "not_inspected"), deferred);
}

constexpr auto kBookieFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_bookie_up",
     "1 if the last poll read the bookie's metrics. If 0, its disk series keep their last known values.", bookie_up},
    {"tidemark_bookie_state",
     "State of the bookie: 1 writable, 0 read-only, -1 unregistered. Absent if a writable bookie stops responding.",
     bookie_state},
    {"tidemark_bookie_dir_usage_ratio",
     "Disk usage of a ledger or index directory, from 0 to 1. Index directories have the prefix index: in dir.",
     disk_usage},
    {"tidemark_bookie_dir_usage_limit_ratio", "Disk usage at which a directory counts as full.", disk_limit},
    {"tidemark_bookie_dir_usage_slope_per_second",
     "Trend of tidemark_bookie_dir_usage_ratio. Absent while the history is too short.", disk_slope},
    {"tidemark_bookie_full_timestamp_seconds",
     "Earliest, expected and latest time when a growing ledger or index directory reaches its usage limit.",
     disk_full_time},
    {"tidemark_disk_used_bytes",
     "Used space of all ledger disks: all copies of topic data, deleted data that awaits compaction, unreferenced "
     "data that is live but in no topic, and the remainder, which includes the topics of other shards or sidecars.",
     disk_used},
    {"tidemark_disk_growth_bytes_per_second",
     "Disk growth of all bookies by cause, including replicas. Absent while usage is not growing.", growth_by_cause},
    {"tidemark_namespace_disk_growth_bytes_per_second",
     "Part of tidemark_disk_growth_bytes_per_second that the namespace causes.", growth_by_namespace},
    {"tidemark_backlog_growth_bytes_per_second",
     "Mean growth expected in the next ten days of the old backlogs whose ledgers were read, including replicas.",
     backlog_growth},
});

constexpr auto kPollFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_broker_up", "1 if the last poll read the broker's topic stats completely.", broker_up},
    {"tidemark_topics_stale", "Topics with a cursor that keeps its previous state because fresh stats are missing.",
     stale_topics},
    {"tidemark_inspection_queue_length", "Queued reads of a topic's cursor positions or stored metadata.",
     [](auto& out, const auto& source) { out.add(source.cluster, source.snapshot->inspection_queue_length); }},
    {"tidemark_clock_offset_seconds", "Broker time minus local time, measured from HTTP Date headers.",
     [](auto& out, const auto& source) { out.add(source.cluster, seconds(source.snapshot->clock_offset.count())); }},
    {"tidemark_memory_limited_topics",
     "Topics that are not inspected, or whose findings are only counted, because of memory.max_bytes.",
     memory_limited_topics},
    {"tidemark_series_suppressed",
     "Cursors with a finding that have no tidemark_cursor series because of metrics.max_cursor_series.",
     [](auto& out, const auto& source) { out.add(source.cluster, source.suppressed_cursors); }},
    {"tidemark_topics_loaded_total", "Topic loads that Tidemark's requests may have caused.",
     [](auto& out, const auto& source) { out.add(source.cluster, source.snapshot->triggered_topic_loads); }},
});

constexpr auto kFreshnessFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_snapshot_timestamp_seconds", "Start time of the last completed poll in which a broker responded.",
     snapshot_time},
    {"tidemark_poll_interval_seconds", "Configured poll interval.",
     [](auto& out, const auto& source) { out.add(source.cluster, seconds(source.snapshot->interval.count())); }},
    {"tidemark_shards", "Configured number of shards. Absent in the sidecar modes.", shards},
});

}  // namespace

std::span<const FamilyDefinition> bookie_families() { return kBookieFamilies; }
std::span<const FamilyDefinition> poll_families() { return kPollFamilies; }
std::span<const FamilyDefinition> freshness_families() { return kFreshnessFamilies; }

}  // namespace tidemark::report
