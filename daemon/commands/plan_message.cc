#include "daemon/commands/plan_message.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "advice/cursor_remedies.h"
#include "base/text/abbreviated_list.h"
#include "base/text/escape.h"
#include "base/time.h"
#include "base/units.h"
#include "daemon/commands/plan_summary.h"
#include "model/consumer_identity.h"
#include "model/finding.h"
#include "model/freed_storage.h"
#include "model/name_glob.h"
#include "model/results/subscription.h"
#include "plan/plan.h"
#include "report/data_holders.h"
#include "report/explanation.h"
#include "report/notice.h"
#include "report/overview.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

constexpr std::size_t kMailWidth = 72;
constexpr std::size_t kMaxMailedLines = 20;  // of one group's topics, and of its keep commands
constexpr std::size_t kMaxMailedNames = 5;

using MailLines = std::vector<std::string>;

// The largest backlog of a group on one topic. Several members have not read the same messages, so a sum would mislead.
struct TopicBacklog {
  std::string_view topic;
  std::size_t members = 0;
  std::int64_t entries = 0;
  std::int64_t bytes = 0;
  Duration age{0};
};

std::vector<TopicBacklog> largest_backlogs_first(const plan::PlannedGroup& group) {
  std::map<std::string_view, TopicBacklog> by_topic;
  for (const plan::PlannedRemoval& member : group.members) {
    TopicBacklog own;
    for (const plan::PlannedCursor& cursor : member.cursors) {
      own.entries += cursor.backlog_entries.value_or(0);
      own.bytes += cursor.backlog_bytes.value_or(0);
    }
    if (!member.shows_backlog()) own = {};
    TopicBacklog& largest = by_topic[member.topic];
    largest = {member.topic, largest.members + 1, std::max(largest.entries, own.entries),
               std::max(largest.bytes, own.bytes), std::max(largest.age, member.backlog_age())};
  }
  const auto values = std::views::values(by_topic);
  std::vector<TopicBacklog> backlogs(values.begin(), values.end());
  std::ranges::stable_sort(backlogs, std::greater{}, &TopicBacklog::bytes);
  return backlogs;
}

// Pulsar counts entries, and an entry can be a batch of messages.
std::string unread_messages_text(const TopicBacklog& backlog) {
  if (backlog.entries == 0 && backlog.bytes == 0) return "No unread message is known.";
  std::string text = backlog.entries > 0 ? "At least " + counted(backlog.entries, "unread message") : "Unread messages";
  if (backlog.bytes > 0) text += fmt::format(" ({})", format_bytes(backlog.bytes));
  if (backlog.age < std::chrono::minutes{1}) return text + ".";
  return fmt::format("{}. The oldest is at least {} old.", text, report::one_unit_text(backlog.age));
}

void add_topic_lines(const plan::PlannedGroup& group, MailLines& lines) {
  const std::vector<TopicBacklog> backlogs = largest_backlogs_first(group);
  for (const TopicBacklog& backlog : backlogs | std::views::take(kMaxMailedLines)) {
    const std::string count = backlog.members > 1 ? fmt::format(" ({} subscriptions)", backlog.members) : "";
    lines.push_back(fmt::format("Topic {}{}", backlog.topic, count));
    lines.push_back("  " + unread_messages_text(backlog));
  }
  if (backlogs.size() > kMaxMailedLines)
    lines.push_back(fmt::format("And {} in {}.", counted(backlogs.size() - kMaxMailedLines, "more topic"), group.ns));
}

void add_last_use_lines(const plan::PlannedGroup& group, TimeMs now, MailLines& lines) {
  TimeMs last_use_ms = 0;
  const model::ConsumerIdentity* consumer = nullptr;
  for (const plan::PlannedRemoval& member : group.members) {
    last_use_ms = std::max(last_use_ms, member.inactive_since_ms);
    const model::ConsumerIdentity* own = member.notes.last_consumer.get();
    if (own != nullptr && (consumer == nullptr || own->seen_ms > consumer->seen_ms)) consumer = own;
  }
  if (const Duration unused{now - last_use_ms}; unused >= std::chrono::minutes{1})
    lines.push_back(fmt::format("No use has been seen for {}.", report::one_unit_text(unused)));
  if (consumer != nullptr) lines.push_back(fmt::format("Last used by {}.", advice::consumer_identity_text(*consumer)));
}

void add_freed_space_lines(const OwnerMessageInput& input, const plan::PlannedGroup& group, MailLines& lines) {
  const model::FreedStorage& frees = group.frees;
  if (frees.bytes > 0) {
    lines.push_back(fmt::format("A removal frees {}{}.", frees.known ? "" : "at least ", format_bytes(frees.bytes)));
    return;
  }
  if (!frees.known || std::ranges::none_of(group.members, &plan::PlannedRemoval::shows_backlog)) return;
  const report::DataHolders holders = report::find_data_holders(input.snapshot, input.evaluation, group.removals());
  lines.emplace_back("A removal frees no space yet.");
  if (!holders.cursors.empty()) {
    lines.push_back(fmt::format("  Pulsar also keeps these messages for: {}.",
                                formats::abbreviated_list(holders.cursors, {.max_shown = kMaxMailedNames})));
  }
  if (holders.retention) lines.emplace_back("  The topic's retention policy keeps messages after a removal.");
  if (holders.open_ledger)
    lines.emplace_back("  The messages are in the topic's open ledger, which Pulsar must close first.");
  if (frees.after_rollover_bytes > 0)
    lines.push_back(
        fmt::format("  A removal frees {} once that ledger is closed.", format_bytes(frees.after_rollover_bytes)));
}

void add_keep_lines(const OwnerMessageInput& input, const plan::PlannedGroup& group, MailLines& lines) {
  const auto command_for = [&](const plan::PlannedRemoval& member, report::KeepScope scope) {
    const results::Subscription subscription =
        input.evaluation.find_subscription(member.topic, member.subscription).value();
    return report::keep_commands_for(input.snapshot, subscription, scope).set;
  };
  const std::string for_all =
      group.members.size() > 1 ? command_for(group.members.front(), report::KeepScope::kGroup) : "";
  if (!for_all.empty()) {
    lines.push_back(fmt::format("To keep every subscription with such a name in {}:", group.ns));
    lines.push_back("  " + for_all);
    return;
  }
  MailLines commands;
  for (const plan::PlannedRemoval& member : group.members | std::views::take(kMaxMailedLines)) {
    const std::string command = command_for(member, report::KeepScope::kSubscription);
    if (!command.empty()) commands.push_back("  " + command);
  }
  const std::string_view object = group.members.size() > 1 ? "them" : "it";
  if (commands.size() < group.members.size()) {
    lines.push_back(fmt::format("To keep {}, ask the Pulsar operator.", object));
    return;
  }
  lines.push_back(fmt::format("To keep {}:", object));
  lines.insert(lines.end(), commands.begin(), commands.end());
}

std::string mailed_group_heading(const plan::PlannedGroup& group) {
  const plan::PlannedRemoval& first = group.members.front();
  if (group.members.size() == 1) return fmt::format("Subscription '{}'", first.subscription);
  if (model::has_chosen_name(first.group))
    return fmt::format("{} subscriptions named '{}'", group.members.size(), first.subscription);
  return fmt::format("{} subscriptions named {}, such as '{}'", group.members.size(), group.name, first.subscription);
}

std::string mailed_group_text(const OwnerMessageInput& input, const plan::PlannedGroup& group) {
  MailLines lines;
  add_topic_lines(group, lines);
  add_last_use_lines(group, input.plan.created_ms, lines);
  const MailLines notes = notes_for_owner(group);
  lines.insert(lines.end(), notes.begin(), notes.end());
  add_freed_space_lines(input, group, lines);
  if (model::has_generated_names(group.members.front().group)) lines.push_back(group.prevention);
  add_keep_lines(input, group, lines);
  std::string text = formats::escape_unprintable(mailed_group_heading(group)) + "\n";
  for (const std::string& line : lines) text += fmt::format("  {}\n", formats::escape_unprintable(line));
  return text;
}

std::string silent_answer(const plan::Removals& removals) {
  const auto has_notice = [](const plan::PlannedRemoval* removal) { return removal->notice_due_ms.has_value(); };
  const std::string_view start = "Do nothing, and let it be removed. That deletes its unread messages for good.";
  if (std::ranges::all_of(removals, has_notice)) return fmt::format("{} The date is given above.", start);
  if (std::ranges::none_of(removals, has_notice)) return fmt::format("{} No date has been announced.", start);
  return fmt::format("{} If a date has been announced, it is given above.", start);
}

std::string three_answers_text(const plan::Removals& removals) {
  const auto item = [](std::string_view number, std::string_view sentences) {
    return report::wrap_with_hanging_indent(sentences, kMailWidth, number, number.size());
  };
  return fmt::format("{} three possible answers:\n",
                     removals.size() > 1 ? "For each subscription, you have" : "You have") +
         item("1. ", "Use it: connect a consumer and acknowledge a message. That cancels an announced removal.") +
         item("2. ",
              "Keep it without a consumer: run the command above, with your reason in place of REASON. The command "
              "needs a tenant admin. If you are not one, ask the Pulsar operator to run it.") +
         item("3. ", silent_answer(removals));
}

}  // namespace

std::string owner_message(const OwnerMessageInput& input) {
  const plan::Plan& plan = input.plan;
  const plan::Removals removals = plan.removals();
  const std::string heading = fmt::format("Unused Pulsar subscriptions of {}{}{}", input.owner,
                                          plan.cluster.empty() ? "" : " on the cluster ", plan.cluster);
  std::string text =
      fmt::format("{}\nAs of {}\n\n", formats::escape_unprintable(heading), report::utc_minute_text(plan.created_ms));
  std::string opening = "No subscription of yours is proposed for removal.";
  if (!removals.empty()) {
    opening = fmt::format(
        "{} to be unused, and may be removed. Pulsar stores every message that a subscription has not read, so an "
        "unused subscription fills the disks.",
        counted(removals.size(), "subscription of yours appears", "subscriptions of yours appear"));
  }
  if (input.may_be_incomplete) opening += " This list may be incomplete. The Pulsar operator can send you a new one.";
  text += report::wrap(opening, kMailWidth);
  for (const plan::PlannedGroup& group : plan.groups) text += "\n" + mailed_group_text(input, group);
  return removals.empty() ? text : fmt::format("{}\n{}", text, three_answers_text(removals));
}

}  // namespace tidemark::daemon
