#pragma once
// Totals of pinned and reclaimable bytes. The cursors of a topic pin the same messages, so each topic counts once.
// "Leftovers" are abandoned and unused subscriptions that are not silenced. An empty total means unknown.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "model/finding.h"
#include "report/logical.h"

namespace tidemark::report {

struct TopicSum {
  std::string_view topic;
  TopicLocation location;
  std::size_t subscriptions = 0;             // Durable subscriptions, excluding internal cursors.
  std::optional<std::int64_t> pinned_bytes;  // Bytes pinned by the slowest cursor.
  // Bytes freed by deleting the topic's abandoned and unused subscriptions, except silenced ones.
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
  bool has_leftovers = false;
  bool pinned_complete = true;  // False if the pinned bytes of an unhealthy cursor are unknown.
  bool stale = false;           // True if the broker stats for any durable cursor of this topic are out of date.
};

struct NamespaceSum {
  std::string_view tenant;
  std::optional<std::int64_t> pinned_bytes;
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
  std::optional<TimeMs> oldest_abandoned_ms;  // Last activity of the oldest abandoned subscription.
};

// Totals for subscriptions that have no consumer and whose names differ only in a generated part.
struct GroupSum {
  std::string_view tenant;
  std::optional<std::int64_t> pinned_bytes;
  // Lower bound on the bytes freed by deleting the group's abandoned and unused subscriptions, except silenced ones.
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
};

// Identifies a group of similarly named subscriptions as (namespace, group name).
using GroupKey = std::pair<std::string_view, std::string_view>;

// Bytes that a cluster's cursors retain (pinned) and that cleanup would free (reclaimable). The names point into an
// Evaluation, which must outlive this object.
struct Sums {
  std::vector<TopicSum> topics;  // Topics that have cursors, sorted by name.
  std::map<std::string_view, NamespaceSum> namespaces;
  std::map<GroupKey, GroupSum> groups;
  std::optional<std::int64_t> pinned_bytes;
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
  bool pinned_complete = true;  // False if pinned_bytes is only a lower bound.
  // Number of topics that have subscriptions to clean up but whose reclaimable bytes are unknown.
  std::size_t unsized_topics = 0;
};

// Computes the totals per topic, namespace and group. `evaluation.cursors` must be sorted by topic.
Sums sum_up(const model::Evaluation& evaluation);

}  // namespace tidemark::report
