#include "web/group_owners.h"

#include <map>
#include <span>
#include <string_view>

#include "model/names.h"
#include "model/results/evaluation.h"
#include "model/results/groups.h"
#include "model/results/subscription.h"

namespace tidemark::web {

std::map<const results::Group*, Owners> find_owners(const results::Evaluation& evaluation, results::Filter filter,
                                                    std::span<const results::Group> groups) {
  using OwnersByGroupName = std::map<std::string_view, Owners*>;
  std::map<const results::Group*, Owners> owners;
  std::map<std::string_view, OwnersByGroupName> incomplete_by_namespace;
  for (const results::Group& group : groups) {
    owners[&group].insert(group.worst.owner.get());
    if (!group.has_one_owner)
      incomplete_by_namespace[model::namespace_of(group.worst.topic)][results::group_of(group.worst)] = &owners[&group];
  }
  for (const auto& [ns, incomplete] : incomplete_by_namespace) {
    filter.ns = ns;
    evaluation.for_each_subscription(filter, [&](const results::Subscription& member) {
      const auto found = incomplete.find(results::group_of(member));
      if (found != incomplete.end()) found->second->insert(member.owner.get());
    });
  }
  return owners;
}

}  // namespace tidemark::web
