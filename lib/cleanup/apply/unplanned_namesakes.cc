#include "cleanup/apply/unplanned_namesakes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "base/result.h"
#include "cleanup/admin_api.h"
#include "cleanup/apply/live_topic.h"
#include "history/cursor/observation.h"
#include "model/names.h"

namespace tidemark::cleanup {
namespace {

Error unreadable(std::string_view partition, const Error& cause) {
  return cause.at(fmt::format("cannot check whether the same name is in use on {}", model::without_domain(partition)));
}

}  // namespace

UnplannedNamesakes::UnplannedNamesakes(const plan::Plan& plan) : plan_(&plan) {
  for (const plan::PlannedRemoval* member : plan.all_members()) {
    Namespace& ns = namespaces_[two_part_namespace_of(member->topic)];
    if (ns.names[member->subscription].planned_topics.insert(member->topic).second)
      ++ns.name_count_by_topic[member->topic];
  }
}

UnplannedNamesakes::Name* UnplannedNamesakes::Namespace::find_unplanned(std::string_view name,
                                                                        std::string_view partition) {
  const auto found = names.find(name);
  if (found == names.end() || found->second.planned_topics.contains(model::without_partition(partition)))
    return nullptr;
  return &found->second;
}

void UnplannedNamesakes::expire() {
  for (Namespace& ns : std::views::values(namespaces_)) {
    ns.is_searched = false;
    ns.error.reset();
    ns.without_metadata.clear();
    ns.unread.clear();
    for (Name& name : std::views::values(ns.names)) name.unplanned.clear();
  }
}

void UnplannedNamesakes::read(ClusterReader& cluster, const plan::Removals& removals, bool may_load,
                              const std::function<bool()>& may_continue) {
  constexpr std::size_t kNamespacesAtOnce = 4;
  std::map<std::string_view, std::set<std::string_view>> names;  // by namespace
  for (const plan::PlannedRemoval* removal : removals) {
    if (!removal->may_be_in_use) names[two_part_namespace_of(removal->topic)].insert(removal->subscription);
  }
  const auto keys = std::views::keys(names);
  const std::vector<std::string_view> namespaces(keys.begin(), keys.end());
  cluster.api().scheduler().for_each(namespaces.size(), kNamespacesAtOnce, [&](std::size_t i) {
    read_namespace(cluster, namespaces[i], names.at(namespaces[i]), may_load, may_continue);
  });
}

void UnplannedNamesakes::read_namespace(ClusterReader& cluster, std::string_view ns_name,
                                        const std::set<std::string_view>& names, bool may_load,
                                        const std::function<bool()>& may_continue) {
  Namespace& ns = namespaces_.at(ns_name);
  if (!ns.is_searched) search(cluster, ns_name, may_continue);
  while (may_load && !ns.error && !ns.without_metadata.empty() && may_continue()) {
    const std::string partition = std::move(ns.without_metadata.extract(ns.without_metadata.begin()).value());
    if (const Result<void> read = read_consumers(cluster, partition, {}); !read)
      ns.error = unreadable(partition, read.error());
  }
  std::set<std::string> unread;
  for (const std::string_view name : names) {
    for (const std::string& partition : std::views::keys(ns.names.at(name).unplanned)) {
      if (ns.unread.contains(partition)) unread.insert(partition);
    }
  }
  const std::vector<std::string> partitions(unread.begin(), unread.end());
  cluster.api().scheduler().for_each(partitions.size(), kTopicsAtOnce, [&](std::size_t i) {
    if (may_continue()) read_namesakes_on(cluster, ns, partitions[i]);
  });
}

void UnplannedNamesakes::search(ClusterReader& cluster, std::string_view ns,
                                const std::function<bool()>& may_continue) {
  Namespace& known = namespaces_.at(ns);
  if (!may_continue()) return;
  const Result<std::set<std::string>> listed = cluster.read_topic_list(std::string(ns));
  if (!listed) {
    known.error = listed.error().at(fmt::format("cannot look for the same name on the other topics of {}", ns));
    known.is_searched = true;
    return;
  }
  std::vector<std::string> partitions;
  for (const std::string& partition : *listed) {
    const auto name = model::parse_topic(partition);
    const bool has_all_names_planned =
        value_or_default(known.name_count_by_topic, model::without_partition(partition)) == known.names.size();
    if (name && !model::is_system_topic(*name) && !has_all_names_planned) partitions.push_back(partition);
  }
  std::size_t read = 0;
  cluster.api().scheduler().for_each(partitions.size(), kTopicsAtOnce, [&](std::size_t i) {
    if (!may_continue()) return;
    record_metadata(cluster, partitions[i], cluster.read_topic_metadata(partitions[i]));
    ++read;
  });
  known.is_searched = read == partitions.size();
}

void UnplannedNamesakes::record_metadata(ClusterReader& cluster, const std::string& partition,
                                         ClusterReader::TopicMetadata metadata) {
  const auto found = namespaces_.find(two_part_namespace_of(partition));
  if (found == namespaces_.end()) return;
  Namespace& ns = found->second;
  if (!metadata) {
    ns.without_metadata.insert(partition);
    return;
  }
  if (!metadata->has_value()) return;
  pulsar::InternalInfo& stored = **metadata;
  const auto is_namesake = [&](const pulsar::InfoCursor& cursor) {
    return ns.find_unplanned(cursor.name, partition) != nullptr;
  };
  if (std::ranges::none_of(stored.cursors, is_namesake)) return;
  observe(*LiveTopic::of_partition(cluster, partition, stored).partitions().at(partition).view);
  if (pulsar::infer_load_state(stored) != pulsar::LoadHint::kUnloaded) ns.unread.emplace(partition, std::move(stored));
}

Result<void> UnplannedNamesakes::read_consumers(ClusterReader& cluster, const std::string& partition,
                                                pulsar::InternalInfo stored) {
  LiveTopic topic = LiveTopic::of_partition(cluster, partition, std::move(stored));
  Result<void> read = topic.refresh_cursors({partition});
  if (read) observe(*topic.partitions().at(partition).view);
  return read;
}

// A failure concerns only the names that the partition has.
void UnplannedNamesakes::read_namesakes_on(ClusterReader& cluster, Namespace& ns, const std::string& partition) {
  const pulsar::InternalInfo stored = std::move(ns.unread.extract(partition).mapped());
  const Result<void> read = read_consumers(cluster, partition, stored);
  if (read) return;
  for (const pulsar::InfoCursor& cursor : stored.cursors) {
    if (Name* name = ns.find_unplanned(cursor.name, partition))
      name->unplanned.insert_or_assign(partition, Result<NamesakeUse>(read.error()));
  }
}

void UnplannedNamesakes::observe(const model::TopicView& partition) {
  Namespace& ns = namespaces_.at(two_part_namespace_of(partition.name));
  for (const model::CursorView& cursor : partition.cursors) {
    Name* name = ns.find_unplanned(cursor.name, partition.name);
    if (name == nullptr) continue;
    const NamesakeUse use{.is_connected = cursor.consumers > 0,
                          .connected_ms = cursor.connected_since_ms,
                          .flow_ms = cursor.flow_ms,
                          .has_backlog = cursor.backlog_entries > 0,
                          .backlog = history::backlog_start(partition, cursor),
                          .created_ms = cursor.created_ms};
    name->unplanned.insert_or_assign(partition.name, Result<NamesakeUse>(use));
  }
}

Result<GuardResult> UnplannedNamesakes::check(const plan::PlannedRemoval& removal, const RecordedActivity& history) {
  // The user has accepted that the application of this subscription may be running.
  if (removal.may_be_in_use) return GuardResult::safe();
  Namespace& ns = namespaces_.at(two_part_namespace_of(removal.topic));
  Name& name = ns.names.at(removal.subscription);
  if (name.has_returned) return *name.has_returned;
  if (ns.error) return *ns.error;
  if (!ns.is_searched) return GuardResult::unknown("the other topics of the namespace were not read");
  for (const auto& [partition, read] : name.unplanned) {
    const std::string_view topic = model::without_domain(partition);
    if (!read) return unreadable(partition, read.error());
    if (ns.unread.contains(partition)) return GuardResult::unknown(fmt::format("{} was not read", topic));
    NamesakeUse use = *read;
    use.recorded_use_ms = history.last_use_ms(partition, removal.subscription);
    use.recorded_pause = history.last_pause(partition, removal.subscription);
    GuardResult guard = check_has_not_returned(plan_->created_ms, removal, use);
    if (guard.is_safe()) continue;
    guard.reason = fmt::format("the same name may be in use on {}: {}", topic, guard.reason);
    return name.has_returned.emplace(std::move(guard));
  }
  if (ns.without_metadata.empty()) return GuardResult::safe();
  return GuardResult::unknown("a topic of the namespace was not read", BlindSpot::kUnloadedTopic);
}

}  // namespace tidemark::cleanup
