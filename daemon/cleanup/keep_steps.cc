#include "daemon/cleanup/keep_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "advice/keep_commands.h"
#include "base/text/utf8.h"
#include "base/units.h"
#include "daemon/cleanup/console.h"
#include "model/keeps.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "plan/plan_keeps.h"
#include "plan/safeguards.h"

namespace tidemark::daemon {
namespace {

std::string default_keep_reason(std::string_view where) {
  return fmt::format("kept {} on {}", where, format_iso8601(SystemClock{}.now()).substr(0, 10));
}

Result<void> check_keep_reason(const std::string& reason) {
  const model::KeepTerms terms = model::KeepTerms::parse(reason);
  if (!formats::is_utf8(reason)) return Error{Errc::kConfig, "--reason: the text is not valid UTF-8"};
  if (terms.has_unreadable_date)
    return Error{Errc::kConfig, "--reason: 'until' must be followed by a date, as in 'until 2027-12-31 yearly audit'"};
  if (terms.has_ended(SystemClock{}.now())) return Error{Errc::kConfig, "--reason: the date has passed"};
  return {};
}

using TopicAndName = std::pair<std::string, std::string>;

// Returns the members that one --keep names, and adds them to `members`. Also returns such subscriptions that the plan
// skips, because a later plan may list them.
std::set<TopicAndName> keep_matching(const std::string& pattern, const model::Selection& selection,
                                     const plan::Plan& plan, plan::Removals& members) {
  const auto matches = [&](const std::string& name, const std::string& group) {
    return name == pattern || model::glob_matches(pattern, name, group);
  };
  std::set<TopicAndName> found;
  for (const plan::PlannedRemoval* member : plan.removals()) {
    if (!matches(member->subscription, member->group)) continue;
    members.push_back(member);
    found.emplace(member->topic, member->subscription);
  }
  for (const plan::SkippedSubscription& one : plan.skipped) {
    if (!matches(one.subscription, one.group) || !plan::are_names_safe_in_url(one.topic, one.subscription)) continue;
    if (selection.contains({one.topic, one.subscription, one.group}))
      found.emplace(model::without_partition(one.topic), one.subscription);
  }
  return found;
}

void print_keep_results(const std::vector<cleanup::KeepResult>& results) {
  std::size_t stored_before = 0;
  for (const cleanup::KeepResult& result : results) {
    const std::string subject = fmt::format("{} [{}]", result.request.topic, result.request.subscription);
    if (result.error) {
      print_error({result.error->code(),
                   fmt::format("the keep for {} was not stored, so only this run is sure to keep the subscription: {}",
                               subject, result.error->text())});
    } else if (result.is_new) {
      print_line(fmt::format("Stored a keep for {} in Pulsar. To end it:", subject));
      print_line("  " + advice::end_keep_command(result.ns, result.key).text());
    } else {
      ++stored_before;
    }
  }
  if (stored_before > 0) print_line(fmt::format("Already in Pulsar: {}.", counted(stored_before, "keep")));
}

}  // namespace

Result<GivenKeeps> find_given_keeps(const CleanupArguments& arguments, const model::Selection& selection,
                                    const plan::Plan& plan) {
  GivenKeeps given;
  if (const Result<void> valid = check_keep_reason(arguments.reason); !valid) return valid.error();
  const std::vector<plan::PlanKeep> in_plan = plan::keeps_in(plan);
  std::set<TopicAndName> named;
  for (const std::string& pattern : arguments.keep) {
    std::set<TopicAndName> found = keep_matching(pattern, selection, plan, given.named_members);
    if (found.empty()) {
      return Error{Errc::kConfig, fmt::format("--keep: '{}' matches no subscription of this plan. `tidemark explain` "
                                              "prints the command that keeps any other.",
                                              pattern)};
    }
    named.merge(found);
  }
  for (const auto& [topic, name] : named) given.requests.push_back({topic, name, arguments.reason});
  // A keep in the plan never ends, so --keep must not replace it with one that does.
  const bool has_end = model::KeepTerms::parse(arguments.reason).until_ms.has_value();
  for (const plan::PlanKeep& keep : in_plan) {
    if (keep.is_for_other_cluster) {
      given.for_other_cluster.push_back(keep);
    } else if (has_end || !named.contains({keep.topic, keep.subscription})) {
      given.requests.push_back({keep.topic, keep.subscription, default_keep_reason("by a cleanup plan")});
    }
  }
  return given;
}

KeepSteps::KeepSteps(AdminSession& session, OpenAuditLog open_audit_log)
    : session_(&session), open_audit_log_(std::move(open_audit_log)) {}

Result<void> KeepSteps::store(const GivenKeeps& keeps) {
  const Result<cleanup::AuditLog*> audit = open_audit_log_();
  if (!audit) return audit.error();
  std::vector<cleanup::KeepResult> results =
      cleanup::store_keeps(*session_, std::bind_front(&AdminSession::send_put, session_), keeps.requests);
  const Error other_cluster{
      Errc::kConfig,
      "its line under `kept` is for another cluster. Keep the subscription there with the command "
      "that `tidemark explain` prints, and delete that line."};
  for (const plan::PlanKeep& keep : keeps.for_other_cluster)
    results.push_back({.request = {keep.topic, keep.subscription, ""}, .ns = "", .key = "", .error = other_cluster});
  print_keep_results(results);
  if (std::ranges::any_of(results, [](const auto& result) { return result.error.has_value(); })) has_failed_ = true;
  for (const cleanup::KeepResult& result : results) {
    if (!result.is_new && !result.error) continue;
    if (Result<void> written = (*audit)->write_keep(result); !written) return written;
  }
  return {};
}

Result<void> KeepSteps::store_from_prompt(const plan::Removals& members) {
  GivenKeeps keeps;
  for (const plan::PlannedRemoval* member : members)
    keeps.requests.push_back({member->topic, member->subscription, default_keep_reason("at the cleanup's prompt")});
  return store(keeps);
}

}  // namespace tidemark::daemon
