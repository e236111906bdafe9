#pragma once
// Finds subscriptions in an evaluation, whether or not their topic's row is packed. Topics are unpacked one at a time,
// so memory use does not depend on the size of the cluster. The functions are thread-safe.

#include <bitset>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/web/query.h"
#include "formats/json/json_writer.h"
#include "model/finding.h"

namespace tidemark::daemon::web {

// A durable cursor, merged across the partitions of its topic. The counts are sums.
struct Subscription {
  model::CursorVerdict worst;  // the partition in the worst state
  std::int64_t partitions = 0;
  std::int64_t members = 1;           // more than 1 if it stands for a name group
  std::int64_t members_in_state = 1;  // the members that are in state()
  bool has_leftover_partition = false;
  std::optional<std::int64_t> consumers;
  std::optional<std::int64_t> backlog_entries;
  std::optional<std::int64_t> pinned_bytes;
  std::optional<std::int64_t> reclaimable_bytes;  // counts only partitions that are candidates for cleanup

  void add(const model::CursorVerdict& partition);
  model::State state() const { return counted_state(worst); }
  std::string_view topic() const { return model::without_partition(worst.topic); }
  std::string_view ns() const;
  // Returns the name group, or an empty string unless the subscription is abandoned, unused or idle.
  std::string_view group() const;
};

// Empty members match every subscription.
struct SubscriptionFilter {
  static SubscriptionFilter read(Query& query);
  // Selects the states that are findings.
  static SubscriptionFilter with_findings();

  std::string search;
  std::bitset<model::kStates.size()> states;
  std::string ns;
  std::string topic;  // without "-partition-N"
  std::string owner;
  std::string group;
  bool skip_packed_rows = false;  // visits only the topics in Evaluation::cursors
};

using Cursors = std::span<const model::CursorVerdict>;

// Visits the matching subscriptions. `visit_topic`, if set, first receives all cursors of each topic or partition that
// may have a match.
void for_each_subscription(const model::Evaluation& evaluation, const SubscriptionFilter& filter,
                           const std::function<void(const Subscription&)>& visit,
                           const std::function<void(Cursors)>& visit_topic = {});

// Visits the topic with this name and its partitions, in name order. The cursors are valid only during the call.
void for_each_partition(const model::Evaluation& evaluation, std::string_view topic,
                        const std::function<void(const model::TopicRow&, Cursors)>& visit);

struct FoundSubscription {
  Subscription merged;
  std::vector<model::CursorVerdict> partitions;
  model::CursorVerdict selected;  // the partition that was asked for, or else the worst one
};

// `topic` may name a partition or a partitioned topic. Returns nullopt if it has no cursor with this name.
std::optional<FoundSubscription> find_subscription(const model::Evaluation& evaluation, std::string_view topic,
                                                   std::string_view name);

// Writes the `Subscription` object of docs/reference/openapi.yaml.
void write_subscription(formats::JsonWriter& json, const Subscription& subscription, TimeMs now);

}  // namespace tidemark::daemon::web
