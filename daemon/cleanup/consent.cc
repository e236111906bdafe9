#include "daemon/cleanup/consent.h"

#include <fmt/format.h>
#include <unistd.h>

#include <iostream>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "daemon/cleanup/console.h"
#include "daemon/cleanup/notice_steps.h"
#include "daemon/cleanup/review.h"
#include "model/names.h"

namespace tidemark::daemon {
namespace {

void print_way_forward(std::string_view introduction, const std::string& command) {
  std::cerr << fmt::format("{}\n  {}\n", introduction, command);
}

std::string command_without_daemon(const CleanupArguments& arguments) {
  std::string command = "tidemark-cleanup";
  bool is_daemon_value = false;
  for (const std::string& word : arguments.as_given) {
    const bool is_about_daemon = is_daemon_value || word == "--daemon" || word.starts_with("--daemon=");
    is_daemon_value = word == "--daemon";
    if (!is_about_daemon) command += " " + formats::quote_for_shell(word);
  }
  return command + " --daemon none";
}

std::optional<Error> missing_daemon(const Sources& sources) {
  const std::optional<Error> named = sources.problem(SourceProblem::Kind::kNamedDaemonMissing);
  return named ? named : sources.problem(SourceProblem::Kind::kPlanDaemonMissing);
}

// Returns the members that the run can come to remove or announce.
plan::Removals approvable_members(const CleanupArguments& arguments, const plan::Plan& plan,
                                  const plan::Approvals& approvals) {
  const bool can_ask = !arguments.yes && isatty(STDIN_FILENO) != 0;
  const bool may_approve_more = arguments.approve.empty() && (can_ask || !arguments.apply);
  return may_approve_more ? plan.removals() : approvals.approved_among(plan.removals());
}

}  // namespace

Result<std::set<std::string>> watched_notice_namespaces(const CleanupArguments& arguments, const plan::Plan& plan,
                                                        const plan::Approvals& approvals, RuleWatcher& rules) {
  const auto refusal = [](const std::string& cause) {
    return Error{
        Errc::kConfig,
        fmt::format("--notice needs a daemon's history to know that a subscription stays unused, but {}. Start "
                    "`tidemark serve`, and write a new plan with --daemon http://HOST:10920.",
                    cause)};
  };
  const Result<const cleanup::Rules*> current = rules.current();
  if (!current) return current.error();
  if (const std::optional<Error> missing = missing_daemon(rules.sources()))
    return refusal("a daemon is unavailable: " + missing->text());
  if (!rules.sources().has_history()) return refusal("this cleanup uses none");
  if (plan.source.daemons.empty() && plan.source.state.empty()) return refusal("the plan was written without one");
  const TimeMs now = SystemClock{}.now();
  plan::Removals members = approvable_members(arguments, plan, approvals);
  const auto is_excluded = [&](std::string_view ns) { return !(*current)->namespaces.contains(ns); };
  std::erase_if(members, [&](const auto* member) { return is_excluded(model::namespace_of(member->topic)); });
  std::vector<std::string> uncovered = plan::namespaces_of(members);
  std::erase_if(uncovered, [&](const std::string& ns) { return rules.sources().covers(ns, now); });
  if (!uncovered.empty()) return refusal("no daemon covers " + describe_namespaces(uncovered));
  std::set<std::string> namespaces = notice_namespaces(members);
  for (const plan::FinishedNotice& finished : plan.finished_notices) {
    const std::string& ns = finished.property.ns;
    if (!is_excluded(ns) && rules.sources().covers(ns, now)) namespaces.insert(ns);
  }
  return namespaces;
}

Result<bool> get_consent(const CleanupArguments& arguments, const CleanupSettings& settings, const plan::Plan& plan,
                         const plan::Approvals& approvals, RuleWatcher& rules) {
  const Result<const cleanup::Rules*> current = rules.current();
  if (!current) return current.error();
  const bool can_ask = !arguments.yes && isatty(STDIN_FILENO) != 0;
  std::vector<std::string> uncovered = plan::namespaces_of(approvable_members(arguments, plan, approvals));
  std::erase_if(uncovered, [&](const std::string& ns) { return !(*current)->namespaces.contains(ns); });
  rules.hold_on_to_sources(uncovered);
  if (uncovered.empty() || rules.has_declined_daemons()) return true;
  const TimeMs now = SystemClock{}.now();
  std::erase_if(uncovered, [&](const std::string& ns) { return rules.sources().covers(ns, now); });
  const std::string new_plan = settings.plan_command(arguments.plan);

  if (missing_daemon(rules.sources())) {
    if (!arguments.apply) {
      print_line("With --apply, the cleanup would be refused, because that daemon is unavailable.");
      return true;
    }
    print_error({Errc::kConfig,
                 "nothing was removed, because a daemon is unavailable: " + missing_daemon(rules.sources())->text()});
    print_way_forward("Start the daemon, or pass its current URL with --daemon. To go without it, write a new plan:",
                      new_plan + " --daemon none");
    return false;
  }
  if (uncovered.empty()) return true;

  const std::string risk = fmt::format(
      "no daemon covers {}. A daemon can have a silence, or can have seen a consumer that the brokers have forgotten.",
      describe_namespaces(uncovered));
  if (!arguments.apply) {
    print_line("With --apply, the cleanup needs your consent, because " + risk);
    return true;
  }
  if (can_ask && confirm_without_daemon("Your consent is needed, because " + risk)) {
    rules.expire();
    return true;
  }
  print_error(
      {Errc::kConfig, can_ask ? "not confirmed, so nothing was removed." : "nothing was removed, because " + risk});
  print_way_forward("If a daemon monitors this cluster, write the plan with the URL of that daemon, or of each shard:",
                    new_plan + " --daemon http://HOST:10920");
  print_way_forward("If none does, remove the subscriptions without a daemon:", command_without_daemon(arguments));
  return false;
}

}  // namespace tidemark::daemon
