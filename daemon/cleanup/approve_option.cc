#include "daemon/cleanup/approve_option.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "base/text/abbreviated_list.h"
#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "detector/naming/generated.h"
#include "model/finding.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "plan/plan_groups.h"

namespace tidemark::daemon {
namespace {

// One value of --approve. Its meaning follows from its text alone.
class ApprovePattern {
 public:
  explicit ApprovePattern(std::string text)
      : text_(std::move(text)),
        exact_name_(model::exact_name_in(text_)),
        is_group_name_(detector::has_form_of_group_name(text_)) {}

  const std::string& text() const { return text_; }
  bool is_group_name() const { return is_group_name_; }
  bool is_exact_name_of(const plan::PlannedRemoval& member) const { return exact_name_ == member.subscription; }

  // True if the pattern matches the subscription as a value of `plan --subscription`.
  bool matches_as_glob(const plan::PlannedRemoval& member) const {
    return model::glob_matches(text_, member.subscription, member.group);
  }

  bool selects(const plan::PlannedRemoval& member) const {
    if (text_ == "*" || is_exact_name_of(member)) return true;
    if (is_group_name_) return member.group == text_;
    return (model::has_placeholder(text_) || !model::has_chosen_name(member.group)) && matches_as_glob(member);
  }

 private:
  std::string text_;
  std::optional<std::string> exact_name_;
  bool is_group_name_;
};

// Returns why `pattern` must not approve `member` although it selects it, or an empty string if it may.
std::string_view approval_objection(const ApprovePattern& pattern, std::size_t match_count, bool matches_abandoned,
                                    const plan::PlannedRemoval& member) {
  if (member.kept) return "where the plan says `keep: true`";
  const bool is_exact_name = pattern.is_exact_name_of(member);
  if (is_exact_name && match_count == 1) return {};
  if (member.has_delayed_messages) return "where it has delayed messages";
  if (member.may_be_in_use && !is_exact_name) return "where it may be in use; pass the exact name";
  const bool is_suspect = evidence_strength_of(member) == plan::EvidenceStrength::kSuspect;
  if (is_suspect && matches_abandoned && pattern.text() != "*")
    return "where it is only suspect; approve it at the prompt, or select only suspects with --topic";
  return {};
}

// Adds what `pattern` selects among `removals` to `approvals`. Returns an unescaped line if it selects nothing, and one
// for each reason why it does not approve a match.
std::vector<std::string> approve_selected(const ApprovePattern& pattern, const plan::Removals& removals,
                                          plan::Approvals& approvals) {
  plan::Removals matches = removals;
  std::erase_if(matches, [&](const plan::PlannedRemoval* member) { return !pattern.selects(*member); });
  if (matches.empty()) return {fmt::format("--approve '{}' approves no subscription of this plan.", pattern.text())};
  // The user may mean a client's temporary topics, or the queue that a person has named.
  const auto differ_in_group = [&](const plan::PlannedRemoval* a, const plan::PlannedRemoval* b) {
    return pattern.is_exact_name_of(*a) && model::topics_of_group(a->group) != model::topics_of_group(b->group);
  };
  if (std::ranges::adjacent_find(matches, differ_in_group) != matches.end()) {
    const auto* of_topics = *std::ranges::max_element(matches, {}, [](const auto* one) { return one->group.size(); });
    return {
        fmt::format("--approve '{}' approves nothing, because several groups have that name. Approve one group, such "
                    "as {}, or select the topics with --topic.",
                    pattern.text(), formats::quote_for_shell(of_topics->group))};
  }
  const bool matches_abandoned = std::ranges::any_of(matches, [](const plan::PlannedRemoval* member) {
    return evidence_strength_of(*member) == plan::EvidenceStrength::kInactive;
  });
  std::map<std::pair<std::string_view, std::string_view>, std::set<std::string_view>>
      refused;  // by namespace and reason
  plan::Removals approved;
  for (const plan::PlannedRemoval* member : matches) {
    const std::string_view objection = approval_objection(pattern, matches.size(), matches_abandoned, *member);
    if (objection.empty()) {
      approved.push_back(member);
    } else if (!approvals.is_approved(*member)) {
      refused[{model::namespace_of(member->topic), objection}].insert(member->subscription);
    }
  }
  approvals = approvals.with(approved, plan::Answer::kApproved);
  std::vector<std::string> lines;
  lines.reserve(refused.size());
  for (const auto& [key, names] : refused) {
    lines.push_back(fmt::format("--approve '{}' does not approve {} in {} {}.", pattern.text(), fmt::join(names, ", "),
                                key.first, key.second));
  }
  return lines;
}

// Describes the unapproved subscriptions whose names fit `pattern` although it does not select them, with the options
// that do. Returns an empty string if there is none.
std::string left_out_line(const ApprovePattern& pattern, const plan::Removals& removals,
                          const plan::Approvals& approvals) {
  constexpr std::size_t kMaxOptions = 10;
  std::size_t count = 0;
  std::set<std::string> options;
  for (const plan::PlannedRemoval* member : removals) {
    if (approvals.is_approved(*member) || member->kept || pattern.selects(*member) || !pattern.matches_as_glob(*member))
      continue;
    ++count;
    const bool is_generated = model::has_generated_names(member->group);
    const std::string name = is_generated ? member->group : model::escape_as_glob(member->subscription);
    options.insert((name.starts_with('-') ? "--approve=" : "--approve ") + formats::quote_for_shell(name));
  }
  if (count == 0) return {};
  return fmt::format("--approve '{}' leaves out {}, because that pattern {}. To remove {} too, add: {}", pattern.text(),
                     counted(count, "subscription"),
                     pattern.is_group_name() ? "means only the group of that name" : "matches only generated names",
                     count == 1 ? "it" : "them",
                     formats::abbreviated_list(options, {.max_shown = kMaxOptions, .separator = " "}));
}

}  // namespace

GivenApprovals approve_matching(const std::vector<std::string>& patterns, const plan::Plan& plan) {
  const plan::Approvals in_file = plan::Approvals::in_file(plan);
  if (patterns.empty()) return {in_file};
  const plan::Removals removals = plan.removals();
  plan::Approvals approvals;
  std::string text;
  const auto add_line = [&](const std::string& line) {
    if (!line.empty()) text += formats::escape_unprintable(line) + "\n";
  };
  for (const std::string& pattern : patterns)
    std::ranges::for_each(approve_selected(ApprovePattern(pattern), removals, approvals), add_line);
  for (const std::string& pattern : patterns) add_line(left_out_line(ApprovePattern(pattern), removals, approvals));
  plan::Removals approved_in_plan = in_file.approved_among(removals);
  std::erase_if(approved_in_plan, [&](const plan::PlannedRemoval* member) { return approvals.is_approved(*member); });
  if (!approved_in_plan.empty()) {
    add_line(fmt::format("Only the matches of --approve are removed. This run ignores the plan's approval of {}.",
                         counted(approved_in_plan.size(), "other subscription")));
  }
  return {std::move(approvals), std::move(text)};
}

}  // namespace tidemark::daemon
