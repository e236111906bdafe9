#pragma once
// Totals of pinned and reclaimable bytes. The cursors of a topic pin the same messages, so each topic counts once.
// "Leftovers" are abandoned and unused subscriptions that are neither silenced nor protected. An empty total means
// unknown.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "model/finding.h"
#include "report/logical.h"

namespace tidemark::report {

struct TopicSum : model::PinnedTotals {
  std::string_view topic;
  TopicLocation location;
};

// `cursors` are the verdicts of one topic. They must not be empty and must outlive the result.
TopicSum sum_of_topic(std::span<const model::CursorVerdict> cursors);

struct NamespaceSum : model::PinnedTotals {
  std::string_view tenant;
};

// Totals for subscriptions that have no consumer and whose names differ only in a generated part.
struct GroupSum {
  std::string_view tenant;
  std::optional<std::int64_t> pinned_bytes;
  // Lower bound on the bytes freed by deleting the group's leftovers.
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
};

// Identifies a group of similarly named subscriptions as (namespace, group name).
using GroupKey = std::pair<std::string_view, std::string_view>;

// Returns what one topic adds to each group. `cursors` must not be empty and must outlive the result.
std::map<GroupKey, GroupSum> group_sums_of_topic(std::span<const model::CursorVerdict> cursors);

// Bytes that a cluster's cursors retain (pinned) and that cleanup would free (reclaimable). The names point into an
// Evaluation, which must outlive this object.
struct Sums : model::PinnedTotals {
  std::vector<TopicSum> topics;  // The topics in Evaluation::cursors, sorted by name.
  std::map<std::string_view, NamespaceSum> namespaces;
  std::map<GroupKey, GroupSum> groups;
};

// Computes the totals per topic, namespace and group. `evaluation.cursors` must be sorted by topic.
Sums sum_up(const model::Evaluation& evaluation);

}  // namespace tidemark::report
