// `tidemark explain` scans one topic or namespace, and explains a subscription or the groups that match a pattern.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iostream>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/cli/selection_options.h"
#include "daemon/cli/single_scan.h"
#include "daemon/commands/commands.h"
#include "daemon/commands/explain_output.h"
#include "detector/naming/connected_members.h"
#include "model/name_glob.h"
#include "plan/removable.h"
#include "report/explanation.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

// Returns the cursors on all partitions that match `filter` and `is_wanted`.
std::vector<model::CursorVerdict> cursors_matching(const results::Evaluation& evaluation, results::Filter filter,
                                                   const std::function<bool(const model::CursorVerdict&)>& is_wanted) {
  std::vector<model::CursorVerdict> cursors;
  for (results::CursorReader reader(evaluation, std::move(filter)); const auto* cursor = reader.next();) {
    if (is_wanted(*cursor)) cursors.push_back(*cursor);
  }
  return cursors;
}

Explained explain_subscription(const advice::Situation& situation, const results::Subscription& subscription) {
  const std::string scope(subscription.partitions.count > 1 ? results::topic_of(subscription) : subscription.topic);
  return {.state = subscription.state,
          .scope = scope,
          .name = std::string(subscription.cursor),
          .explanation = report::explain(situation, subscription),
          .cursors = cursors_matching(situation.evaluation, {.topic = scope},
                                      [&](const auto& cursor) { return cursor.cursor == subscription.cursor; })};
}

// Finds a subscription by its name, or else by the escaped form in which reports and suggested commands print it.
Result<results::Subscription> find_by_real_or_printed_name(const results::Evaluation& evaluation,
                                                           const std::string& topic, const std::string& name) {
  auto found = evaluation.find_subscription(topic, name);
  if (found) return found;
  evaluation.for_each_subscription({.topic = topic}, [&](const results::Subscription& one) {
    if (report::escape_unprintable(one.cursor) == name) found = one;
  });
  return found;
}

// Returns the subscription group whose name equals `glob`, such as "web-*". If there is none, returns the groups that
// contain a subscription matching `glob`.
std::vector<results::Group> matching_groups(const advice::Situation& situation, const std::string& glob) {
  const results::Evaluation& evaluation = situation.evaluation;
  std::set<std::string> names;
  evaluation.for_each_subscription({.notable = true}, [&](const results::Subscription& one) {
    if (model::glob_matches(glob, one.cursor, one.group)) names.insert(one.group);
  });
  for (const auto& exact : {glob, model::escape_as_glob(glob)}) {
    if (names.contains(exact)) names = {exact};
  }
  auto groups = plan::Removable(situation.snapshot, evaluation).ranked_groups({.filter = {.notable = true}});
  std::erase_if(groups, [&](const auto& group) { return !names.contains(group.worst.group); });
  return groups;
}

// The subscriptions of one group that have a consumer.
struct ConnectedGroup {
  results::Subscription member;
  std::set<std::string_view> topics;
};

// Returns the groups with a member that matches `glob`, and that has a consumer or may have one.
std::map<std::string, ConnectedGroup> connected_groups(const results::Evaluation& evaluation, const std::string& glob) {
  std::map<std::string, ConnectedGroup> groups;
  evaluation.for_each_subscription({}, [&](const results::Subscription& member) {
    if (member.kind != model::CursorKind::kSubscription || member.connection == model::Connection::kIdle) return;
    if (!model::glob_matches(glob, member.cursor, member.group)) return;
    groups.try_emplace(member.group, member).first->second.topics.insert(results::topic_of(member));
  });
  return groups;
}

std::vector<Explained> explain_groups(const advice::Situation& situation, const std::string& glob) {
  std::map<std::string, ConnectedGroup> in_use = connected_groups(situation.evaluation, glob);
  detector::ConnectedMembers connected(situation.evaluation);
  std::vector<Explained> all;
  const auto add = [&](const results::Subscription& member, std::string_view name, report::Explanation text) {
    const std::string ns(model::namespace_of(member.topic));
    all.push_back({Explained::Kind::kGroup, member.state, ns, std::string(name), std::move(text),
                   cursors_matching(situation.evaluation, {.ns = ns},
                                    [&](const auto& cursor) { return cursor.group == member.group; })});
  };
  for (const results::Group& group : matching_groups(situation, glob)) {
    const auto own = in_use.extract(group.worst.group);
    const std::optional<std::int64_t> count = own ? connected.count(own.key(), own.mapped().topics) : 0;
    add(group.worst, group.name(), report::explain(situation, group, count));
  }
  for (const auto& [name, group] : in_use) {
    const std::optional<std::int64_t> count = connected.count(name, group.topics);
    if (count && detector::naming_of(group.member) == detector::Naming::kNewEachStart)
      add(group.member, name, report::explain_leaking_client(group.member, *count));
  }
  return all;
}

// Explains the recently removed subscriptions that match `glob`, if there are any. `topic` is empty for a namespace.
std::optional<Explained> explain_removed_matches(const results::Evaluation& evaluation, const std::string& ns,
                                                 const std::string& topic, const std::string& glob) {
  // The group of a removed subscription is not known, so only the fixed parts of a group's name can select it.
  const std::string plain_glob = model::has_placeholder(glob) ? model::group_name_with_stars(glob) : glob;
  if (plain_glob == "*" && glob != "*") return std::nullopt;
  const results::Filter place{.ns = ns, .topic = topic};
  const std::vector<model::RemovedCursor> removed = evaluation.find_removed([&](const model::RemovedCursor& cursor) {
    const bool has_name = report::escape_unprintable(cursor.cursor) == glob ||
                          model::glob_matches(plain_glob, cursor.cursor, /*group=*/{});
    return has_name && place.matches_topic(cursor.topic);
  });
  if (removed.empty()) return std::nullopt;
  const model::RemovedCursor& last = *std::ranges::max_element(removed, {}, &model::RemovedCursor::removed_ms);
  return Explained{.kind = Explained::Kind::kRemoved,
                   .state = last.state,
                   .scope = topic.empty() ? ns : topic,
                   .name = glob,
                   .explanation = report::explain_removed(removed, evaluation.at_ms),
                   .removed_ms = last.removed_ms};
}

// Catches a cluster URL in the place of TOPIC or SUBSCRIPTION. A real subscription name can start with "http://", so
// such a name is accepted if another argument names the cluster.
Result<void> check_url_is_last(const ExplainArguments& arguments) {
  constexpr std::string_view kUsageText =
      "tidemark explain TOPIC SUBSCRIPTION URL, or tidemark explain TENANT/NAMESPACE PATTERN URL";
  const auto is_url = [](std::string_view text) { return text.starts_with("http://") || text.starts_with("https://"); };
  if (is_url(arguments.topic)) return Error{Errc::kConfig, fmt::format("the URL comes last: {}", kUsageText)};
  const ConfigArguments& given = arguments.common;
  const bool has_cluster = (!given.url.empty() && !given.has_url_from_environment) ||
                           (!given.config.empty() && !given.has_config_from_environment);
  if (is_url(arguments.subscription) && !has_cluster)
    return Error{Errc::kConfig, fmt::format("the subscription is missing: {}", kUsageText)};
  return {};
}

// Returns the topic or namespace to scan. A subscription pattern such as "web-*" needs the whole namespace, because its
// group can have members on any topic there.
Result<model::Selection> place_to_explain(const ExplainArguments& arguments) {
  if (std::ranges::count(arguments.topic, '/') == 1) return parse_selection({.namespaces = {arguments.topic}});
  const auto topic = model::full_topic_name(arguments.topic);
  auto place = parse_selection({.topics = {std::string(model::without_partition(topic))}});
  const bool is_pattern = model::escape_as_glob(arguments.subscription) != arguments.subscription;
  if (place && is_pattern) return parse_selection({.namespaces = {std::string(model::namespace_of(topic))}});
  return place;
}

}  // namespace

int run(const ExplainArguments& arguments) {
  if (const Result<void> checked = check_url_is_last(arguments); !checked) return fail(checked.error());
  const Result<ClusterSettings> settings = ClusterSettings::load(arguments.common);
  if (!settings) return fail(settings.error());
  const auto topic = model::full_topic_name(arguments.topic);
  const auto place = place_to_explain(arguments);
  if (!place)
    return fail(Error{Errc::kConfig,
                      "'" + arguments.topic +
                          "' is not a persistent topic; use TENANT/NAMESPACE/TOPIC, or topic://... if it is scalable"});
  const inventory::Filter places = inventory::Filter::covering(*place);
  Result<ScanSources> sources = ScanSources::find(*settings, places);
  if (!sources) return fail(sources.error());
  auto result = scan_once(*sources, places, {.accepts_deleted_topic = true});
  if (!result) return fail(result.error());
  if (const auto note = partial_coverage_note(*sources, *result->evaluation)) print_note(*note);
  drop_bookie_problems(*result);
  for (const auto& line : result->problem_lines()) print_note(line);
  auto found = find_by_real_or_printed_name(*result->evaluation, topic, arguments.subscription);
  // If the topic has been migrated to a scalable topic, look for the subscription there.
  if (const auto migrated = model::to_scalable_topic_name(topic); !found && result->evaluation->find_topic(migrated))
    found = find_by_real_or_printed_name(*result->evaluation, migrated, arguments.subscription);
  for (const auto& line : result->snapshot->missing_data_notes) print_note(line);
  const advice::Situation situation{*result->snapshot, *result->evaluation, arguments.invocation};
  const std::string ns = place->namespaces.empty() ? "" : *place->namespaces.begin();
  std::vector<Explained> all =
      found ? std::vector{explain_subscription(situation, *found)} : explain_groups(situation, arguments.subscription);
  if (!found) {
    if (auto removed =
            explain_removed_matches(*result->evaluation, ns, ns.empty() ? topic : "", arguments.subscription))
      all.push_back(std::move(*removed));
  }
  if (all.empty()) {
    const auto no_match = fmt::format(
        "no leftover in {} matches '{}', and no connected consumer has such a generated name; list the "
        "subscriptions with `tidemark scan --all`",
        ns, arguments.subscription);
    const auto error = ns.empty() ? found.error()
                                  : result->evaluation->not_found(
                                        {}, fmt::format("a match for '{}'", arguments.subscription), no_match);
    // If a broker request failed, exit with a network error instead of "not found": the subscription may be too new to
    // appear in the broker stats. A failed Prometheus query does not count.
    result->problems.erase(monitor::kPrometheusHistoryProblem);
    return fail(Error{result->problem_lines().empty() ? error.code() : Errc::kNetwork, error.text()});
  }
  std::cout << (arguments.format == "json" ? explanations_json(all, *result->evaluation) + "\n"
                                           : explanations_text(all, terminal_options().width));
  if (!std::cout.flush()) return fail(Error{Errc::kIo, "cannot write to standard output"});
  const bool is_age_unproven = found && found->connection == model::Connection::kIdle &&
                               (found->state == model::State::kIdle || found->state == model::State::kSuspect);
  if (is_age_unproven && !has_history_source(*sources))
    std::cerr << "tidemark: a broker restart resets the inactive time. " << kHistoryHint << "\n";
  return kClean;
}

}  // namespace tidemark::daemon
