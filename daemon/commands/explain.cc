// `tidemark explain` scans one topic or namespace, and explains a subscription or the groups that match a pattern.
#include <fmt/format.h>

#include <algorithm>
#include <iostream>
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
#include "detector/naming/connected_members.h"
#include "model/name_glob.h"
#include "plan/removable.h"
#include "report/explanation.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

void print_explanation(model::State state, std::string_view scope, std::string_view name,
                       const report::Explanation& explanation) {
  const auto width = terminal_options().width;
  const auto print_list = [&](const std::vector<std::string>& sentences) {
    for (const auto& sentence : sentences)
      std::cout << report::wrap_with_hanging_indent(report::escape_unprintable(sentence), width, "  ", 4);
  };
  const auto heading = fmt::format("{}: {} [{}]", model::name_of(state), scope, name);
  std::cout << report::escape_unprintable(heading) << "\n"
            << report::wrap(report::escape_unprintable(explanation.summary), width);
  print_list(explanation.details);
  const report::KeepCommands& keep = explanation.keep;
  if (!keep.end.empty()) std::cout << "\n";
  if (!keep.set.empty()) std::cout << "To keep it:\n  " << keep.set << "\n";
  if (!keep.end.empty()) std::cout << "To end the keep:\n";
  for (const std::string& command : keep.end) std::cout << "  " << command << "\n";
  if (!explanation.remedy.empty()) std::cout << "\nNext steps:\n";
  print_list(explanation.remedy);
  for (const auto& command : explanation.commands) std::cout << "  " << command << "\n";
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

// Explains the groups that match `glob`. Returns false if there is none.
bool explain_groups(const advice::Situation& situation, const std::string& glob) {
  std::map<std::string, ConnectedGroup> in_use = connected_groups(situation.evaluation, glob);
  detector::ConnectedMembers connected(situation.evaluation);
  bool is_first = true;
  const auto print = [&](const results::Subscription& member, std::string_view name, const report::Explanation& text) {
    if (!std::exchange(is_first, false)) std::cout << "\n";
    print_explanation(member.state, model::namespace_of(member.topic), name, text);
  };
  for (const results::Group& group : matching_groups(situation, glob)) {
    const auto own = in_use.extract(group.worst.group);
    const std::optional<std::int64_t> count = own ? connected.count(own.key(), own.mapped().topics) : 0;
    print(group.worst, group.name(), report::explain(situation, group, count));
  }
  for (const auto& [name, group] : in_use) {
    const std::optional<std::int64_t> count = connected.count(name, group.topics);
    if (count && detector::naming_of(group.member) == detector::Naming::kNewEachStart)
      print(group.member, name, report::explain_leaking_client(group.member, *count));
  }
  return !is_first;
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
  const auto is_url = [](std::string_view text) { return text.starts_with("http://") || text.starts_with("https://"); };
  // Catch the mistake of passing the cluster URL as TOPIC or SUBSCRIPTION. A real subscription name can start with
  // "http://", so accept such a name if the cluster is given separately.
  const bool has_cluster = !arguments.common.url.empty() || !arguments.common.config.empty();
  if (is_url(arguments.topic) || (is_url(arguments.subscription) && !has_cluster))
    return fail(Error{Errc::kConfig,
                      "the URL comes last: tidemark explain TOPIC SUBSCRIPTION URL, or tidemark explain "
                      "TENANT/NAMESPACE PATTERN URL"});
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
  auto result = scan_once(*sources, places);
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
  if (found) {
    print_explanation(found->state, found->partitions.count > 1 ? results::topic_of(*found) : found->topic,
                      found->cursor, report::explain(situation, *found));
  } else if (!explain_groups(situation, arguments.subscription)) {
    const std::string ns = place->namespaces.empty() ? "" : *place->namespaces.begin();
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
  if (!std::cout.flush()) return fail(Error{Errc::kIo, "cannot write to standard output"});
  const bool is_age_unproven = found && found->connection == model::Connection::kIdle &&
                               (found->state == model::State::kIdle || found->state == model::State::kSuspect);
  if (is_age_unproven && !has_history_source(*sources))
    std::cerr << "tidemark: a broker restart resets the inactive time. " << kHistoryHint << "\n";
  return kClean;
}

}  // namespace tidemark::daemon
