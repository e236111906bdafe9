#include "daemon/cli/selection_options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <string_view>

#include "base/manual.h"
#include "daemon/cli/options.h"
#include "model/name_glob.h"
#include "model/names.h"

namespace tidemark::daemon {
namespace {

Result<std::string> parse_namespace_argument(const std::string& text) {
  if (model::is_namespace_name(text)) return text;
  return Error{Errc::kConfig, "'" + text + "' must have the form tenant/namespace"};
}

Result<std::string> parse_topic_argument(const std::string& text) {
  std::string topic = model::is_topic_place(text) ? text : "persistent://" + text;
  const auto name = model::parse_topic(topic);
  if (name && (name->domain == model::Domain::kPersistent || name->domain == model::Domain::kScalable)) return topic;
  return Error{
      Errc::kConfig,
      "'" + text + "' must have the form persistent://tenant/namespace/topic, or topic://... if it is scalable"};
}

// A namespace with three parts needs a final slash, because it would look like a topic.
Result<std::string> parse_place_argument(const std::string& text) {
  if (text.ends_with('/')) return parse_namespace_argument(text.substr(0, text.size() - 1));
  return std::ranges::count(text, '/') == 1 ? parse_namespace_argument(text) : parse_topic_argument(text);
}

bool is_inside(std::string_view inner, std::string_view outer) {
  if (model::is_topic_place(inner)) inner = model::without_domain(inner);
  return inner == outer || (inner.starts_with(outer) && inner[outer.size()] == '/');
}

// The options narrow each other. A value that lies outside all values of another option would silently select nothing.
Result<void> check_nested(std::string_view outer_option, const model::NameSet& outer, std::string_view inner_option,
                          const model::NameSet& inner) {
  if (outer.empty() || inner.empty()) return {};
  const auto contradiction = [&](const std::string& outer_name, const std::string& inner_name) {
    return Error{Errc::kConfig, fmt::format("{}: '{}' and {} '{}' contradict each other", outer_option, outer_name,
                                            inner_option, inner_name)};
  };
  for (const std::string& name : inner) {
    if (std::ranges::none_of(outer, [&](const std::string& parent) { return is_inside(name, parent); }))
      return contradiction(*outer.begin(), name);
  }
  for (const std::string& parent : outer) {
    if (std::ranges::none_of(inner, [&](const std::string& name) { return is_inside(name, parent); }))
      return contradiction(parent, *inner.begin());
  }
  return {};
}

std::vector<std::string> unknown_owner_notes(const model::NameSet& owners, const results::Evaluation& evaluation) {
  constexpr std::size_t kMaxShown = 10;
  std::vector<std::string> notes;
  if (owners.empty()) return notes;
  model::NameSet known;
  for (const model::Finding& finding : evaluation.findings) known.insert(finding.owner);
  for (results::CursorReader cursors(evaluation); const auto* cursor = cursors.next();)
    known.insert(cursor->owner.value_or(""));
  known.erase("");
  const std::string others = fmt::to_string(fmt::join(known | std::views::take(kMaxShown), ", "));
  for (const std::string& owner : owners) {
    if (known.contains(owner)) continue;
    notes.push_back(fmt::format(
        "--owner: found no subscription or finding of '{}'. {}", owner,
        known.empty() ? "To assign owners, see " + manual_page("docs/configuration.md#owners-and-silences") + "."
                      : "The owners found include: " + others));
  }
  return notes;
}

model::NameSet unknown_groups(model::NameSet groups, const results::Evaluation& evaluation) {
  results::CursorReader cursors(evaluation);
  while (const auto* cursor = groups.empty() ? nullptr : cursors.next())
    std::erase_if(groups,
                  [&](const std::string& text) { return model::is_group_named(text, cursor->cursor, cursor->group); });
  return groups;
}

}  // namespace

Result<model::Selection> parse_selection(const SelectionArguments& arguments) {
  model::Selection selection;
  for (const std::string& tenant : arguments.tenants) {
    if (tenant.find('/') != std::string::npos)
      return Error{Errc::kConfig, "--tenant: '" + tenant + "' has a slash; for a namespace use --namespace"};
    selection.tenants.insert(tenant);
  }
  for (const std::string& text : arguments.namespaces) {
    const Result<std::string> ns = parse_namespace_argument(text);
    if (!ns) return ns.error().at("--namespace");
    selection.namespaces.insert(*ns);
  }
  for (const std::string& text : arguments.topics) {
    const Result<std::string> topic = parse_topic_argument(text);
    if (!topic) return topic.error().at("--topic");
    selection.topics.insert(*topic);
  }
  for (const auto& [text, glob] : arguments.members) {
    const Result<std::string> place = parse_place_argument(text);
    if (!place) return place.error().at("--select");
    selection.members[*place].add(glob);
  }
  selection.owners.insert(arguments.owners.begin(), arguments.owners.end());
  selection.groups.insert(arguments.groups.begin(), arguments.groups.end());
  selection.includes_idle = arguments.includes_idle;
  for (const std::string& glob : arguments.subscriptions) selection.names.add(glob);

  Result<void> nested = check_nested("--tenant", selection.tenants, "--namespace", selection.namespaces);
  if (nested) nested = check_nested("--tenant", selection.tenants, "--topic", selection.topics);
  if (nested) nested = check_nested("--namespace", selection.namespaces, "--topic", selection.topics);
  if (!nested) return nested.error();
  return selection;
}

Result<model::Selection> parse_selection_for_removal(SelectionArguments arguments) {
  for (std::string& topic : arguments.topics) topic = std::string(model::without_partition(topic));
  for (std::string& place : std::views::keys(arguments.members)) {
    const bool is_namespace = std::ranges::count(place, '/') == 1;
    if (!is_namespace) place = std::string(model::without_partition(place));
  }
  return parse_selection(arguments);
}

std::vector<std::string> unknown_name_notes(const model::Selection& selection, const results::Evaluation& evaluation) {
  std::vector<std::string> notes = unknown_owner_notes(selection.owners, evaluation);
  for (const std::string& group : unknown_groups(selection.groups, evaluation)) {
    notes.push_back(fmt::format(
        "--group: found no subscription in the group '{}'. Write its name as `tidemark scan --all` prints it.", group));
  }
  return notes;
}

}  // namespace tidemark::daemon
