#include "model/selection.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "model/name_glob.h"
#include "model/names.h"

namespace tidemark::model {

TopicPlaces::TopicPlaces(std::string_view topic) {
  const std::string_view path = without_domain(topic);
  std::size_t end = path.find('/');
  tenant = path.substr(0, end);
  for (std::string_view& ns : namespaces) {
    if (end != std::string_view::npos) end = path.find('/', end + 1);
    if (end != std::string_view::npos) ns = path.substr(0, end);
  }
  if (is_scalable(topic)) classic_name_ = full_topic_name(path);
  const std::string_view whole = without_partition(topic);
  topics = {topic, whole != topic ? whole : std::string_view(), classic_name_};
}

bool has_any(const NameSet& wanted, std::span<const std::string_view> names) {
  return std::ranges::any_of(names, [&](std::string_view name) { return !name.empty() && wanted.contains(name); });
}

void NameGlobs::add(const std::string& glob) {
  all_.insert(glob);
  if (glob.find_first_of("*?[\\") != std::string::npos) with_wildcards_.insert(glob);
}

std::vector<std::string_view> NameGlobs::matching(std::string_view name, std::string_view group) const {
  std::vector<std::string_view> found;
  for (const std::string& key : NameSet{std::string(name), group_name_to_glob(group)}) {
    const auto glob = all_.find(key);
    if (glob != all_.end() && !with_wildcards_.contains(key) && glob_matches(*glob, name, group))
      found.emplace_back(*glob);
  }
  for (const std::string& glob : with_wildcards_) {
    if (glob_matches(glob, name, group)) found.emplace_back(glob);
  }
  return found;
}

Selection Selection::of(Members members) {
  const auto is_like_first = [&](const Members::value_type& entry) {
    const auto& [place, globs] = *members.begin();
    return is_topic_place(entry.first) == is_topic_place(place) && entry.second == globs;
  };
  if (members.empty() || !std::ranges::all_of(members, is_like_first)) return {.members = std::move(members)};
  Selection selection{.names = members.begin()->second};
  for (const std::string& place : std::views::keys(members))
    (is_topic_place(place) ? selection.topics : selection.namespaces).insert(place);
  return selection;
}

bool Selection::covers(std::string_view topic) const {
  if (!has_place()) return true;
  const TopicPlaces places(topic);
  const auto has_members = [&](std::string_view place) { return members.contains(place); };
  return (tenants.empty() || tenants.contains(places.tenant)) &&
         (namespaces.empty() || has_any(namespaces, places.namespaces)) &&
         (topics.empty() || has_any(topics, places.topics)) &&
         (members.empty() || std::ranges::any_of(places.namespaces, has_members) ||
          std::ranges::any_of(places.topics, has_members));
}

bool Selection::contains(const SelectionSubject& subscription) const {
  if (!owners.empty() && !owners.contains(subscription.owner)) return false;
  const auto names_its_group = [&](const std::string& text) {
    return is_group_named(text, subscription.name, subscription.group);
  };
  if (!groups.empty() && std::ranges::none_of(groups, names_its_group)) return false;
  const bool has_globs = !names.empty() || !members.empty();
  return covers(subscription.topic) && (!has_globs || !matching_globs(subscription).empty());
}

std::vector<std::string_view> Selection::matching_globs(const SelectionSubject& subscription) const {
  if (members.empty()) return names.matching(subscription.name, subscription.group);
  std::vector<std::string_view> found;
  const auto add_globs_of = [&](std::string_view place) {
    if (const auto globs = members.find(place); globs != members.end())
      std::ranges::copy(globs->second.matching(subscription.name, subscription.group), std::back_inserter(found));
  };
  const TopicPlaces places(subscription.topic);
  std::ranges::for_each(places.namespaces, add_globs_of);
  std::ranges::for_each(places.topics, add_globs_of);
  return found;
}

bool Selection::singles_out(std::string_view name) const {
  return topics.size() == 1 && names.all().contains(escape_as_glob(name));
}

}  // namespace tidemark::model
