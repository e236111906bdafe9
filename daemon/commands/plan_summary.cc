#include "daemon/commands/plan_summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text/escape.h"
#include "base/time.h"
#include "base/units.h"
#include "model/finding.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "model/results/evaluation.h"
#include "model/results/subscription.h"
#include "model/states.h"
#include "plan/group_text.h"
#include "plan/plan.h"
#include "plan/plan_formats.h"
#include "report/notice.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

std::string coarse_backlog_age(Duration age) {
  const auto days = std::chrono::floor<std::chrono::days>(age);
  return format_duration(days.count() >= 2 ? Duration{days} : age);
}

// Returns the range of the members' backlog ages, such as "11d to 37d".
std::string backlog_ages_cell(const plan::PlannedGroup& group) {
  std::set<Duration> ages;
  for (const plan::PlannedRemoval& member : group.members) ages.insert(member.backlog_age());
  ages.erase(Duration{0});
  if (ages.empty()) return "-";
  const std::string youngest = coarse_backlog_age(*ages.begin());
  const std::string oldest = coarse_backlog_age(*ages.rbegin());
  const bool are_alike = youngest == oldest || *ages.rbegin() - *ages.begin() < std::chrono::hours{1};
  return are_alike ? youngest : youngest + " to " + oldest;
}

report::TableRow planned_group_row(const plan::PlannedGroup& group, bool shows_owner) {
  std::set<std::string_view> states;
  std::set<std::string_view> topics;
  for (const plan::PlannedRemoval& member : group.members) {
    states.insert(model::name_of(member.state));
    topics.insert(member.topic);
  }
  report::TableRow row;
  row.head = fmt::to_string(fmt::join(states, ", "));
  row.names = {plan::members_cell(group.name, group.members.size(), group.members.size()), plan::topics_cell(topics)};
  if (shows_owner) row.names.push_back(group.owner.empty() ? "unknown" : group.owner);
  row.values = {backlog_ages_cell(group), plan::reclaimable_cell(group.frees)};
  std::vector<std::string> notes = notes_for_owner(group);
  if (!group.overlap.empty()) notes.push_back(group.overlap);
  row.notes = {fmt::to_string(fmt::join(notes, " "))};
  return row;
}

// Lists each owner's groups together. The owner of the largest group comes first.
std::string planned_groups_table(std::span<const plan::PlannedGroup> groups, std::size_t width) {
  const bool shows_owner = !std::ranges::all_of(groups, &std::string::empty, &plan::PlannedGroup::owner);
  std::map<std::string_view, std::size_t> owner_ranks;
  std::multimap<std::size_t, const plan::PlannedGroup*> by_owner;
  for (const plan::PlannedGroup& group : groups)
    by_owner.emplace(owner_ranks.try_emplace(group.owner, owner_ranks.size()).first->second, &group);
  std::vector<report::TableRow> rows;
  rows.reserve(groups.size());
  for (const auto& [rank, group] : by_owner) rows.push_back(planned_group_row(*group, shows_owner));
  report::TableHeader header{
      .head = "STATE", .names = {"SUBSCRIPTION", "TOPIC"}, .values = {"BACKLOG AGE", "RECLAIMABLE"}};
  if (shows_owner) header.names.emplace_back("OWNER");
  return report::render_table(header, std::move(rows), width, /*color=*/false);
}

}  // namespace

std::vector<std::string> notes_for_owner(const plan::PlannedGroup& group) {
  const plan::PlannedRemoval& first = group.members.front();
  std::vector<std::string> notes;
  OptionalTime first_due_ms;
  std::size_t announced = 0;
  for (const plan::PlannedRemoval& member : group.members) {
    first_due_ms = earlier_of(first_due_ms, member.notice_due_ms);
    if (member.notice_due_ms) ++announced;
  }
  if (first_due_ms) notes.push_back(report::notice_sentence(*first_due_ms, announced, group.members.size()));
  if (first.has_delayed_messages) notes.emplace_back("It has delayed messages.");
  const auto deletes_topic = [](const plan::PlannedRemoval& member) {
    return member.cautions.contains(plan::Risk::kTopicDeletion);
  };
  if (const auto count = std::ranges::count_if(group.members, deletes_topic); count > 0)
    notes.push_back(fmt::format("The broker may then delete {}.",
                                count == 1 && group.members.size() == 1 ? "the topic" : counted(count, "topic")));
  // Members of a group with generated names come and go, so a connected one says nothing about the others.
  if (group.connected > 0 && model::has_chosen_name(first.group))
    notes.push_back(fmt::format("This name has a consumer on {}.", counted(group.connected, "other topic")));
  std::set<std::string> ended;
  for (const plan::PlannedRemoval& member : group.members) {
    for (const plan::Warning& warning : member.notes.warnings) {
      if (warning.risk == plan::Risk::kExpiredSilence) ended.insert(warning.sentence());
    }
  }
  notes.insert(notes.end(), ended.begin(), ended.end());
  return notes;
}

std::string skipped_subscription_lines(const plan::Plan& plan, std::size_t max_lines) {
  std::map<std::string, std::string_view> skipped;  // counts all partitions of a subscription as one
  for (const plan::SkippedSubscription& entry : plan.skipped)
    skipped[fmt::format("{} [{}]", model::without_partition(entry.topic), entry.subscription)] = entry.reason;
  if (skipped.empty()) return {};
  std::string text = fmt::format("Skipped: {}.\n", skipped.size());
  const auto shown = static_cast<std::ptrdiff_t>(std::min(max_lines, skipped.size()));
  for (const auto& [name, reason] : skipped | std::views::take(shown))
    text += formats::escape_unprintable(fmt::format("  {}: {}", name, reason)) + "\n";
  if (skipped.size() > max_lines) text += fmt::format("  and {} more in the plan\n", skipped.size() - max_lines);
  return text;
}

std::string plan_overview(const plan::Plan& plan, const PlanLayout& layout) {
  constexpr std::size_t kMaxGroups = 50;
  constexpr std::size_t kMaxSkipped = 3;
  std::string text;
  for (const std::string& line : plan::plan_summary(plan)) text += formats::escape_unprintable(line) + "\n";
  if (!plan.groups.empty()) {
    const std::size_t shown = layout.lists_all ? plan.groups.size() : std::min(kMaxGroups, plan.groups.size());
    text += "\n" + planned_groups_table(std::span(plan.groups).first(shown), layout.width);
    if (shown < plan.groups.size())
      text += fmt::format("Use --format text for {}.\n", counted(plan.groups.size() - shown, "smaller group"));
    text += "\n";
  }
  text += skipped_subscription_lines(plan, layout.lists_all ? SIZE_MAX : kMaxSkipped);
  if (plan.notes.below_min_bytes > 0) {
    text += fmt::format("Not listed: {} in groups that free less than --min-bytes.\n",
                        counted(plan.notes.below_min_bytes, "subscription"));
  }
  return text;
}

std::string reclaimable_shortfall(const plan::Plan& plan, const results::Evaluation& evaluation, bool is_waiting) {
  const std::int64_t total = evaluation.totals().pinned.reclaimable_bytes.value_or(0);
  if (plan.frees().bytes >= total) return {};
  std::string text =
      fmt::format("The scan counts {} more as reclaimable, for subscriptions that this plan leaves out.\n",
                  format_bytes(total - plan.frees().bytes));
  if (!is_waiting && !plan.skipped.empty())
    text += "A scan may keep suggesting a skipped subscription. To stop that, silence it.\n";
  return text;
}

std::string omitted_subscription_counts(const results::Evaluation& evaluation) {
  results::StateCounts omitted;
  // The owner of a subscription whose state is unknown may be unknown too, so those of all owners count.
  auto unknown = evaluation.totals().subscriptions.by_state[model::State::kUnknown];
  evaluation.for_each_subscription(results::with_findings(), [&](const results::Subscription& one) {
    if (!results::could_be_removed(one) || is_plan_candidate(one)) return;
    if (evaluation.find_topic(one.topic)->totals.topics.unread_positions > 0) {
      ++unknown;
    } else {
      ++omitted[last_known_state(one)];
    }
  });
  std::string text;
  if (const auto unused = std::exchange(omitted[model::State::kUnused], 0); unused > 0) {
    text += fmt::format(
        "Not listed: {} with a chosen name, whose consumer may only be scaled to zero. To select one, pass "
        "--group NAME --include-idle.\n",
        counted(unused, "unused subscription"));
  }
  std::vector<std::string> counts;
  for (const auto& state : model::kStates) {
    if (omitted[state.state] > 0)
      counts.push_back(counted(omitted[state.state], fmt::format("{} subscription", state.name)));
  }
  if (!counts.empty()) {
    text += fmt::format(
        "Not listed: {} that may have had a consumer recently. To select one, pass --group NAME --include-idle.\n",
        fmt::join(counts, " and "));
  }
  if (unknown > 0)
    text +=
        fmt::format("Not listed: {} whose state is unknown{}. See `tidemark scan`.\n", counted(unknown, "subscription"),
                    evaluation.lists_everything() ? "" : ", counted over all owners and groups");
  return text;
}

}  // namespace tidemark::daemon
