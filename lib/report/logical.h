#pragma once
// Merges the per-partition cursors of a subscription into one logical subscription, which has the worst state and the
// total bytes of its partitions. Tables and metrics count logical subscriptions.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/finding.h"

namespace tidemark::report {

// True for the states in which no consumer is connected: abandoned, unused and idle.
bool is_consumerless(model::State state);

using model::is_worse;
using model::plus;

// True if partition `a` should represent its subscription instead of `b`. The worst state wins, then a partition that
// is not muted, and then the one that pins the most bytes.
bool represents_better(const model::CursorVerdict& a, const model::CursorVerdict& b);

// Returns the other cursors that must also be deleted to free this cursor's bytes. Long lists are truncated.
std::vector<std::string_view> tied_with(const model::CursorVerdict& verdict);

// The parts of a topic name, as views into that name. Tenant and namespace are empty if the name is invalid.
struct TopicLocation {
  std::string_view tenant;
  std::string_view ns;
  std::string_view parent;  // The topic name without "-partition-N".
};
TopicLocation location_of(std::string_view topic);

using model::OffloadedSum;

// A byte count split by where the data is stored. Both parts are empty if the total is unknown.
struct StorageSplit {
  std::optional<std::int64_t> bookie;
  std::optional<std::int64_t> offloaded;
};
inline StorageSplit split_storage(std::optional<std::int64_t> total, std::int64_t offloaded) {
  return total ? StorageSplit{*total - offloaded, offloaded} : StorageSplit{};
}

// A subscription merged across its partitions. It points into an Evaluation, which must outlive it.
struct LogicalSubscription {
  TopicLocation location;
  const model::CursorVerdict* worst = nullptr;  // The partition in the worst state.
  std::vector<const model::CursorVerdict*> partitions;
  model::State state = model::State::kUnknown;
  // A subscription's backlog and byte counts are sums over its partitions. Unknown values are left out.
  std::optional<std::int64_t> backlog_entries;
  std::optional<std::int64_t> pinned_bytes;
  std::optional<std::int64_t> reclaimable_bytes;
  std::optional<std::int64_t> topic_reclaimable_bytes;
  OffloadedSum offloaded;
};

// Returns the subscriptions in topic order. Readers are omitted because they do not pin storage.
std::vector<LogicalSubscription> logical_subscriptions(const model::Evaluation& evaluation);

}  // namespace tidemark::report
