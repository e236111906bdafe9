#pragma once
// The sorted summary that the terminal table shows: subscription groups, then single subscriptions, then
// all other findings.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/finding.h"
#include "report/logical.h"
#include "report/sums.h"

namespace tidemark::report {

// Two or more subscriptions in a namespace that have no consumer and whose names differ only in a generated part.
struct GroupRow {
  std::string_view ns;
  std::string_view group;
  model::State state = model::State::kUnknown;  // The worst state of any subscription in the group.
  model::Severity severity = model::Severity::kInfo;
  model::Origin origin = model::Origin::kNamed;
  std::map<model::State, std::size_t> counts;
  std::size_t members = 0;
  std::vector<std::string_view> topics;  // The topic on which a member pins the most bytes comes first.
  std::size_t silenced = 0;              // Number of subscriptions in the group whose findings are silenced.
  std::size_t protected_members = 0;
  // The owner of all subscriptions in the group; empty unless they have the same one.
  std::optional<std::string_view> owner;
  bool bounded = false;    // True if the inactive time of any subscription in the group is only a lower bound.
  bool estimated = false;  // True if any of these times bridges a gap in Prometheus history.
  std::optional<Duration> min_age;
  std::optional<Duration> max_age;
  std::optional<std::int64_t> pinned_bytes;
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
};

struct SubscriptionRow {
  LogicalSubscription subscription;
  // Explains why the subscription is in its state. May contain untrusted names, so escape it for display.
  std::string reason;
};

// The summary shown in the terminal. It points into an Evaluation, which must outlive it.
struct Overview {
  std::vector<std::pair<model::State, std::size_t>> counts;  // Subscriptions per state, worst state first.
  std::size_t subscriptions = 0;
  std::optional<std::int64_t> pinned_bytes;
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
  bool pinned_complete = true;                   // False if pinned_bytes is only a lower bound.
  std::size_t unsized_topics = 0;                // Topics whose reclaimable bytes are unknown.
  std::map<model::State, std::size_t> internal;  // Broker-internal cursors with a finding, per state.
  std::vector<GroupRow> groups;
  std::vector<SubscriptionRow> rows;  // Subscriptions that have a finding and are not already counted in `groups`.
  // Findings that do not report a cursor state such as "abandoned".
  std::vector<const model::Finding*> findings;
};

// Groups and sorts the findings of an evaluation for display.
Overview overview_of(const model::Evaluation& evaluation);

}  // namespace tidemark::report
