// GET /api/v1/plan-command: the command that plans the removal of what a page of the web UI shows.
#include <fmt/format.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "advice/group_selection.h"
#include "base/units.h"
#include "model/name_glob.h"
#include "model/selection.h"
#include "plan/planner.h"
#include "web/endpoints.h"
#include "web/json_values.h"
#include "web/ticked_subscriptions.h"

namespace tidemark::web {
namespace {

// The command line of a process can have about 2 MB.
constexpr std::size_t kMaxNamedSubscriptions = 10000;

struct DescribedSelection {
  std::optional<model::Selection> selection;  // empty if there is nothing to plan
  std::string description;                    // a sentence that says what the command selects
};

DescribedSelection select_by_name(std::span<const results::Subscription> subscriptions) {
  if (subscriptions.empty()) return {std::nullopt, "No selected subscription can be removed."};
  if (subscriptions.size() > kMaxNamedSubscriptions) {
    return {std::nullopt, fmt::format("A command can name at most {} subscriptions. Select fewer, or filter only by "
                                      "namespace, topic, owner or group.",
                                      kMaxNamedSubscriptions)};
  }
  std::set<std::string_view> topics;
  for (const results::Subscription& one : subscriptions) topics.insert(results::topic_of(one));
  const results::Subscription& first = subscriptions.front();
  const std::string names =
      subscriptions.size() == 1 ? fmt::format("'{}'", first.cursor) : counted(subscriptions.size(), "subscription");
  const std::string place =
      topics.size() == 1 ? model::short_topic_name(results::topic_of(first)) : counted(topics.size(), "topic");
  return {selection_of(subscriptions), fmt::format("This command selects {} on {}.", names, place)};
}

DescribedSelection select_each(const results::Evaluation& evaluation, const results::Filter& filter,
                               const std::function<bool(const results::Subscription&)>& is_selected) {
  std::vector<results::Subscription> matches;
  evaluation.for_each_subscription(filter, [&](const results::Subscription& one) {
    if (is_selected(one) && matches.size() <= kMaxNamedSubscriptions) matches.push_back(one);
  });
  return select_by_name(matches);
}

// No option selects by state, by a search or by a missing owner, so the command names each match. Subscriptions that
// are only idle are included only if the filter asks for their state.
DescribedSelection select_matches(const monitor::PollResult& poll, const results::Filter& filter) {
  const plan::Removable removable(*poll.snapshot, *poll.evaluation, filter);
  return select_each(*poll.evaluation, filter, [&](const results::Subscription& one) {
    return filter.states.empty() ? removable.is_in_default_plan(one) : results::could_be_removed(one);
  });
}

DescribedSelection select_by_options(const monitor::PollResult& poll, const results::Filter& filter) {
  model::Selection selection;
  std::string names = "the inactive subscriptions";
  if (!filter.group.empty()) {
    results::CursorReader members(*poll.evaluation, filter);
    const model::CursorVerdict* member = members.next();
    if (member == nullptr) return select_by_name({});
    // The filter may have the name of one member, instead of that of its group.
    if (filter.group == member->cursor && member->cursor != member->group) return select_matches(poll, filter);
    selection.names.add(model::group_name_to_glob(member->group));
    names = fmt::format("the group '{}'", member->group);
  }
  if (!filter.owner.empty()) {
    selection.owners.insert(filter.owner);
    names += " of " + filter.owner;
  }
  std::string place = "on all monitored topics";
  if (!filter.ns.empty()) {
    selection.namespaces.insert(filter.ns);
    place = "in " + filter.ns;
  }
  if (!filter.topic.empty()) {
    selection.topics.insert(filter.topic);
    place = "on " + model::short_topic_name(filter.topic);
  }
  selection = advice::with_group_names({*poll.snapshot, *poll.evaluation}, std::move(selection));
  return {std::move(selection), fmt::format("This command selects {} {}.", names, place)};
}

DescribedSelection select_for_page(const monitor::PollResult& poll, const results::Filter& filter, const Ticks& ticks) {
  if (!ticks.empty()) {
    const plan::Removable removable(*poll.snapshot, *poll.evaluation, filter);
    return select_each(*poll.evaluation, filter, [&](const results::Subscription& one) {
      return one.kind == model::CursorKind::kSubscription && ticks.contains(one, removable);
    });
  }
  if (!filter.search.empty() || !filter.states.empty() || filter.has_owner.has_value())
    return select_matches(poll, filter);
  return select_by_options(poll, filter);
}

}  // namespace

http::ServerResponse get_plan_command(const monitor::PollResult& poll, Query& query) {
  const results::Filter filter = query.subscription_filter();
  const Ticks ticks(query);
  if (const auto error = query.error()) return error_response(400, *error);
  const DescribedSelection selected = select_for_page(poll, filter, ticks);
  std::optional<std::string> command;
  if (selected.selection) command = poll.details->invocation.plan(*selected.selection).text();
  return json_response(formats::json_object([&](formats::JsonWriter& json) {
    json.member("at_ms", poll.evaluation->at_ms);
    json.member("description", selected.description);
    json.member("command", command);
    json.object_or_null("plan", selected.selection, [&] {
      const plan::Decision decision =
          plan::decide(*poll.snapshot, *poll.evaluation, {.selection = *selected.selection});
      json.member("summary", describe(decision));
      json.member("subscriptions", std::ssize(decision.listed));
      write_members(json, decision.frees);
      write_skips(json, decision);
    });
  }));
}

}  // namespace tidemark::web
