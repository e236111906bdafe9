// `tidemark explain` scans one topic and explains the state of a subscription, as the web UI does.
#include <fmt/format.h>

#include <iostream>
#include <string>
#include <vector>

#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/cli/single_scan.h"
#include "daemon/commands/commands.h"
#include "report/explanation.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

std::string plan_command_of(const ReusableArguments& reusable) {
  std::string command = "tidemark plan";
  for (const auto& [name, value] : reusable.at("plan"))
    command += (name.empty() ? "" : " " + name) + " " + report::shell_word(value);
  return command;
}

void print_explanation(const results::Subscription& found, const report::Explanation& explanation) {
  const auto width = terminal_options().width;
  const auto print_list = [&](const char* title, const std::vector<std::string>& sentences) {
    if (!sentences.empty()) std::cout << "\n" << title << "\n";
    for (const auto& sentence : sentences)
      std::cout << report::wrap(report::escape_unprintable(sentence), width, 4).replace(2, 1, "-");
  };
  const auto heading = fmt::format("{}: {} [{}]", model::name_of(found.state),
                                   found.partitions.count > 1 ? results::topic_of(found) : found.topic, found.cursor);
  std::cout << report::escape_unprintable(heading) << "\n"
            << report::wrap(report::escape_unprintable(explanation.summary), width);
  print_list("Evidence:", explanation.evidence);
  print_list("Remedy:", explanation.remedy);
  if (!explanation.commands.empty()) std::cout << "\nThese commands change nothing in the cluster:\n";
  for (const auto& command : explanation.commands) std::cout << "  " << command << "\n";
}

}  // namespace

int run(const ExplainArguments& arguments) {
  const auto is_url = [](std::string_view text) { return text.starts_with("http://") || text.starts_with("https://"); };
  // A subscription can have a URL as its name, so reject that only if no cluster is given.
  const bool has_cluster = !arguments.common.url.empty() || !arguments.common.config.empty();
  if (is_url(arguments.topic) || (is_url(arguments.subscription) && !has_cluster))
    return fail(Error{Errc::kConfig, "the URL comes last: tidemark explain TOPIC SUBSCRIPTION URL"});
  const auto settings = load_settings(arguments.common);
  if (!settings) return fail(settings.error());
  const auto cluster = chosen_cluster(*settings, arguments.common);
  if (!cluster) return fail(cluster.error());
  const auto topic = model::full_topic_name(arguments.topic);
  const auto filter = parse_filter({"", "", std::string(model::without_partition(topic))});
  if (!filter)
    return fail(Error{Errc::kConfig,
                      "'" + arguments.topic +
                          "' is not a persistent topic; use TENANT/NAMESPACE/TOPIC, or topic://... if it is scalable"});
  auto result = scan_once(*settings, *cluster, *filter);
  if (!result) {
    // The scan reports a missing topic as an error in --topic, an option that this command does not have.
    constexpr std::string_view kOption = "--topic: ";
    const auto text = result.error().text();
    return fail(Error{result.error().code(), text.substr(text.starts_with(kOption) ? kOption.size() : 0)});
  }
  drop_bookie_problems(*result);
  for (const auto& line : result->problem_lines()) print_note(line);
  auto found = result->evaluation->find_subscription(topic, arguments.subscription);
  // The scan includes the scalable topic only if the given topic has been migrated to it.
  if (!found) found = result->evaluation->find_subscription(model::scalable_name_of(topic), arguments.subscription);
  for (const auto& line : result->snapshot->not_seen) print_note(line);
  if (!found) {
    result->problems.erase(kRestoreProblem);  // Only a failed broker request can hide a subscription.
    return fail(
        Error{result->problem_lines().empty() ? Errc::kConfig : Errc::kNetwork,
              fmt::format("found no subscription '{}' on {}; list them with `pulsar-admin topics subscriptions`",
                          arguments.subscription, topic)});
  }
  print_explanation(*found, report::explain(*result->evaluation, *found, plan_command_of(arguments.reusable)));
  if (!std::cout.flush()) return fail(Error{Errc::kIo, "cannot write to standard output"});
  if (found->state == model::State::kIdle && !has_history_source(*settings))
    std::cerr << "tidemark: a broker restart resets the idle time. " << kHistoryHint << "\n";
  return kClean;
}

}  // namespace tidemark::daemon
