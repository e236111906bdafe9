#include "plan/plan_keeps.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "model/names.h"

namespace tidemark::plan {
namespace {

// True if `entry` is known to be for a namesake in another cluster. Clusters often share a default name, and one
// cluster has many URLs, so the creation time of `member`'s topic decides between equal names. In doubt, the keep
// applies.
bool is_from_other_cluster(const KeptEntry& entry, const Plan& plan, const PlannedRemoval* member) {
  if (!entry.cluster.empty() && !plan.cluster.empty() && entry.cluster != plan.cluster) return true;
  if (member == nullptr || entry.url == plan.source.url || !entry.topic_created_ms) return false;
  return std::ranges::all_of(member->cursors, [&](const PlannedCursor& cursor) {
    return cursor.topic_created_ms && cursor.topic_created_ms != entry.topic_created_ms;
  });
}

}  // namespace

void apply_kept_list(const std::vector<KeptEntry>& entries, Plan& plan) {
  if (entries.empty()) return;
  std::map<std::pair<std::string_view, std::string_view>, PlannedRemoval*> members;
  for (PlannedGroup& group : plan.groups) {
    for (PlannedRemoval& member : group.members) members[{member.topic, member.subscription}] = &member;
  }
  for (const KeptEntry& entry : entries) {
    // A person who adds an entry may name a partition.
    const std::string_view topic = model::without_partition(entry.topic);
    const auto found = members.find({topic, entry.subscription});
    PlannedRemoval* member = found != members.end() ? found->second : nullptr;
    const bool is_foreign = is_from_other_cluster(entry, plan, member);
    if (member != nullptr && !is_foreign) {
      member->kept = true;
    } else {
      plan.unlisted_keeps.push_back({std::string(topic), entry.subscription, is_foreign});
    }
  }
}

std::vector<PlanKeep> keeps_in(const Plan& plan) {
  std::vector<PlanKeep> keeps = plan.unlisted_keeps;
  for (const PlannedRemoval* member : plan.all_members()) {
    if (member->kept) keeps.push_back({member->topic, member->subscription});
  }
  return keeps;
}

}  // namespace tidemark::plan
