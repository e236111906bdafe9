#include "plan/removable.h"

#include "model/names.h"
#include "plan/planner.h"

namespace tidemark::plan {

Removable::Removable(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                     const results::Filter& places)
    : evaluation_(evaluation) {
  Request request{.ignores_consumed = true};
  if (!places.ns.empty()) request.selection.namespaces = {places.ns};
  if (!places.topic.empty()) request.selection.topics.emplace(model::without_partition(places.topic));
  for (const Member& member : decide(snapshot, evaluation, request).listed)
    in_default_plan_.emplace(member.topic, member.name);
  request.selection.names.add("*");
  for (const Member& member : decide(snapshot, evaluation, request).listed)
    listed_by_name_.emplace(Key{member.topic, member.name}, member.frees_alone);
}

bool Removable::is_in_default_plan(const results::Subscription& subscription) const {
  return in_default_plan_.contains(key_of(subscription));
}

results::Group Removable::single(const results::Subscription& subscription) const {
  results::Group group = results::make_single_member_group(subscription, evaluation_.at_ms);
  group.listed = is_in_default_plan(subscription) ? 1 : 0;
  if (const auto found = listed_by_name_.find(key_of(subscription)); found != listed_by_name_.end())
    group.frees = found->second;
  return group;
}

std::vector<results::Group> Removable::ranked_groups(results::GroupQuery query) const {
  query.is_listed = [this](const results::Subscription& one) { return is_in_default_plan(one); };
  query.is_listed_by_name = [this](const results::Subscription& one) { return listed_by_name_.contains(key_of(one)); };
  return results::ranked_groups(evaluation_, query);
}

}  // namespace tidemark::plan
