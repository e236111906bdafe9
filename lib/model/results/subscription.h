#pragma once
// Merges a subscription's cursors across partitions, and filters subscriptions and cursors.

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "model/finding.h"
#include "model/selection.h"

namespace tidemark::results {

// A durable cursor, merged across the partitions of its topic. It is the verdict of the worst partition, whose name is
// in `topic`, with these differences:
//   - Consumers, entries and bytes are sums over all partitions. Sums leave out unknown values.
//   - It has a `silence` or `protection` if any partition has one, because cleanup removes all partitions or none.
//   - It has a `tie` if, on any partition, another cursor needs the ledgers that it would free.
//   - Its `cause` considers all partitions, because a subscription is repaired or removed as a whole.
//   - Its `group` and `origin` are those of the partition that shows the most of its use.
using Subscription = model::CursorVerdict;

// Returns the name of the subscription's topic, without "-partition-N".
inline std::string_view topic_of(const Subscription& subscription) {
  return model::without_partition(subscription.topic);
}

// Returns what model::Selection::contains() needs to know of the subscription.
model::SelectionSubject subject_of(const Subscription& subscription);

// Returns the name of the subscription's group, such as "web-*". Only subscriptions without a consumer or with an
// unreachable broker are grouped. Returns "" for all others.
std::string_view group_of(const Subscription& subscription);

// Returns `greater` if `a` needs attention before `b`. Findings that are not muted come first, then the worse state,
// and then the larger size.
std::weak_ordering compare_urgency(const Subscription& a, const Subscription& b);

// Merges the cursors of one subscription. The partition with the worst state represents it. Among equal states, the
// higher severity wins, then model::is_notable(), and then the most pinned bytes.
struct PartitionMerger {
  void add(const model::CursorVerdict& partition);

  Subscription merged;
  model::OptionalInt64 worst_pinned_bytes;  // the pinned bytes of the worst partition alone; `merged` has the sum
  std::optional<std::int64_t> group_rank;   // of the partition that gave `merged` its group
};

// Selects cursors or subscriptions. An unset member does not filter.
struct Filter {
  // True if the topic or partition passes the `tenant`, `ns` and `topic` filters.
  bool matches_topic(std::string_view topic_name) const;
  bool matches(const model::CursorVerdict& verdict) const;

  std::string tenant = {};
  std::string ns = {};
  std::string topic = {};  // the name of a partitioned topic matches all its partitions
  std::string name = {};   // the name of the cursor
  // Words to find in the topic, the cursor name or the owner, ignoring case. An asterisk matches any text, as in the
  // group name "web-*". The name of a partition matches its whole topic.
  std::string search = {};
  model::StateSet states = {};            // compared with last_known_state()
  model::StateSet partition_states = {};  // selects subscriptions that are in one of these states on any partition
  std::string owner = {};
  std::string group = {};  // a group name such as "web-*"; see model::is_group_named()
  bool notable = false;    // selects only the cursors that appear in reports; see model::is_notable()
  const model::Selection* selection = nullptr;  // selects only the topics that it covers
  bool has_named_cause = false;  // selects only the cursors for whose cause model::names_cursor() is true
  bool leftovers = false;        // selects only the subscriptions for which model::may_be_leftover() is true
  std::optional<bool> has_owner = {};
};

// Returns a filter for the cursors whose state is reported as a finding, such as `abandoned` or `stalled`.
inline Filter with_findings() { return {.states = model::StateSet::where(model::is_finding)}; }

}  // namespace tidemark::results
