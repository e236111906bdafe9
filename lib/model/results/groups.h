#pragma once
// The groups of subscriptions that the scan, `explain`, the web UI and the cleanup plan show. Sizes are logical bytes
// (one replica). The functions are thread-safe, and their results point into the Evaluation.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/results/evaluation.h"

namespace tidemark::results {

// The other groups that pin some of a group's ledgers, directly or through a third group.
struct Overlap {
  static constexpr std::size_t kMaxNames = 3;

  std::vector<std::string> names;  // the names of up to kMaxNames overlapping groups
  std::size_t count = 0;
  std::int64_t joint_bytes = 0;  // bytes freed by removing this group and all overlapping groups
};

// The subscriptions of a namespace that have no consumer and whose names differ only in a generated part.
struct Group {
  static constexpr std::size_t kMaxTopics = 5;

  // Returns the group's name pattern, such as "web-*". For a group with one subscription, returns the subscription's
  // name, unless that name could be mistaken for a pattern.
  std::string_view name() const;
  // Returns the owner that all members have, or an empty string.
  std::string common_owner() const { return owners.size() == 1 ? owners.begin()->value_or("") : ""; }
  // Returns the known part of `frees`, or nullopt if there is none.
  std::optional<std::int64_t> frees_bytes() const {
    return frees && (frees->known || frees->bytes > 0) ? std::optional(frees->bytes) : std::nullopt;
  }

  Subscription worst;              // the most urgent member; see compare_urgency()
  StateCounts members;             // the number of members in each state
  std::size_t listed = 0;          // members that the cleanup plan lists; see GroupQuery::is_listed
  std::size_t listed_by_name = 0;  // see GroupQuery::is_listed_by_name
  // The number of idle or suspect members that the plan does not list, although they are not silenced or protected.
  std::size_t unlisted_idle = 0;
  std::size_t silenced = 0;
  std::size_t protected_members = 0;
  std::size_t announced = 0;                    // the members that a removal notice covers
  OptionalTime notice_due_ms;                   // the earliest Subscription::notice_due_ms among them
  std::set<std::optional<std::string>> owners;  // an empty element stands for the members without a known owner
  model::Severity severity = model::Severity::kInfo;

  // These three fields and `backlog_age_ms` describe the members that are in the state of `worst`.
  std::optional<Duration> min_age;
  std::optional<Duration> max_age;
  bool estimated = false;  // the age of at least one member is an unconfirmed estimate

  std::optional<std::int64_t> backlog_entries;
  std::optional<std::int64_t> backlog_age_ms;  // the age of the oldest backlog
  OptionalTime newest_created_ms;              // of any member
  // The storage that the members pin. Data that several members pin is counted once.
  PinnedTotals pinned;
  std::optional<std::int64_t> growth_bytes_per_day;  // backlog growth, summed over the topics where it is known
  std::size_t topics = 0;
  // The pinned bytes and names of up to kMaxTopics topics, largest first.
  std::vector<std::pair<std::optional<std::int64_t>, std::string_view>> largest_topics;

  // The fields below are set by ranked_groups(), but not by find_groups().

  // What removing only the members that the plan lists frees. If it lists none, those that a plan for the group's name
  // lists count instead. Empty if neither lists any.
  std::optional<model::FreedStorage> frees;
  std::optional<Overlap> overlap;
  // The size by which groups are sorted: `frees`, plus the bytes that are freed only if the overlapping groups
  // are removed too. Falls back to the pinned bytes if the freed bytes are unknown.
  std::int64_t rank_bytes = 0;
};

using GroupKey = std::pair<std::string_view, std::string>;  // namespace and GroupQuery::key_of

// Selects the subscriptions that find_groups() considers, and how it groups them.
struct GroupQuery {
  Filter filter = {};
  // If set, it is called for each matching subscription that is in no group.
  std::function<void(const Subscription&)> ungrouped = {};
  std::size_t max_groups = SIZE_MAX;
  // The planner's decisions; see plan::Removable. They select the members that the default plan lists, and those that a
  // plan for their name lists.
  std::function<bool(const Subscription&)> is_listed = [](const auto&) { return false; };
  std::function<bool(const Subscription&)> is_listed_by_name = is_listed;
  // Subscriptions of a namespace that have the same key form a group. An empty key means no group.
  std::function<std::string(const Subscription&)> key_of = [](const auto& one) { return std::string(group_of(one)); };
};

// Returns the groups of the matching subscriptions. A group may have a single member.
std::map<GroupKey, Group> find_groups(const Evaluation& evaluation, const GroupQuery& query);

// Like find_groups(), but also measures the groups' sizes and overlaps. Returns the largest group first.
std::vector<Group> ranked_groups(const Evaluation& evaluation, const GroupQuery& query);

// Describes a subscription that is in no group, such as a stalled one, so that it can be ranked among the groups.
Group make_single_member_group(const Subscription& subscription, TimeMs now);

// True if ranked_groups() lists `a` before `b`: larger groups first, with ties finally broken by name.
bool ranks_before(const Group& a, const Group& b);

}  // namespace tidemark::results
