#pragma once
// Arranges the removals of a plan in the groups that a person decides on. The functions do no I/O and are thread-safe.
// Their text is not escaped.

#include <compare>
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <vector>

#include "plan/plan.h"

namespace tidemark::plan {

// How well a subscription is known to be no longer in use, strongest first.
enum class EvidenceStrength : std::uint8_t { kInactive, kSuspect, kSelectedByName, kMayBeInUse };
EvidenceStrength evidence_strength_of(const PlannedRemoval& removal);

// One approval covers the removals that have equal keys.
struct ApprovalKey {
  static ApprovalKey of(const PlannedRemoval& removal);

  std::string ns;
  std::string name;           // the group's pattern, or one subscription
  EvidenceStrength evidence;  // a suspect is never approved along with an abandoned subscription
  std::string topic = {};     // set for delayed messages, which need their own approval

  auto operator<=>(const ApprovalKey&) const = default;
};

// Drops the members of the groups that account for less than `min_bytes` of the freed data.
std::deque<PlannedRemoval> without_small_groups(std::deque<PlannedRemoval> removals,
                                                const results::Evaluation& evaluation, std::int64_t min_bytes);

// Groups `removals` by their ApprovalKey, largest first. Call describe_risks() to add the members' risks.
std::vector<PlannedGroup> group_removals(std::deque<PlannedRemoval> removals, const results::Evaluation& evaluation);

// Divides a group from a plan file, so that each part has one ApprovalKey, strongest evidence first. Each part keeps
// the group's approval. Returns no part for a group without members.
std::vector<PlannedGroup> split_by_approval_key(PlannedGroup group);

// True if a member is in the group for another reason than its name, as in a learned group. A name that a person chose
// can then be among the members.
bool may_have_lookalikes(const PlannedGroup& group);

// Adds one sentence to `group.risks` for each risk of its members.
void describe_risks(PlannedGroup& group);

// Lists the members' owners, as in "team-data, team-web and unknown". Returns an empty string if none is known.
std::string describe_owners(std::span<const PlannedRemoval> members);

// Counts the names in `connected` that belong to the group. A name that is newer than the plan counts if it fits the
// group's name.
std::size_t count_connected_members(const PlannedGroup& group, std::span<const std::string> connected);

// Counts the subscriptions by state and names a topic, as in "2 abandoned subscriptions on shop/orders/paid".
std::string describe_group_members(std::span<const PlannedRemoval> members);

// Says for how long the members have been inactive at `now`, in words that can follow "inactive for".
std::string describe_inactivity(std::span<const PlannedRemoval> members, TimeMs now);

// Says how old the members' backlogs are, as in "at least 11d". Returns an empty string if no age is known.
std::string describe_backlog_ages(std::span<const PlannedRemoval> members);

}  // namespace tidemark::plan
