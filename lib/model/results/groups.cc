#include "model/results/groups.h"

#include <algorithm>
#include <memory>
#include <set>
#include <span>
#include <tuple>

#include "model/name_glob.h"

namespace tidemark::results {
namespace {

// A silence or a protection makes another state of the same name.
bool have_same_state(const Subscription& a, const Subscription& b) {
  return last_known_state(a) == last_known_state(b) && is_muted(a) == is_muted(b);
}

void forget_ages(Group& group) {
  group.min_age = group.max_age = std::nullopt;
  group.backlog_age_ms = std::nullopt;
  group.estimated = false;
}

void add_ages(Group& group, const Subscription& member, TimeMs now) {
  group.backlog_age_ms = std::max(group.backlog_age_ms, member.backlog_age_ms.get());
  group.estimated = group.estimated || member.age.confirmed_since_ms;
  if (const auto age = age_to_display(member, now)) {
    group.min_age = std::min(group.min_age.value_or(*age), *age);
    group.max_age = std::max(group.max_age.value_or(*age), *age);
  }
}

void add_member(Group& group, const Subscription& member, bool is_listed, TimeMs now) {
  const bool is_first = group.members.total() == 0;
  group.owners.insert(member.owner.get());
  if (is_first || std::is_gt(compare_urgency(member, group.worst))) {
    if (!have_same_state(member, group.worst)) forget_ages(group);
    group.worst = member;
  }
  if (have_same_state(member, group.worst)) add_ages(group, member, now);
  group.newest_created_ms = later_of(group.newest_created_ms, approximate_creation_ms(member));
  ++group.members[last_known_state(member)];
  if (is_listed) {
    ++group.listed;
  } else if ((member.state == model::State::kIdle || member.state == model::State::kSuspect) &&
             could_be_removed(member)) {
    ++group.unlisted_idle;
  }
  group.silenced += muting_silence(member) ? 1U : 0U;
  group.protected_members += member.protection != model::Protection::kNone ? 1U : 0U;
  group.announced += member.notice_due_ms ? 1U : 0U;
  group.notice_due_ms = earlier_of(group.notice_due_ms, member.notice_due_ms);
  group.severity = std::max(group.severity, member.severity);
  group.backlog_entries = plus(group.backlog_entries, member.backlog_entries);
}

// Subscriptions of one topic, by name.
using Members = std::map<std::string_view, const Subscription*>;

// Returns how many bytes a group's members pin on one partition, and how many of those are reclaimable.
PinnedTotals sizes_on_partition(const Topic& partition, const Members& members) {
  PinnedTotals sizes;
  for (const auto& [name, member] : members) {
    const auto* cursor = partition.find(name);
    if (cursor == nullptr) continue;
    sizes.pinned_bytes = std::max(sizes.pinned_bytes, cursor->min_pinned_bytes.get());
    sizes.include_pinned(*cursor);
    if (member->partitions.unsized) sizes.pinned_complete = false;
  }
  if (std::ranges::none_of(members, [](const auto& member) { return is_reclaimable(*member.second); })) return sizes;
  const model::FreedStorage freed = partition.freed_without([&](const model::CursorVerdict& cursor) {
    return members.contains(cursor.cursor) && is_reclaimable(*members.at(cursor.cursor));
  });
  sizes.reclaimable_bytes = freed.known_bytes();
  sizes.offloaded.reclaimable = freed.known ? freed.offloaded_bytes : 0;
  return sizes;
}

// Adds one topic's pinned bytes, reclaimable bytes and growth to each group that has subscriptions on it.
void add_topic(const Evaluation& evaluation, std::string_view topic, const std::map<Group*, Members>& groups) {
  std::map<Group*, PinnedTotals> on_topic;
  for (const auto name : evaluation.partitions_of(topic)) {
    const auto partition = evaluation.find_topic(name);
    for (const auto& [group, members] : groups) on_topic[group] += sizes_on_partition(*partition, members);
  }
  for (const auto& [group, sizes] : on_topic) {
    group->pinned += sizes;
    const auto growth_of = [](const auto& member) { return member.second->growth_bytes_per_day.get(); };
    const auto fastest = growth_of(*std::ranges::max_element(groups.at(group), {}, growth_of));
    group->growth_bytes_per_day = plus(group->growth_bytes_per_day, fastest);
    ++group->topics;
    auto& largest = group->largest_topics;
    largest.emplace_back(sizes.pinned_bytes, model::without_partition(topic));
    std::ranges::stable_sort(largest, std::greater{}, [](const auto& entry) { return entry.first; });
    if (largest.size() > Group::kMaxTopics) largest.pop_back();
  }
}

// The subscriptions of one topic that are assumed to be removed, each with its group.
using RemovedSubscriptions = std::map<std::string_view, Group*>;

// Computes the bytes that would be freed by removing several groups of subscriptions together. Also finds the groups
// that pin the same ledgers.
class JointRemoval {
 public:
  void add(const Topic& partition, const RemovedSubscriptions& to_remove) {
    const auto is_removed = [&](const model::CursorVerdict& cursor) { return to_remove.contains(cursor.cursor); };
    const auto joint = partition.freed_without(is_removed).known_bytes();
    std::map<Group*, std::int64_t> dependent_bytes_by_group;
    const std::vector<std::int64_t> dependent = partition.freed.dependent_bytes(
        partition.cursors.size(), [&](std::size_t i) { return is_removed(partition.cursors[i]); });
    for (std::size_t i = 0; i < partition.cursors.size(); ++i) {
      const model::CursorVerdict& cursor = partition.cursors[i];
      if (!is_removed(cursor)) continue;
      const bool has_steps = joint && !partition.freed.chains.empty();
      auto& dependent_bytes = dependent_bytes_by_group[to_remove.at(cursor.cursor)];
      dependent_bytes =
          std::max(dependent_bytes, has_steps ? dependent[i] : joint.value_or(known_pinned_bytes(cursor)));
    }
    std::shared_ptr<OverlappingGroups> merged;
    for (const auto& [group, dependent_bytes] : dependent_bytes_by_group) {
      dependent_bytes_[group] += dependent_bytes;
      if (joint && dependent_bytes > 0) merged = merge(merged, overlapping_groups_of(group));
    }
    if (merged) merged->joint_bytes += *joint;
  }

  // Returns how many fewer bytes would be freed if this group were kept and only the other groups were removed.
  std::int64_t bytes_depending_on(const Group& group) { return dependent_bytes_[&group]; }

  std::optional<Overlap> overlap_of(const Group& group) {
    const auto set = overlapping_groups_of(&group);
    if (set->groups.size() == 1) return std::nullopt;
    Overlap overlap{{}, set->groups.size() - 1, set->joint_bytes};
    for (const auto& [name, other] : set->groups) {
      if (overlap.names.size() == Overlap::kMaxNames) break;
      if (other != &group) overlap.names.emplace_back(name);
    }
    return overlap;
  }

 private:
  // A set of subscription groups that pin some of the same ledgers.
  struct OverlappingGroups {
    std::multimap<std::string_view, const Group*> groups;  // by name
    std::int64_t joint_bytes = 0;
  };

  std::shared_ptr<OverlappingGroups> overlapping_groups_of(const Group* group) {
    auto& set = overlaps_by_group_[group];
    if (!set) set = std::make_shared<OverlappingGroups>(OverlappingGroups{{{group->name(), group}}});
    return set;
  }

  // Merges two sets of overlapping groups and returns the combined set. `into` may be null.
  std::shared_ptr<OverlappingGroups> merge(std::shared_ptr<OverlappingGroups> into,
                                           std::shared_ptr<OverlappingGroups> from) {
    if (!into || into == from) return from;
    if (into->groups.size() < from->groups.size()) into.swap(from);
    for (const auto& [name, group] : from->groups) overlaps_by_group_[group] = into;
    into->groups.merge(from->groups);
    into->joint_bytes += from->joint_bytes;
    return into;
  }

  std::map<const Group*, std::int64_t> dependent_bytes_;
  std::map<const Group*, std::shared_ptr<OverlappingGroups>> overlaps_by_group_;
};

// For each group, computes the bytes that would be freed on one partition if only that group were removed. Adds the
// result to Group::frees.
void add_bytes_freed_per_group(const Topic& partition, const RemovedSubscriptions& to_remove) {
  std::map<Group*, std::set<std::string_view>> members;
  for (const auto& [name, group] : to_remove) members[group].insert(name);
  for (const auto& entry : members) {
    auto& group = *entry.first;
    if (!group.frees) group.frees.emplace();
    *group.frees += partition.freed_without([&](const auto& cursor) { return entry.second.contains(cursor.cursor); });
  }
}

}  // namespace

std::string_view Group::name() const {
  const bool looks_like_pattern =
      worst.cursor.find_first_of("*}") != std::string_view::npos && !group_of(worst).empty();
  // The subscription's name would also stand for its namesakes on the topics that a person has named.
  const bool is_of_topics = !model::topics_of_group(worst.group).empty();
  return members.total() > 1 || looks_like_pattern || is_of_topics ? worst.group : worst.cursor;
}

std::map<GroupKey, Group> find_groups(const Evaluation& evaluation, const GroupQuery& query) {
  std::map<GroupKey, Group> groups;
  const auto find_group = [&](const Subscription& subscription) -> Group* {
    GroupKey key(model::namespace_of(subscription.topic), query.key_of(subscription));
    if (key.second.empty()) return nullptr;
    // Reserve half of `max_groups` for name patterns such as "web-*". Groups for plain names mostly have one member,
    // and could otherwise use up the limit.
    const auto limit = key.second == subscription.cursor ? query.max_groups / 2 : query.max_groups;
    return groups.size() < limit || groups.contains(key) ? &groups[std::move(key)] : nullptr;
  };
  evaluation.subscriptions_by_topic(query.filter, [&](std::span<const Subscription> subscriptions) {
    std::map<Group*, Members> on_topic;
    for (const auto& subscription : subscriptions) {
      if (auto* group = find_group(subscription)) {
        add_member(*group, subscription, query.is_listed(subscription), evaluation.at_ms);
        group->listed_by_name += query.is_listed_by_name(subscription) ? 1U : 0U;
        on_topic[group][subscription.cursor] = &subscription;
      } else if (query.ungrouped) {
        query.ungrouped(subscription);
      }
    }
    if (!on_topic.empty()) add_topic(evaluation, subscriptions.front().topic, on_topic);
  });
  return groups;
}

std::vector<Group> ranked_groups(const Evaluation& evaluation, const GroupQuery& query) {
  auto groups = find_groups(evaluation, query);
  JointRemoval of_listed;
  JointRemoval with_idle;  // also removes the groups that have only idle members
  evaluation.subscriptions_by_topic(query.filter, [&](std::span<const Subscription> subscriptions) {
    RemovedSubscriptions listed;
    RemovedSubscriptions to_remove;
    for (const auto& one : subscriptions) {
      const auto found = groups.find({model::namespace_of(one.topic), query.key_of(one)});
      if (found == groups.end()) continue;
      auto& group = found->second;
      if (query.is_listed(one)) listed[one.cursor] = to_remove[one.cursor] = &group;
      if (group.listed == 0 && query.is_listed_by_name(one)) to_remove[one.cursor] = &group;
    }
    if (to_remove.empty()) return;
    for (const auto name : evaluation.partitions_of(subscriptions.front().topic)) {
      const auto partition = evaluation.find_topic(name);
      add_bytes_freed_per_group(*partition, to_remove);
      of_listed.add(*partition, listed);
      with_idle.add(*partition, to_remove);
    }
  });
  for (auto& [key, group] : groups) {
    // Almost every abandoned subscription shares its newest ledgers with some idle nightly job. To avoid noise, report
    // an overlap with idle groups only if they pin more than half of what this group could free.
    auto& removal =
        2 * of_listed.bytes_depending_on(group) >= with_idle.bytes_depending_on(group) ? of_listed : with_idle;
    group.overlap = removal.overlap_of(group);
    group.rank_bytes = group.frees_bytes() ? removal.bytes_depending_on(group) : group.pinned.pinned_bytes.value_or(0);
  }
  std::vector<Group> ranked;
  ranked.reserve(groups.size());
  for (auto& [key, group] : groups) ranked.push_back(std::move(group));
  std::ranges::sort(ranked, ranks_before);
  return ranked;
}

Group make_single_member_group(const Subscription& subscription, TimeMs now) {
  Group group;
  add_member(group, subscription, /*is_listed=*/false, now);
  group.pinned.pinned_bytes = plus(subscription.pinned_bytes, subscription.min_pinned_bytes);
  group.pinned.pinned_complete = !subscription.partitions.unsized;
  group.growth_bytes_per_day = subscription.growth_bytes_per_day;
  if (is_notable(subscription)) group.rank_bytes = known_pinned_bytes(subscription);
  return group;
}

bool ranks_before(const Group& a, const Group& b) {
  const auto size = [](const Group& group) {
    return std::tuple(group.rank_bytes, is_finding(last_known_state(group.worst)),
                      group.pinned.pinned_bytes.value_or(0), group.severity, group.members.total());
  };
  return std::tuple(size(b), a.worst.topic, a.worst.cursor) < std::tuple(size(a), b.worst.topic, b.worst.cursor);
}

}  // namespace tidemark::results
