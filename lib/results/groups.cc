#include "results/groups.h"

#include <algorithm>
#include <span>

namespace tidemark::results {
namespace {

void add_member(Group& group, const Subscription& member, TimeMs now) {
  const bool is_first = group.members.total() == 0;
  if (!is_first && member.owner != group.worst.owner) group.has_one_owner = false;
  if (is_first || std::is_gt(compare_urgency(member, group.worst))) group.worst = member;
  ++group.members[counted_state(member)];
  group.silenced += member.silence ? 1U : 0U;
  group.protected_members += member.protection != model::Protection::kNone ? 1U : 0U;
  group.severity = std::max(group.severity, member.severity);
  group.backlog_entries = plus(group.backlog_entries, member.backlog_entries);
  group.backlog_age_ms = std::max(group.backlog_age_ms, member.backlog_age_ms.get());
  group.bounded = group.bounded || member.evidence_kind == model::EvidenceKind::kBounded;
  group.estimated = group.estimated || member.confirmed_since_ms;
  if (const auto age = age_of(member, now)) {
    group.min_age = std::min(group.min_age.value_or(*age), *age);
    group.max_age = std::max(group.max_age.value_or(*age), *age);
  }
}

using Members = std::span<const Subscription* const>;
using IsDeleted = bool (*)(const model::CursorVerdict&);

// Returns a lower bound on the bytes that one partition frees if the `members` that satisfy `is_deleted` are deleted.
// `by_all` is what it frees if all `all_count` such cursors are deleted.
std::optional<std::int64_t> freed_on(const Topic& partition, Members members, IsDeleted is_deleted,
                                     std::ptrdiff_t all_count, std::optional<std::int64_t> by_all) {
  std::optional<std::int64_t> freed;
  std::ptrdiff_t deleted = 0;
  std::size_t tied = 0;
  for (const auto* member : members) {
    const auto* cursor = partition.find(member->cursor);
    if (cursor == nullptr || !is_deleted(*member) || !is_deleted(*cursor)) continue;
    ++deleted;
    // Only the slowest cursors have reclaimable bytes, and only if all of them are deleted.
    const bool frees = !cursor->tie || ++tied == cursor->tie->count;
    if (cursor->reclaimable_bytes) freed = std::max(freed.value_or(0), frees ? *cursor->reclaimable_bytes : 0);
  }
  return deleted > 0 && deleted == all_count ? by_all : freed;
}

// Returns what the members pin on one partition, and what deleting them frees. `removable` and `inactive` are the
// numbers of the partition's cursors for which is_removable() and could_be_removed() hold.
PinnedTotals sizes_on(const Topic& partition, Members members, std::ptrdiff_t removable, std::ptrdiff_t inactive) {
  PinnedTotals sizes;
  for (const auto* member : members) {
    if (const auto* cursor = partition.find(member->cursor)) sizes.include_pinned(*cursor);
  }
  const auto& whole = partition.totals.pinned;
  sizes.reclaimable_bytes = freed_on(partition, members, model::is_removable, removable, whole.reclaimable_bytes);
  const auto with_idle = freed_on(partition, members, could_be_removed, inactive,
                                  whole.reclaimable_bytes.value_or(0) + whole.idle_reclaimable_bytes);
  sizes.idle_reclaimable_bytes = std::max<std::int64_t>(0, with_idle.value_or(0) - sizes.reclaimable_bytes.value_or(0));
  // Brokers both offload and delete the oldest ledgers first.
  sizes.offloaded.reclaimable = std::min(sizes.reclaimable_bytes.value_or(0), whole.offloaded.reclaimable);
  return sizes;
}

// The members of a group on one topic.
struct MembersOnTopic {
  std::vector<const Subscription*> subscriptions;
  PinnedTotals sizes;
};

void add_topic(const Evaluation& evaluation, std::string_view topic, std::map<Group*, MembersOnTopic>& groups) {
  for (const auto name : evaluation.partitions_of(topic)) {
    const auto partition = evaluation.find_topic(name);
    const auto removable = std::ranges::count_if(partition->cursors, model::is_removable);
    const auto inactive = std::ranges::count_if(partition->cursors, could_be_removed);
    for (auto& [group, members] : groups)
      members.sizes += sizes_on(*partition, members.subscriptions, removable, inactive);
  }
  for (const auto& [group, members] : groups) {
    group->pinned += members.sizes;
    ++group->topics;
    auto& largest = group->largest_topics;
    largest.emplace_back(members.sizes.pinned_bytes, model::without_partition(topic));
    std::ranges::stable_sort(largest, std::greater{}, [](const auto& entry) { return entry.first; });
    if (largest.size() > Group::kMaxTopics) largest.pop_back();
  }
}

}  // namespace

std::map<GroupKey, Group> find_groups(const Evaluation& evaluation, const Filter& filter,
                                      const std::function<void(const Subscription&)>& ungrouped,
                                      std::size_t max_groups) {
  std::map<GroupKey, Group> groups;
  const auto find_group = [&](const Subscription& subscription) -> Group* {
    const auto name = group_of(subscription);
    if (name.empty()) return nullptr;
    GroupKey key(model::namespace_of(subscription.topic), name);
    // Most names that are not a pattern occur only once, so they get only half of the room.
    const auto limit = name.find('*') == std::string_view::npos ? max_groups / 2 : max_groups;
    return groups.size() < limit || groups.contains(key) ? &groups[std::move(key)] : nullptr;
  };
  evaluation.subscriptions_by_topic(filter, [&](std::span<const Subscription> subscriptions) {
    std::map<Group*, MembersOnTopic> on_topic;
    for (const auto& subscription : subscriptions) {
      if (auto* group = find_group(subscription)) {
        add_member(*group, subscription, evaluation.at_ms);
        on_topic[group].subscriptions.push_back(&subscription);
      } else if (ungrouped) {
        ungrouped(subscription);
      }
    }
    if (!on_topic.empty()) add_topic(evaluation, subscriptions.front().topic, on_topic);
  });
  return groups;
}

}  // namespace tidemark::results
