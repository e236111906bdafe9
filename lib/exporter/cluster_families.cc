// Metrics for bookies, and for the freshness and completeness of the last poll.
#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <string>

#include "exporter/metric_families.h"

namespace tidemark::exporter {
namespace {

void export_bookie_up(Samples& out, const MetricSource& source) {
  for (const auto& bookie : source.snapshot->bookies)
    out.add(source.cluster.with("bookie", bookie.name), bookie.reachable);
}

void export_bookie_state(Samples& out, const MetricSource& source) {
  for (const auto& bookie : source.snapshot->bookies) {
    if (bookie.state() != model::BookieState::kNotResponding)
      out.add(source.cluster.with("bookie", bookie.name), bookie.status);
  }
}

LabelSet disk_labels(const MetricSource& source, std::string_view bookie, std::string_view dir) {
  return source.cluster.with("bookie", bookie).with("dir", dir);
}

template <auto field>
void export_disk_field(Samples& out, const MetricSource& source) {
  for (const results::BookieDisks& disks : source.evaluation->measured_disks.bookies) {
    for (const results::Disk& disk : disks.directories)
      out.add(disk_labels(source, disk.bookie, disk.dir), disk.*field);
  }
}

void export_disk_usage_slope(Samples& out, const MetricSource& source) {
  for (const auto& disk : source.evaluation->disks) {
    if (disk.is_known()) out.add(disk_labels(source, disk.bookie, disk.dir), disk.per_day / kSecondsPerDay);
  }
}

void export_disk_full_time(Samples& out, const MetricSource& source) {
  for (const auto& disk : source.evaluation->disks)
    out.add(disk_labels(source, disk.bookie, disk.dir), seconds(disk.full_ms));
}

void export_disk_used_bytes(Samples& out, const MetricSource& source) {
  if (source.evaluation->storage.is_first_pass) return;
  const auto& storage = source.evaluation->storage;
  const auto& disks = storage.disks ? storage.disks : storage.shared_disks;
  const auto& topics = source.evaluation->totals().topics;
  if (!disks && source.snapshot->shard.count > 1)
    out.add(source.cluster.with("part", "topics"), storage.measured(topics.disk_bytes()).at_least());
  if (!disks) return;
  out.add(source.cluster.with("part", "topics"), disks->topic_bytes.at_least());
  out.add(source.cluster.with("part", "deleted"), disks->deleted_bytes);
  out.add(source.cluster.with("part", "unreferenced"), disks->unreferenced_bytes);
  out.add(source.cluster.with("part", "remainder"), disks->remainder_bytes);
}

std::string_view category_label(model::Category category) {
  using model::Category;
  switch (category) {
    case Category::kNoConsumer:
      return "no_consumer";
    case Category::kStuck:
      return "stuck_cursor";
    case Category::kRecentlyUsed:
      return "recently_used";
    case Category::kBacklog:
      return "backlog";
    case Category::kKept:
      return "silenced_or_protected";
    case Category::kRetention:
      return "retention";
    case Category::kFailedOffload:
      return "not_offloaded";
    case Category::kAcknowledged:
      return "acknowledged";
    case Category::kCompacted:
      return "compacted_topics";
    case Category::kDeleted:
      return "deleted_data";
    case Category::kNoTopic:
      return "unreferenced";
    case Category::kUnread:
      return "unknown";
    case Category::kOther:
      break;
  }
  return "remainder";
}

// Assumes that the topics of a namespace need the same disk space for each stored byte.
void export_disk_bytes_by_category(Samples& out, const MetricSource& source) {
  const results::Evaluation& evaluation = *source.evaluation;
  if (evaluation.storage.is_first_pass) return;
  std::map<model::Category, std::int64_t> sums;
  for (const auto& [ns, totals] : evaluation.namespaces()) {
    for (const model::CauseDescriptor& one : model::kCauses | std::views::take(model::kTopicCauseCount))
      sums[one.category] += totals.topics.disk_bytes(one.cause);
  }
  for (const results::OutsideBytes& row : evaluation.storage.outside_topics)
    sums[category_of(row.cause)] += row.disk_bytes;
  for (const auto& [category, bytes] : sums) {
    if (bytes > 0) out.add(source.cluster.with("category", category_label(category)), bytes);
  }
}

void export_growth_by_cause(Samples& out, const MetricSource& source) {
  const auto& evaluation = *source.evaluation;
  std::map<std::string_view, double> per_day;
  for (const model::CauseDescriptor& cause : model::kCauses | std::views::take(model::kTopicCauseCount)) {
    if (cause.growth != model::FindingCause::kNone) per_day[name_of(cause.growth)] = 0;
  }
  for (const auto& one : evaluation.growth.sources) {
    if (one.is_expected()) per_day[name_of(descriptor_of(one.cause).growth)] += one.bytes_per_day;
  }
  if (const std::optional<double> unexplained = evaluation.extra_growth.unexplained_bytes_per_day)
    per_day[name_of(model::FindingCause::kUnexplained)] = *unexplained;
  for (const auto& [cause, bytes] : per_day) out.add(source.cluster.with("cause", cause), bytes / kSecondsPerDay);
}

void export_growth_by_namespace(Samples& out, const MetricSource& source) {
  std::map<std::string_view, double> per_day;
  for (const auto& one : source.evaluation->growth.sources) {
    if (one.is_expected()) per_day[one.ns] += one.bytes_per_day;
  }
  for (const auto& [ns, bytes] : per_day) out.add(source.namespace_labels(ns), bytes / kSecondsPerDay);
}

void export_shard_count(Samples& out, const MetricSource& source) {
  const model::Shard& shard = source.snapshot->shard;
  out.add(source.cluster.with("shard", std::to_string(shard.index)), shard.count);
}

void export_last_poll_time(Samples& out, const MetricSource& source) {
  if (source.snapshot->reached_ms) out.add(source.cluster, seconds(source.snapshot->reached_ms));
}

void export_broker_up(Samples& out, const MetricSource& source) {
  for (const auto& broker : source.snapshot->brokers)
    out.add(source.cluster.with("broker", broker.name), broker.reachable && !broker.partial);
}

void export_failing_discovery_requests(Samples& out, const MetricSource& source) {
  for (const auto& [endpoint, count] : source.snapshot->failing_discovery_requests)
    out.add(source.cluster.with("endpoint", endpoint), count);
}

void export_stale_topic_count(Samples& out, const MetricSource& source) {
  out.add(source.cluster, source.evaluation->totals().pinned.stale_topics);
}

constexpr auto kBookieFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_bookie_up",
     "1 if the last poll read the bookie's metrics. If 0, its disk series keep their last known values.",
     export_bookie_up},
    {"tidemark_bookie_state",
     "State of the bookie: 1 writable, 0 read-only, -1 unregistered. Absent if a writable bookie stops responding.",
     export_bookie_state},
    {"tidemark_bookie_dir_usage_ratio",
     "Disk usage of a ledger or index directory, from 0 to 1. For an index directory, the label dir starts with "
     "'index:'.",
     export_disk_field<&results::Disk::usage>},
    {"tidemark_bookie_dir_usage_limit_ratio", "Disk usage at which a directory counts as full.",
     export_disk_field<&results::Disk::limit>},
    {"tidemark_bookie_dir_usage_slope_per_second",
     "Expected growth of tidemark_bookie_dir_usage_ratio. Absent if it cannot be forecast from the topics' growth or "
     "from the disk's usage history.",
     export_disk_usage_slope},
    {"tidemark_bookie_full_timestamp_seconds",
     "When a growing ledger or index directory is forecast to reach its usage limit.", export_disk_full_time},
    {"tidemark_disk_used_bytes",
     "Used space of all ledger disks, including replicas. The parts are topics, deleted (awaits compaction), "
     "unreferenced (ledgers of no topic) and remainder. The remainder includes excluded namespaces and other shards.",
     export_disk_used_bytes},
    {"tidemark_disk_category_bytes",
     "Used space, including replicas. Each category, such as no_consumer, is one bar in the chart of tidemark scan. "
     "With shards or without the "
     "bookies' metrics, the category remainder has no series.",
     export_disk_bytes_by_category},
    {"tidemark_disk_growth_bytes_per_second",
     "Mean disk growth expected in the next ten days by cause, including replicas.", export_growth_by_cause},
    {"tidemark_namespace_disk_growth_bytes_per_second",
     "Part of tidemark_disk_growth_bytes_per_second that the namespace causes.", export_growth_by_namespace},
});

constexpr auto kPollFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_broker_up", "1 if the last poll read the broker's topic stats completely.", export_broker_up},
    {"tidemark_discovery_requests_failing",
     "Requests for the cluster's brokers, bookies, namespaces, topics or settings whose latest attempt failed.",
     export_failing_discovery_requests},
    {"tidemark_topics_stale", "Topics with a cursor that keeps its previous state because fresh stats are missing.",
     export_stale_topic_count},
    {"tidemark_inspection_queue_length", "Queued reads of a topic's cursor positions or stored metadata.",
     [](auto& out, const auto& source) { out.add(source.cluster, source.snapshot->inspection_queue_length); }},
    {"tidemark_clock_offset_seconds", "Broker time minus local time, measured from HTTP Date headers.",
     [](auto& out, const auto& source) { out.add(source.cluster, seconds(source.snapshot->clock_offset.count())); }},
    {"tidemark_series_suppressed",
     "Cursors with a finding that have no tidemark_cursor series because of metrics.max_cursor_series.",
     [](auto& out, const auto& source) { out.add(source.cluster, source.suppressed_cursors); }},
});

constexpr auto kFreshnessFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_snapshot_timestamp_seconds", "Start time of the last completed poll in which a broker responded.",
     export_last_poll_time},
    {"tidemark_poll_interval_seconds", "Configured poll interval.",
     [](auto& out, const auto& source) { out.add(source.cluster, seconds(source.snapshot->interval.count())); }},
    {"tidemark_shards", "Configured number of shards.", export_shard_count},
});

}  // namespace

std::span<const FamilyDefinition> bookie_families() { return kBookieFamilies; }
std::span<const FamilyDefinition> poll_families() { return kPollFamilies; }
std::span<const FamilyDefinition> freshness_families() { return kFreshnessFamilies; }

}  // namespace tidemark::exporter
