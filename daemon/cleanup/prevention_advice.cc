#include "daemon/cleanup/prevention_advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string_view>
#include <vector>

#include "base/text/escape.h"

namespace tidemark::daemon {
namespace {

// Returns the namespaces with a subscription that a person wants to stay. The expiration preview would not know of it.
std::set<std::string_view> namespaces_with_keeps(const plan::Plan& plan, const plan::Approvals& approvals) {
  std::set<std::string_view> namespaces;
  for (const plan::PlannedRemoval* member : plan.all_members()) {
    if (approvals.is_declined(*member)) namespaces.insert(model::namespace_of(member->topic));
  }
  for (const plan::PlanKeep& keep : plan.unlisted_keeps) namespaces.insert(model::namespace_of(keep.topic));
  return namespaces;
}

}  // namespace

std::string prevention_advice(const plan::Plan& plan, const plan::Approvals& approvals, const Outcomes& outcomes,
                              const CleanupSettings& settings) {
  constexpr std::size_t kMaxNamespaces = 3;
  const auto is_removed = [&](const plan::PlannedRemoval& member) {
    return outcomes.contains(&member) && outcomes.at(&member).kind == cleanup::Outcome::kRemoved;
  };
  std::map<std::string_view, std::string_view> largest_by_advice;
  std::vector<std::string> leaking_namespaces;
  std::set<std::string_view> excluded = namespaces_with_keeps(plan, approvals);
  for (const plan::PlannedGroup& group : plan.groups) {
    if (std::ranges::none_of(group.members, is_removed)) continue;
    largest_by_advice.try_emplace(group.prevention, group.name);
    if (group.suggests_expiration && excluded.insert(group.ns).second) leaking_namespaces.push_back(group.ns);
  }
  if (largest_by_advice.empty()) return {};
  std::string text = "\nTo avoid more of these:\n";
  for (const auto& [advice, name] : largest_by_advice)
    text += formats::escape_unprintable(fmt::format("  {}: {}", name, advice)) + "\n";
  if (!leaking_namespaces.empty())
    text += "  Subscription expiration would limit a leak. To see what it would delete:\n";
  for (const std::string& ns : leaking_namespaces | std::views::take(kMaxNamespaces))
    text += "    " + settings.expiration_preview_command(ns) + "\n";
  return text;
}

}  // namespace tidemark::daemon
