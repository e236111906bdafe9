#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "results/evaluation.h"

namespace tidemark::results {

// The subscriptions of a namespace that have no consumer and whose names differ only in a generated part. The names
// point into an Evaluation.
struct Group {
  static constexpr std::size_t kMaxTopics = 5;

  Subscription worst;  // the most urgent member; see compare_urgency()
  StateCounts members;
  std::size_t silenced = 0;
  std::size_t protected_members = 0;
  bool has_one_owner = true;  // all members have the owner of `worst`, or none has an owner
  model::Severity severity = model::Severity::kInfo;

  std::optional<Duration> min_age;
  std::optional<Duration> max_age;
  bool bounded = false;    // at least one member may be older than its reported age
  bool estimated = false;  // the age of at least one member is an unconfirmed estimate

  std::optional<std::int64_t> backlog_entries;
  std::optional<std::int64_t> backlog_age_ms;  // of the member with the oldest backlog
  // Members on the same topic pin the same messages, so each topic counts once. `reclaimable_bytes` is a lower bound on
  // what deleting the removable members frees.
  PinnedTotals pinned;
  std::size_t topics = 0;
  // The pinned bytes and names of up to kMaxTopics topics, largest first.
  std::vector<std::pair<std::optional<std::int64_t>, std::string_view>> largest_topics;
};

using GroupKey = std::pair<std::string_view, std::string>;  // namespace and group name

// Returns the groups of the subscriptions that match `filter`. A group may have a single member. At most `max_groups`
// groups are created. `ungrouped`, if set, is called for each matching subscription that is in none of them.
// Thread-safe.
std::map<GroupKey, Group> find_groups(const Evaluation& evaluation, const Filter& filter,
                                      const std::function<void(const Subscription&)>& ungrouped = {},
                                      std::size_t max_groups = SIZE_MAX);

}  // namespace tidemark::results
