#include "exporter/notice_tickets.h"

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
#include <vector>

#include "base/time.h"
#include "exporter/owner_labels.h"
#include "model/finding.h"
#include "model/keep_command.h"
#include "model/keeps.h"
#include "model/names.h"
#include "model/results/evaluation.h"
#include "model/results/subscription.h"
#include "model/snapshot.h"
#include "model/states.h"

namespace tidemark::exporter {
namespace {

// The names point into the results::Evaluation.
struct AnnouncedMember {
  std::string_view topic;  // the full name of the topic or of one partition
  std::string_view name;
  std::int64_t backlog_entries = 0;
  bool is_backlog_known = false;
  std::optional<std::int64_t> backlog_age_ms;
};
using AnnouncedMembers = std::vector<AnnouncedMember>;

// The due time, namespace, group and owner. In this order, a new notice takes no group's name from an earlier ticket.
using TicketKey = std::tuple<TimeMs, std::string_view, std::string, std::string>;
using MembersByTicket = std::map<TicketKey, AnnouncedMembers>;

MembersByTicket find_announced_members(const results::Evaluation& evaluation) {
  MembersByTicket found;
  const results::Filter leftovers{.states = model::StateSet::where(model::is_abandoned_unused_or_suspect)};
  evaluation.for_each_subscription(leftovers, [&](const results::Subscription& one) {
    if (!one.notice_due_ms) return;
    found[{*one.notice_due_ms, model::namespace_of(one.topic), one.group, one.owner.value_or("")}].push_back(
        {.topic = one.topic,
         .name = one.cursor,
         .backlog_entries = one.backlog_entries.value_or(0),
         .is_backlog_known = one.backlog_entries && !has_partial_sums(one),
         .backlog_age_ms = one.backlog_age_ms.get()});
  });
  return found;
}

MembersByTicket merge_tickets_beyond(std::size_t max_groups, const MembersByTicket& all) {
  constexpr TimeMs kDayMs = Duration{std::chrono::days{1}}.count();
  MembersByTicket tickets;
  OwnerLabels owners;
  std::map<std::tuple<TimeMs, std::string_view, std::string_view>, TimeMs> first_due_of_day;
  for (const auto& [key, members] : all) {
    const auto& [due_ms, ns, group, owner] = key;
    if (tickets.size() < max_groups && !group.empty()) {
      tickets.emplace(key, members);
      continue;
    }
    const std::string_view label = owners.label_for(owner);
    const TimeMs first_due_ms = first_due_of_day.try_emplace({due_ms / kDayMs, ns, label}, due_ms).first->second;
    AnnouncedMembers& merged = tickets[{first_due_ms, ns, "", std::string(label)}];
    merged.insert(merged.end(), members.begin(), members.end());
  }
  return tickets;
}

// The limits keep a label below the 2,048 bytes that some stores accept.
std::string short_name_list(const std::set<std::string_view>& names) {
  constexpr std::size_t kMaxNames = 10;
  constexpr std::size_t kEnoughBytes = 300;
  std::string list;
  std::size_t listed = 0;
  for (const std::string_view name : names) {
    if (listed == kMaxNames || list.size() >= kEnoughBytes)
      return fmt::format("{} and {} more", list, names.size() - listed);
    const std::string shortened = model::shorten_reason(name);
    list += fmt::format("{}{}{}", listed == 0 ? "" : ", ", shortened, shortened == name ? "" : "...");
    ++listed;
  }
  return list;
}

void add_ticket_backlog(const AnnouncedMembers& members, NoticeTicket& ticket) {
  std::int64_t entries = 0;
  for (const AnnouncedMember& member : members) {
    entries += member.backlog_entries;
    ticket.backlog_age_ms = std::max(ticket.backlog_age_ms, member.backlog_age_ms);
  }
  if (entries > 0 || std::ranges::all_of(members, &AnnouncedMember::is_backlog_known)) ticket.backlog_entries = entries;
}

void add_ticket_names(const model::Snapshot& snapshot, const AnnouncedMembers& members, NoticeTicket& ticket) {
  // All members are in one namespace, so their keeps belong in the same place.
  const std::string_view keep_ns = find_keeps(snapshot, members.front().topic, members.front().name).place.ns;
  std::set<std::string_view> topics;
  std::set<std::string_view> names;
  std::vector<model::SubscriptionInNamespace> kept;
  for (const AnnouncedMember& member : members) {
    for (const model::KeepPlace& place : model::keep_places(member.topic)) {
      if (place.ns == keep_ns) kept.push_back({.topic = place.topic, .name = member.name});
      if (place.ns == ticket.ns) topics.insert(model::without_partition(place.topic));
    }
    names.insert(member.name);
  }
  ticket.topic_list = short_name_list(topics);
  ticket.name_list = short_name_list(names);
  ticket.keep_command = fmt::to_string(fmt::join(model::keep_command_parts(keep_ns, keep_keys_covering(kept)), " "));
}

}  // namespace

std::vector<NoticeTicket> find_notice_tickets(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                              std::size_t max_groups) {
  std::vector<NoticeTicket> tickets;
  for (const auto& [key, members] : merge_tickets_beyond(max_groups, find_announced_members(evaluation))) {
    NoticeTicket& ticket = tickets.emplace_back();
    std::tie(ticket.due_ms, ticket.ns, ticket.group, ticket.owner) = key;
    ticket.subscriptions = members.size();
    add_ticket_backlog(members, ticket);
    add_ticket_names(snapshot, members, ticket);
  }
  return tickets;
}

}  // namespace tidemark::exporter
