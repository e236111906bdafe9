#include "detector/naming/connected_members.h"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/units.h"
#include "detector/naming/naming.h"
#include "model/results/subscription.h"
#include "model/selection.h"
#include "model/states.h"

namespace tidemark::detector {

const ConnectedMembers::Groups& ConnectedMembers::read(std::string_view place) {
  const auto [entry, is_new] = places_.try_emplace(std::string(place));
  Groups& groups = entry->second;
  if (!is_new) return groups;
  results::Filter filter;
  (model::is_topic_place(place) ? filter.topic : filter.ns) = place;
  evaluation_->for_each_subscription(filter, [&](const results::Subscription& member) {
    if (member.consumers > 0) groups.last_seen[member.group].push_back(member.cursor);
    if (member.kind != model::CursorKind::kSubscription || member.connection == model::Connection::kIdle) return;
    if (member.connection == model::Connection::kUnknown) {
      groups.unknown.insert(member.group);
      return;
    }
    ++groups.connected[member.group];
    if (naming_of(member) == Naming::kNewEachStart) groups.leaking_groups.insert(member.group);
  });
  return groups;
}

std::optional<std::int64_t> ConnectedMembers::count(std::string_view group, const std::set<std::string_view>& topics) {
  std::int64_t sum = 0;
  for (const std::string_view topic : topics) {
    const Groups& groups = read(topic);
    if (groups.unknown.contains(group)) return std::nullopt;
    if (const auto found = groups.connected.find(group); found != groups.connected.end()) sum += found->second;
  }
  return sum;
}

std::string connected_members_sentence(Naming naming, std::int64_t count) {
  if (count == 0) return "No subscription with such a name has a consumer now.";
  const std::string consumers = counted(count, "connected consumer still has", "connected consumers still have");
  const std::string_view effect = naming == Naming::kNewEachStart ? ", so leftovers keep accumulating" : "";
  return fmt::format("{} such a name{}.", consumers, effect);
}

std::string leaking_client_sentence(std::string_view group, std::int64_t count) {
  return fmt::format("{} a generated name like {}, so each restart leaves a subscription behind.",
                     counted(count, "connected consumer still has", "connected consumers still have"), group);
}

}  // namespace tidemark::detector
