#include "cleanup/apply/namesakes.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/names.h"

namespace tidemark::cleanup {
namespace {

std::pair<std::string_view, std::string_view> namespace_and_name(const plan::PlannedRemoval& member) {
  return {two_part_namespace_of(member.topic), member.subscription};
}

Result<LiveTopic> read_positions_and_consumers(ClusterReader& cluster, const plan::Removals& members, bool may_load) {
  Result<LiveTopic> topic = LiveTopic::read_metadata(cluster, members);
  if (!topic || model::is_scalable(topic->name())) return topic;
  if (may_load) {
    for (const auto& [name, partition] : topic->partitions()) cluster.remember_closed_cursors(name, partition.stored);
  }
  const Result<void> read = topic->refresh_cursors(may_load ? topic->partition_names() : topic->loaded_partitions());
  if (!read) return read.error();
  return topic;
}

}  // namespace

Namesakes::Namesakes(const plan::Plan& plan) : plan_(&plan), unplanned_(plan) {
  for (const plan::PlannedRemoval* member : plan.all_members())
    names_[namespace_and_name(*member)].members.push_back(member);
  std::erase_if(names_, [](const auto& entry) { return entry.second.members.size() == 1; });
  for (const auto& [key, name] : names_) {
    for (const plan::PlannedRemoval* member : name.members) {
      members_by_topic_[member->topic].push_back(member);
      for (const plan::PlannedCursor& cursor : member->cursors)
        cursors_by_partition_[cursor.topic].emplace_back(member, &cursor);
    }
  }
}

Namesakes::Name* Namesakes::find(const plan::PlannedRemoval& member) {
  const auto found = names_.find(namespace_and_name(member));
  return found == names_.end() ? nullptr : &found->second;
}

std::set<std::string_view> Namesakes::take_unread_topics(const plan::Removals& removals) {
  std::set<std::string_view> topics;
  for (const plan::PlannedRemoval* removal : removals) {
    Name* name = find(*removal);
    if (name == nullptr || std::exchange(name->is_read, true)) continue;
    for (const plan::PlannedRemoval* member : name->members) {
      if (taken_topics_.insert(member->topic).second) topics.insert(member->topic);
    }
  }
  return topics;
}

void Namesakes::count_as_read(std::string_view topic, const std::set<const plan::PlannedRemoval*>& read) {
  const auto members = members_by_topic_.find(topic);
  const auto is_read = [&](const plan::PlannedRemoval* member) { return read.contains(member); };
  if (members != members_by_topic_.end() && std::ranges::all_of(members->second, is_read))
    taken_topics_.insert(members->first);
}

bool Namesakes::needs_policies(const LiveTopic& topic, const plan::Removals& members) const {
  const model::Snapshot snapshot = topic.snapshot();
  return std::ranges::any_of(members, [&](const plan::PlannedRemoval* member) {
    return !std::ranges::all_of(check_unused_on_broker(*plan_, *member, member->cursors, topic, snapshot),
                                &GuardResult::is_safe);
  });
}

void Namesakes::read(ClusterReader& cluster, std::string_view topic, bool may_load) {
  const auto members = members_by_topic_.find(topic);
  if (members == members_by_topic_.end()) return;
  Result<LiveTopic> live = read_positions_and_consumers(cluster, members->second, may_load);
  if (live && needs_policies(*live, members->second)) {
    if (const Result<void> read = live->refresh_policies(); !read) live = read.error();
  }
  if (live) {
    observe(*live);
  } else {
    record_failure(topic, live.error());
  }
}

void Namesakes::expire() {
  taken_topics_.clear();
  for (auto& [key, name] : names_) name.is_read = false;
  unplanned_.expire();
}

void Namesakes::observe(const LiveTopic& topic) {
  for (const auto& [name, partition] : topic.partitions()) {
    if (partition.has_statistics && !partition.view->scalable) unplanned_.observe(*partition.view);
  }
  const auto members = members_by_topic_.find(topic.name());
  if (members == members_by_topic_.end()) return;
  const model::Snapshot snapshot = topic.snapshot();
  for (const plan::PlannedRemoval* member : members->second) {
    find(*member)->doubts.erase(member->topic);
    for (GuardResult& unplanned : check_partition_list(*member, topic)) record(*member, std::move(unplanned));
    for (GuardResult& unused : check_unused_on_broker(*plan_, *member, member->cursors, topic, snapshot))
      record(*member, std::move(unused));
  }
}

void Namesakes::observe(const LiveTopic& topic, Cursors read) {
  const model::Snapshot snapshot = topic.snapshot();
  for (const plan::PlannedCursor& partition : read) {
    const auto cursors = cursors_by_partition_.find(partition.topic);
    if (cursors == cursors_by_partition_.end()) continue;
    for (const auto& [member, cursor] : cursors->second) {
      for (GuardResult& unused : check_unused_on_broker(*plan_, *member, {cursor, 1}, topic, snapshot))
        record(*member, std::move(unused));
    }
  }
}

void Namesakes::record_failure(std::string_view topic, const Error& error) {
  const auto members = members_by_topic_.find(topic);
  if (members == members_by_topic_.end()) return;
  const Error failure =
      error.at(fmt::format("cannot check the subscription with the same name on {}", model::without_domain(topic)));
  for (const plan::PlannedRemoval* member : members->second) {
    if (!removed_.contains(member)) find(*member)->doubts.insert_or_assign(member->topic, Result<GuardResult>(failure));
  }
}

void Namesakes::record_use(const plan::PlannedRemoval& member, const std::string& reason) {
  record(member, GuardResult::unsafe(reason));
}

void Namesakes::record(const plan::PlannedRemoval& member, GuardResult unused) {
  Name* name = find(member);
  if (name == nullptr || name->use || unused.is_safe()) return;
  unused.reason =
      fmt::format("the same name may be in use on {}: {}", model::without_domain(member.topic), unused.reason);
  if (unused.safety == Safety::kUnsafe) {
    name->use = std::move(unused);
  } else {
    name->doubts.insert_or_assign(member.topic, Result<GuardResult>(std::move(unused)));
  }
}

bool Namesakes::has_found_use(const plan::PlannedRemoval& removal) {
  const Name* name = find(removal);
  return name != nullptr && name->use.has_value();
}

Result<GuardResult> Namesakes::check(const plan::PlannedRemoval& removal, const RecordedActivity& history) {
  Result<GuardResult> planned = check_planned(removal, history);
  return planned && planned->is_safe() ? unplanned_.check(removal, history) : planned;
}

Result<GuardResult> Namesakes::check_planned(const plan::PlannedRemoval& removal, const RecordedActivity& history) {
  Name* name = find(removal);
  if (name == nullptr) return GuardResult::safe();
  if (std::exchange(name->history_ms, history.poll_ms()) != history.poll_ms()) {
    for (const plan::PlannedRemoval* member : name->members)
      record(*member, check_unused_in_history(*plan_, *member, member->cursors, history));
  }
  if (name->use) return *name->use;
  if (!name->is_read) return GuardResult::unknown("the subscriptions with the same name were not read");
  if (!name->doubts.empty()) return name->doubts.begin()->second;
  return GuardResult::safe();
}

}  // namespace tidemark::cleanup
