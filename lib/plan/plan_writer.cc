#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <set>
#include <string_view>
#include <vector>

#include "base/json/json_writer.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "config/value_types.h"
#include "model/names.h"
#include "plan/plan_formats.h"
#include "plan/plan_groups.h"
#include "plan/risks.h"
#include "plan/safeguards.h"

namespace tidemark::plan {
namespace {

// Returns a double-quoted YAML string. Unlike yaml-cpp's emitter, this also escapes invisible and bidirectional
// characters, which could make a reviewer misread a name.
std::string yaml_string(std::string_view text) {
  return '"' + boost::replace_all_copy(formats::escape_name(text), "\"", "\\\"") + '"';
}

template <class Texts>
std::string yaml_list(std::string_view key, const Texts& items) {
  auto text = items.empty() ? "" : fmt::format("    {}:\n", key);
  for (const auto& item : items) text += "      - " + yaml_string(item) + "\n";
  return text;
}

// Returns the line "key: value", or an empty string for an empty value. `key` includes the indentation.
std::string yaml_line(std::string_view key, std::string_view value) {
  return value.empty() ? "" : fmt::format("{}: {}\n", key, yaml_string(value));
}

std::string yaml_number(std::optional<std::int64_t> number) { return number ? std::to_string(*number) : "null"; }

std::string cursor_as_yaml(const PlannedRemoval& removal, const PlannedCursor& cursor) {
  std::vector<std::string> fields{"subscription: " + yaml_string(removal.subscription),
                                  "topic: " + yaml_string(cursor.topic),
                                  fmt::format("keep: {}", removal.kept),
                                  "state: " + yaml_string(model::name_of(removal.state)),
                                  "no_consumer_since: " + yaml_string(format_iso8601(removal.no_consumer_since_ms)),
                                  "inactive_since: " + yaml_string(format_iso8601(removal.inactive_since_ms)),
                                  "backlog_age_seconds: " + yaml_number(cursor.backlog_age_seconds),
                                  "backlog_bytes: " + yaml_number(cursor.backlog_bytes),
                                  "backlog_entries: " + yaml_number(cursor.backlog_entries)};
  const bool has_pattern = !removal.group.empty() && removal.group != removal.subscription;
  if (has_pattern) fields.push_back("group: " + yaml_string(removal.group));
  if (!removal.owner.empty()) fields.push_back("owner: " + yaml_string(removal.owner));
  if (removal.abandoned_after)
    fields.push_back("abandoned_after: " + yaml_string(config::print_value(*removal.abandoned_after)));
  if (removal.may_be_in_use) fields.emplace_back("may_be_in_use: true");
  if (removal.leftover_since_ms)
    fields.push_back("leftover_since: " + yaml_string(format_iso8601(*removal.leftover_since_ms)));
  if (removal.notice_due_ms) fields.push_back("notice_due: " + yaml_string(format_iso8601(*removal.notice_due_ms)));
  if (removal.notice_scope != model::NoticeScope::kNamespace)
    fields.push_back(
        fmt::format("notice_scope: {}", kNoticeScopeNames.at(static_cast<std::size_t>(removal.notice_scope))));
  std::vector<std::string_view> cautions;
  for (const Risk caution : removal.cautions) cautions.push_back(name_of(caution));
  if (!cautions.empty()) fields.push_back(fmt::format("cautions: [{}]", fmt::join(cautions, ", ")));
  if (const std::optional<model::Retention>& policy = removal.retention_policy)
    fields.push_back(fmt::format("retention: {{minutes: {}, megabytes: {}}}", policy->minutes, policy->megabytes));
  if (const auto position = cursor.position_text()) fields.push_back("position: " + yaml_string(*position));
  fields.push_back("frees_bytes: " + yaml_number(cursor.frees.known_bytes()));
  if (cursor.frees.offloaded_bytes > 0) {
    fields.push_back(fmt::format("frees_bookie_bytes: {}", cursor.frees.bytes - cursor.frees.offloaded_bytes));
    fields.push_back(fmt::format("frees_offloaded_bytes: {}", cursor.frees.offloaded_bytes));
  }
  if (cursor.topic_created_ms)
    fields.push_back("topic_created: " + yaml_string(format_iso8601(*cursor.topic_created_ms)));
  if (cursor.unloaded) fields.emplace_back("unloaded: true");
  if (cursor.acked_entries > 0) fields.push_back(fmt::format("acknowledged_entries: {}", cursor.acked_entries));
  if (cursor.moved_by_ttl) fields.emplace_back("moved_by_ttl: true");
  if (cursor.cursor_ledger) fields.push_back("cursor_ledger: " + yaml_string(model::to_string(*cursor.cursor_ledger)));
  if (cursor.last_confirmed)
    fields.push_back("last_confirmed: " + yaml_string(model::to_string(*cursor.last_confirmed)));
  if (cursor.segments.empty() && cursor.position_ms)
    fields.push_back("position_read: " + yaml_string(format_iso8601(*cursor.position_ms)));
  std::vector<std::string> segments;
  segments.reserve(cursor.segments.size());
  for (const auto& own : cursor.segments) {
    segments.push_back(fmt::format("{{segment: {}, backlog_entries: {}, had_consumer: {}}}", own.segment,
                                   own.backlog_entries, own.had_consumer));
  }
  if (!segments.empty()) fields.push_back(fmt::format("segments: [{}]", fmt::join(segments, ", ")));
  return fmt::format("      - {{{}}}\n", fmt::join(fields, ", "));
}

// Describes the group's subscriptions, their ages, and the storage that their removal frees.
std::string group_summary(const PlannedGroup& group, TimeMs now) {
  const std::string backlog_ages = describe_backlog_ages(group.members);
  auto text = fmt::format("{}. {}Inactive for {}. Frees {}.", describe_group_members(group.members),
                          backlog_ages.empty() ? "" : "The backlog age is " + backlog_ages + ". ",
                          describe_inactivity(group.members, now), to_text(group.frees));
  std::set<std::string_view> policies;
  for (const auto& member : group.members) policies.insert(member.notes.retention);
  policies.erase("");
  return policies.empty() ? text : fmt::format("{} Retention: {}.", text, fmt::join(policies, "; "));
}

std::set<std::string> warning_lines(const PlannedGroup& group) {
  std::set<std::string> lines;
  for (const PlannedRemoval& member : group.members) {
    for (const Warning& one : member.notes.warnings) {
      if (is_shown_with_topic(one.risk))
        lines.insert(fmt::format("{}: {}", model::without_domain(member.topic), one.sentence()));
    }
  }
  return lines;
}

void write_yaml_group(const PlannedGroup& group, TimeMs now, std::ostream& out) {
  auto text = yaml_line("  - group", group.name) + yaml_line("    namespace", group.ns);
  text += fmt::format("    approved: {}\n", group.approved);
  if (const auto& pattern = group.members.front().group; pattern != group.name)
    text += yaml_line("    pattern", pattern);
  if (group.members.front().has_delayed_messages) text += "    delayed_messages: true\n";
  text += yaml_line("    evidence", group_summary(group, now));
  text +=
      fmt::format("    connected: {}\n    frees_bytes: {}\n", group.connected, yaml_number(group.frees.known_bytes()));
  text += yaml_list("connected_lookalikes", group.connected_lookalikes);
  if (group.not_listed > 0) text += fmt::format("    idle_not_listed: {}\n", group.not_listed);
  text += yaml_line("    overlap", group.overlap) + yaml_line("    owner", group.owner) +
          yaml_line("    last_consumer", group.last_consumer) + yaml_list("risks", group.risks) +
          yaml_list("warnings", warning_lines(group)) + yaml_line("    prevention", group.prevention);
  if (group.suggests_expiration) text += "    suggest_expiration: true\n";
  out << text << "    cursors:\n";
  for (const auto& member : group.members) {
    for (const auto& cursor : member.cursors) out << cursor_as_yaml(member, cursor);
  }
  out << "\n";
}

std::string yaml_string_list(const std::vector<std::string>& texts) {
  std::vector<std::string> quoted;
  std::ranges::transform(texts, std::back_inserter(quoted), yaml_string);
  return fmt::format("[{}]", fmt::join(quoted, ", "));
}

std::string source_as_yaml(const Plan& plan) {
  const auto& source = plan.source;
  auto text = fmt::format("url: {}\n{}{}bookies: {{metrics_port: {}, urls: {}}}\n", yaml_string(source.url),
                          yaml_line("config", source.config), yaml_line("state", source.state),
                          source.bookies.metrics_port, yaml_string_list(source.bookies.urls));
  text += fmt::format("reached_bookie_admin_api: {}\n", plan.reached_bookie_admin_api);
  text += yaml_line("proxy_url", source.proxy_url);
  if (!source.daemons.empty()) text += fmt::format("daemons: {}\n", yaml_string_list(source.daemons));
  if (source.selected_by) text += fmt::format("selected_by: {}\n", yaml_string_list(*source.selected_by));
  if (plan.listed_bookies > 0) text += fmt::format("listed_bookies: {}\n", plan.listed_bookies);
  return text;
}

void write_json_group(formats::JsonWriter& json, const PlannedGroup& group, TimeMs now) {
  json.member("group", group.name);
  json.member("namespace", group.ns);
  json.member("subscriptions", static_cast<std::int64_t>(group.members.size()));
  json.member("idle_not_listed", static_cast<std::int64_t>(group.not_listed));
  json.member("connected", static_cast<std::int64_t>(group.connected));
  json.member("evidence", group_summary(group, now));
  json.member("frees_bytes", group.frees.known_bytes());
  json.member("overlap", formats::or_null(group.overlap));
  json.member("owner", formats::or_null(group.owner));
  json.values("risks", group.risks);
  json.values("warnings", warning_lines(group));
  json.member("prevention", group.prevention);
}

void write_json_entry(formats::JsonWriter& json, const PlannedRemoval& removal, const PlannedCursor& cursor) {
  json.begin_object();
  json.member("topic", cursor.topic);
  json.member("subscription", removal.subscription);
  json.member("approved", false);  // only a new plan is written as JSON
  json.member("state", model::name_of(cursor.notes.state));
  json.member("no_consumer_since_ms", removal.no_consumer_since_ms);
  json.member("notice_due_ms", removal.notice_due_ms);
  json.member("owner", formats::or_null(removal.owner));
  model::write_last_consumer(json, removal.notes.last_consumer);
  json.member("group", removal.group);
  json.member("mark_delete", cursor.position_text());
  json.member("pinned_bytes", cursor.notes.pinned_bytes);
  json.member("backlog_age_seconds", cursor.backlog_age_seconds);
  write_members(json, cursor.frees);
  json.member("retention", formats::or_null(removal.notes.retention));
  json.member("last_subscription", cursor.notes.topic.last_subscription);
  json.member("topic_deleted", cursor.notes.topic.deleted);
  json.member("reason", cursor.notes.summary);
  std::set<std::string> risks;
  std::set<std::string> warnings;
  for (const Warning& one : removal.notes.warnings)
    (is_shown_with_topic(one.risk) ? warnings : risks).insert(one.sentence());
  json.values("risks", risks);
  json.values("warnings", warnings);
  json.end_object();
}

}  // namespace

std::vector<std::string> plan_summary(const Plan& plan) {
  if (plan.groups.empty()) return {"The plan lists no subscription to remove."};
  std::vector lines{fmt::format("The plan lists {} in {}. {}", counted(plan.removals().size(), "subscription"),
                                counted(plan.groups.size(), "group"),
                                outcome_sentence("Approving the whole plan", plan.notes.outcome))};
  if (plan.frees() == model::FreedStorage{} && std::ranges::any_of(plan.removals(), &PlannedRemoval::shows_backlog))
    lines.emplace_back("A retention policy or another subscription may keep the messages.");
  if (const auto delayed = std::ranges::count_if(plan.removals(), &PlannedRemoval::has_delayed_messages); delayed > 0) {
    lines.push_back(
        fmt::format("{} would lose delayed messages that are not yet due.", counted(delayed, "subscription")));
  }
  if (const auto kept = std::ranges::count_if(plan.removals(), &PlannedRemoval::kept); kept > 0)
    lines.push_back(fmt::format("These numbers include {} with `keep: true`.", counted(kept, "subscription")));
  if (plan.notes.outcome.obstacle == detector::Obstacle::kUsageUnknown) {
    if (!plan.notes.is_standalone)
      lines.emplace_back("The effect on the disks is unknown, because no bookie reported its disk usage.");
    return lines;
  }
  for (const auto& refusal : plan.notes.outcome.compaction.refusals) lines.push_back("Cannot compact " + refusal);
  return lines;
}

void write_plan_yaml(const Plan& plan, std::ostream& out) {
  const std::set<std::string_view> included = waived_protection_names(plan.include);
  for (const auto& line : plan_summary(plan)) out << "# " + formats::escape_unprintable(line) + "\n";
  if (!plan.groups.empty()) out << fmt::format("# {}\n", kGeneralCaution);
  if (std::ranges::count(plan.removals(), model::State::kSuspect, &PlannedRemoval::state) > 0)
    out << "# A suspect has an old backlog and no known activity, but its inactivity is not proven.\n";
  out << fmt::format(
      R"(# Only approved groups are removed, and a removal cannot be undone. To approve a group, answer at the
# prompt or change `approved` to true. To keep one of its subscriptions, change that one's `keep` to true.
#   tidemark-cleanup FILE                     dry run
#   tidemark-cleanup FILE --apply             ask about each group, and remove it
{}tidemark_plan: 3
created: "{}"
cluster: {}
{}include: [{}]

remove:{}
)",
      plan.reached_bookie_admin_api ? "#   tidemark-cleanup FILE --apply --compact   then also compact the bookies\n"
                                    : "",
      format_iso8601(plan.created_ms), yaml_string(plan.cluster), source_as_yaml(plan), fmt::join(included, ", "),
      plan.groups.empty() ? " []" : "");
  for (const auto& group : plan.groups) write_yaml_group(group, plan.created_ms, out);
  out << (plan.skipped.empty() ? "skipped: []\n" : "skipped:\n");
  for (const auto& entry : plan.skipped) {
    out << fmt::format("  - topic: {}\n    subscription: {}\n    reason: {}\n", yaml_string(entry.topic),
                       yaml_string(entry.subscription), yaml_string(entry.reason));
    if (entry.group != entry.subscription) out << yaml_line("    group", entry.group);
  }
  if (!plan.finished_notices.empty()) out << "finished_notices:\n";
  for (const auto& [property, value] : plan.finished_notices) {
    out << fmt::format("  - {{namespace: {}, property: {}, value: {}}}\n", yaml_string(property.ns),
                       yaml_string(property.key), yaml_string(value));
  }
  out << "\n";
  for (const auto& line : plan.notes.comments) out << "# " + formats::escape_unprintable(line) + "\n";
  out << "end_of_plan: true\n";
}

std::string plan_json(const Plan& plan) {
  return formats::json_object([&](formats::JsonWriter& json) {
    json.values("summary", plan_summary(plan));
    json.member("frees_bytes", plan.frees().bytes);
    json.objects("groups", plan.groups, [&](const auto& group) { write_json_group(json, group, plan.created_ms); });
    json.key("remove");
    json.begin_array();
    for (const auto* removal : plan.removals()) {
      for (const auto& cursor : removal->cursors) write_json_entry(json, *removal, cursor);
    }
    json.end_array();
    json.objects("skipped", plan.skipped, [&](const SkippedSubscription& skipped) {
      json.member("topic", skipped.topic);
      json.member("subscription", skipped.subscription);
      json.member("reason", skipped.reason);
    });
  });
}

}  // namespace tidemark::plan
