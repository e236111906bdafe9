#include "advice/group_selection.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "base/lookup.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "plan/planner.h"

namespace tidemark::advice {
namespace {

// Returns the selection without its globs. The places of `members` become topics, or else namespaces.
model::Selection without_globs(model::Selection selection) {
  const bool are_topics = std::ranges::all_of(std::views::keys(selection.members), model::is_topic_place);
  for (const std::string& place : std::views::keys(selection.members)) {
    if (are_topics) {
      selection.topics.insert(place);
    } else {
      selection.namespaces.emplace(model::is_topic_place(place) ? model::namespace_of(place) : std::string_view(place));
    }
  }
  selection.names = {};
  selection.members.clear();
  return selection;
}

// Returns the topics and names of the subscriptions that the plan lists, or that it may list when it is written later.
std::set<std::pair<std::string_view, std::string_view>> listed_now_or_later(const plan::Decision& decision) {
  std::set<std::pair<std::string_view, std::string_view>> found;
  for (const plan::Member& member : decision.listed) found.emplace(member.topic, member.name);
  for (const plan::Member& member : decision.skipped) {
    if (equals_any(member.skip->reason, {plan::SkipReason::kRecentlyUsed, plan::SkipReason::kUnread}))
      found.emplace(member.topic, member.name);
  }
  return found;
}

}  // namespace

model::Selection with_group_names(const Situation& situation, model::Selection by_globs) {
  if (!by_globs.has_names()) return by_globs;
  model::Selection by_groups = without_globs(by_globs);
  plan::Request request{.selection = by_globs};
  bool has_only_whole_groups = true;
  request.on_member = [&](const results::Subscription& one, const auto& /*member*/, auto /*partitions*/) {
    by_groups.groups.insert(one.group);
    const std::vector<std::string_view> globs = by_globs.matching_globs(results::subject_of(one));
    if (std::ranges::count(globs, model::group_name_to_glob(one.group)) == 0) has_only_whole_groups = false;
  };
  const plan::Decision wanted = plan::decide(situation.snapshot, situation.listed(), request);
  if (!has_only_whole_groups) return by_globs;
  // The printed --group replaces that of the running command, so it must not select more.
  const model::NameSet& given = situation.listed().listed_groups();
  if (by_groups.groups.empty() || (!given.empty() && !std::ranges::includes(given, by_groups.groups))) return by_globs;
  for (const bool includes_idle : {false, true}) {
    by_groups.includes_idle = includes_idle;
    const plan::Decision decision = situation.decide(by_groups);
    if (decision.listed.size() == wanted.listed.size() && listed_now_or_later(decision) == listed_now_or_later(wanted))
      return by_groups;
  }
  return by_globs;
}

}  // namespace tidemark::advice
