#pragma once
// Definitions of the metrics that describe a Pulsar cluster. To add a metric, follow "Export a number" in
// docs/development/rules.md. Dashboards and alerts depend on the names.
// Never use the labels `cluster`, `namespace`, `type` or `owner`: scrape configurations commonly overwrite them.

#include <prometheus/client_metric.h>
#include <prometheus/metric_type.h>

#include <compare>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "exporter/cluster_metrics.h"
#include "exporter/notice_tickets.h"
#include "exporter/owned_groups.h"
#include "exporter/removal_counts.h"
#include "model/results/groups.h"

namespace tidemark::exporter {

// The labels of a Prometheus series. Immutable and cheap to copy: a set shares its labels with the set that it extends.
class LabelSet {
 public:
  using Label = prometheus::ClientMetric::Label;

  // Returns a set with one more label, with unprintable characters escaped. An empty value adds no label.
  LabelSet with(std::string_view name, std::string_view value) const;
  // Like with(), but leaves backslashes as they are. Use it for text that a person reads or pastes, and not for a name.
  LabelSet with_text(std::string_view name, std::string_view text) const;
  // Overwrites `labels` with this set's labels in the order they were added, and reuses the memory of its strings.
  void copy_to(std::vector<Label>& labels) const;
  std::size_t hash() const { return hash_; }
  // Orders sets by their number of labels, and then by the labels in the order they were added.
  std::strong_ordering operator<=>(const LabelSet& other) const;

 private:
  struct Node;
  LabelSet with_escaped(std::string_view name, std::string value) const;

  std::shared_ptr<const Node> last_label_;
  std::size_t size_ = 0;
  std::size_t hash_ = 0;
};

// Collects the samples of one family.
struct Samples {
  // Hash of the family's name and of the samples added so far. It detects a family that is unchanged since the last
  // poll.
  std::size_t hash = 0;
  std::vector<std::pair<LabelSet, double>> values = {};

  void add(const LabelSet& set, double value);
  template <class Number>
  void add(const LabelSet& set, Number value) {
    add(set, static_cast<double>(value));
  }
  // Adds a sample with the labels in `set`, unless `value` is empty.
  template <class Number>
  void add(const LabelSet& set, std::optional<Number> value) {
    if (value) add(set, *value);
  }
};

// What is exported about a group of subscriptions.
struct GroupValues : results::PinnedTotals {
  std::optional<std::int64_t> backlog_age_ms;
};

// The input for one cluster's metrics: its last poll result (not owned), and the objects that get their own series.
struct MetricSource {
  const model::Snapshot* snapshot = nullptr;
  const results::Evaluation* evaluation = nullptr;
  MetricLimits limits;
  // The `pulsar_cluster` label, which every series has.
  LabelSet cluster;

  // The cursors and subscription groups that get their own Prometheus series, with their labels. `topics` owns the
  // objects that `cursors` points to.
  std::vector<std::pair<const model::CursorVerdict*, LabelSet>> cursors;
  std::map<std::string_view, results::TopicPtr> topics;
  std::map<results::GroupKey, std::pair<GroupValues, LabelSet>> groups;
  OwnedGroups owned_groups;
  std::vector<NoticeTicket> notice_tickets;
  RemovalsByOwner removals;
  // Number of cursors with a finding that get no series of their own because of metrics.max_cursor_series.
  std::size_t suppressed_cursors = 0;

  // Returns the cluster, tenant and namespace labels for "tenant/namespace".
  LabelSet namespace_labels(std::string_view ns) const;
};

// Defines a family of Prometheus gauges or counters.
struct FamilyDefinition {
  std::string_view name;
  std::string_view help;
  void (*collect)(Samples& out, const MetricSource& source);
  prometheus::MetricType type = prometheus::MetricType::Gauge;
};

std::span<const FamilyDefinition> finding_families();
std::span<const FamilyDefinition> cursor_families();
std::span<const FamilyDefinition> removal_families();
std::span<const FamilyDefinition> namespace_families();
std::span<const FamilyDefinition> bookie_families();
std::span<const FamilyDefinition> poll_families();
// Returns the metrics that tell how old the last poll is. They are exported even after the poll result expires, so that
// alerts can detect stale data.
std::span<const FamilyDefinition> freshness_families();

inline constexpr double kSecondsPerDay = 86400;
inline double seconds(TimeMs ms) { return static_cast<double>(ms) / 1000; }
inline std::optional<double> seconds(std::optional<std::int64_t> length_ms) {
  return length_ms ? std::optional(seconds(*length_ms)) : std::nullopt;
}
inline std::optional<double> seconds(OptionalTime ms) { return ms ? std::optional(seconds(*ms)) : std::nullopt; }

}  // namespace tidemark::exporter
