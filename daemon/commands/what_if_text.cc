#include "daemon/commands/what_if_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/text/escape.h"
#include "base/time.h"
#include "base/units.h"
#include "detector/cursor/expiration.h"
#include "model/finding.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "model/protection.h"
#include "model/states.h"
#include "plan/group_text.h"
#include "plan/what_if.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

using detector::Expiry;
using plan::ExpiringSubscription;

// How much speaks against letting a subscription expire, most first.
enum class ExpiryConcern : std::uint8_t { kKept, kPeriodic, kRecentlyUsed, kUnproven, kNone, kNeverExpires };

ExpiryConcern concern_about(const ExpiringSubscription& entry) {
  if (entry.expiry == Expiry::kReplicated) return ExpiryConcern::kNeverExpires;
  if (entry.kept != detector::KeptBecause::kNotKept) return ExpiryConcern::kKept;
  if (entry.longest_pause_seconds) return ExpiryConcern::kPeriodic;
  if (entry.state == model::State::kAbandoned || !model::has_chosen_name(entry.group)) return ExpiryConcern::kNone;
  // Without history, a monthly job is a suspect.
  return is_abandoned_unused_or_suspect(entry.state) ? ExpiryConcern::kUnproven : ExpiryConcern::kRecentlyUsed;
}

// The members of a group that are alike in their concern and their expiration time.
struct ExpiringGroup {
  ExpiryConcern concern = ExpiryConcern::kNone;
  std::vector<const ExpiringSubscription*> members;  // the one that expires first is in front
};

// Returns the groups in the order of their concern, and then of their first expiry.
std::vector<ExpiringGroup> expiring_groups(const plan::ExpirationPreview& preview) {
  using Key =
      std::tuple<std::string_view, std::string_view, ExpiryConcern, detector::KeptBecause, std::optional<Duration>>;
  std::map<Key, std::size_t> indexes;
  std::vector<ExpiringGroup> groups;
  for (const auto& [expiry, entries] : preview.subscriptions_by_expiry) {
    for (const ExpiringSubscription& entry : entries) {
      const ExpiryConcern concern = concern_about(entry);
      const Key key{model::namespace_of(entry.topic), entry.group, concern, entry.kept, entry.topic_expire};
      const auto [index, is_new] = indexes.try_emplace(key, groups.size());
      if (is_new) groups.emplace_back().concern = concern;
      groups[index->second].members.push_back(&entry);
    }
  }
  std::ranges::stable_sort(groups, {}, &ExpiringGroup::concern);
  return groups;
}

std::string_view expiring_state(const ExpiringSubscription& entry, ExpiryConcern concern) {
  if (concern == ExpiryConcern::kKept) return name_of(entry.kept);
  return concern == ExpiryConcern::kPeriodic ? "periodic" : model::name_of(entry.state);
}

std::string expiry_cell(const ExpiringSubscription& entry) {
  const std::string time = entry.expires_ms ? format_iso8601(*entry.expires_ms) : "";
  switch (entry.expiry) {
    case Expiry::kNow:
      return "now";
    case Expiry::kLater:
      return fmt::format("{} {} UTC", time.substr(0, 10), time.substr(11, 5));
    case Expiry::kOnceLoaded:
      return time.substr(0, 10) + ", if loaded";
    case Expiry::kUnknown:
      return "unknown";
    case Expiry::kWouldHaveExpiredInPause:
      return "in its next pause";
    case Expiry::kReplicated:
    case Expiry::kConnected:
      break;
  }
  return "not while replicated";
}

std::string expiring_group_note(const ExpiringGroup& group) {
  std::set<std::string> notes;
  std::int64_t longest_pause_seconds = 0;
  for (const ExpiringSubscription* member : group.members) {
    if (member->keep_reason) notes.insert("Silenced: " + *member->keep_reason + ".");
    if (member->protection != model::Protection::kNone && member->expiry != Expiry::kReplicated)
      notes.insert(fmt::format("Protected: {}.", descriptor_of(member->protection).reason));
    if (member->topic_expire)
      notes.insert(fmt::format("Its topic's own time of {} applies.", format_duration(*member->topic_expire)));
    if (member->affected_partitions < member->partitions) notes.insert("Some partitions have a consumer.");
    longest_pause_seconds = std::max(longest_pause_seconds, member->longest_pause_seconds.value_or(0));
  }
  if (longest_pause_seconds > 0)
    notes.insert(
        fmt::format("Its consumer has paused for {}.", format_duration(std::chrono::seconds{longest_pause_seconds})));
  return fmt::to_string(fmt::join(notes, " "));
}

report::TableRow expiring_group_row(const ExpiringGroup& group, bool shows_owner) {
  const ExpiringSubscription& first = *group.members.front();
  const std::size_t count = group.members.size();
  std::set<std::string_view> states;
  std::set<std::string_view> topics;
  std::set<std::string_view> owners;
  for (const ExpiringSubscription* member : group.members) {
    states.insert(expiring_state(*member, group.concern));
    topics.insert(member->topic);
    owners.insert(member->owner.empty() ? std::string_view("unknown") : std::string_view(member->owner));
  }
  const bool has_one_name = count == 1 || !model::has_generated_names(first.group);
  report::TableRow row;
  row.head = fmt::to_string(fmt::join(states, ", "));
  row.names = {plan::members_cell(has_one_name ? first.subscription : first.group, count, count),
               plan::topics_cell(topics)};
  if (shows_owner) row.names.push_back(fmt::to_string(fmt::join(owners, ", ")));
  row.values = {expiry_cell(first)};
  row.notes = {expiring_group_note(group)};
  return row;
}

std::string expiring_groups_table(std::string_view heading, const std::vector<ExpiringGroup>& groups,
                                  std::size_t width) {
  if (groups.empty()) return {};
  const bool shows_owner = std::ranges::any_of(groups, [](const ExpiringGroup& group) {
    return !std::ranges::all_of(group.members, &std::string::empty, &ExpiringSubscription::owner);
  });
  std::vector<report::TableRow> rows;
  rows.reserve(groups.size());
  for (const ExpiringGroup& group : groups) rows.push_back(expiring_group_row(group, shows_owner));
  report::TableHeader header{.head = "STATE", .names = {"SUBSCRIPTION", "TOPIC"}, .values = {"CAN EXPIRE"}};
  if (shows_owner) header.names.emplace_back("OWNER");
  return fmt::format("\n{}:\n{}", heading, report::render_table(header, std::move(rows), width, /*color=*/false));
}

}  // namespace

std::string what_if_text(const plan::ExpirationPreview& preview, std::size_t width) {
  std::string text;
  if (const std::int64_t kept = preview.protected_or_silenced_count + preview.overridden_count; kept > 0) {
    text += fmt::format("Do not set this expiration time: it would delete {}.\n",
                        counted(kept, "silenced, protected or overridden subscription"));
  }
  text += fmt::format("This policy deletes a subscription and its unread messages after {} without a consumer.\n",
                      format_duration(preview.expire));
  if (preview.expiring > 0)
    text += fmt::format("It can delete {} of {}.\n", preview.expiring, counted(preview.subscriptions, "subscription"));
  if (preview.frees.bytes > 0)
    text += fmt::format("Those that can expire now would free {}.\n", to_text(preview.frees));
  for (const std::string& reason : preview.not_evaluated)
    text += "Incomplete: " + formats::escape_unprintable(reason) + "\n";
  std::vector<ExpiringGroup> at_risk;
  std::vector<ExpiringGroup> others;
  for (ExpiringGroup& group : expiring_groups(preview))
    (group.concern < ExpiryConcern::kNone ? at_risk : others).push_back(std::move(group));
  text += expiring_groups_table("At risk, because they are needed or may be jobs between two runs", at_risk, width);
  text += expiring_groups_table(at_risk.empty() ? "Without a consumer" : "Others without a consumer", others, width);
  return text + "\nA consumer that is connected now may pause later. Ask the owners for their longest pause.\n";
}

}  // namespace tidemark::daemon
