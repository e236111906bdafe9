#pragma once
// The one definition of a subscription on a partitioned topic, and the one way to select subscriptions and cursors.

#include <compare>
#include <string>
#include <string_view>

#include "model/finding.h"

namespace tidemark::results {

// A durable cursor, merged across the partitions of its topic. It is the verdict of the worst partition, whose name is
// in `topic`, except that consumers, entries and bytes are sums over all partitions. Sums leave out unknown values.
// It has a `tie` if any part of its reclaimable bytes depends on removing other cursors.
using Subscription = model::CursorVerdict;

// Returns the name of the subscription's topic, without "-partition-N".
inline std::string_view topic_of(const Subscription& subscription) {
  return model::without_partition(subscription.topic);
}

// Returns the name group of a subscription that is abandoned, unused or idle. Otherwise returns an empty string.
std::string_view group_of(const Subscription& subscription);

// Returns `greater` if `a` needs attention before `b`. Findings that are not muted come first, then the worse state,
// and then the larger size.
std::weak_ordering compare_urgency(const Subscription& a, const Subscription& b);

// Merges the cursors of one subscription. The worst partition is the one in the worst state, then one that is not
// muted, and then the one that pins the most bytes.
struct PartitionMerger {
  void add(const model::CursorVerdict& partition);

  Subscription merged;
  model::OptionalInt64 worst_pinned_bytes;
};

// Selects cursors or subscriptions. An unset member does not filter.
struct Filter {
  // Checks the members that depend only on the name of a topic or partition.
  bool matches_topic(std::string_view topic_name) const;
  // Checks `name` and `search`.
  bool matches_names(std::string_view topic_name, std::string_view cursor) const;
  bool matches(const model::CursorVerdict& verdict) const;

  std::string tenant = {};
  std::string ns = {};
  std::string topic = {};  // the name of a partitioned topic matches all its partitions
  std::string name = {};   // of the cursor
  // Text in the topic or cursor name, in any case. An asterisk matches any text, so a group name finds its members.
  std::string search = {};
  model::StateSet states = {};            // compared with counted_state()
  model::StateSet partition_states = {};  // selects subscriptions that are in one of these states on any partition
  std::string owner = {};
  std::string group = {};  // see group_of()
  bool removable = false;  // see is_removable()
  // Selects the topics that have a partition in Evaluation::detailed_topics(), so that memory.max_bytes limits their
  // number.
  bool detailed = false;
};

// Selects the states that are findings.
inline Filter with_findings() { return {.states = model::StateSet::where(model::is_finding)}; }

}  // namespace tidemark::results
