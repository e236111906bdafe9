#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "base/units.h"
#include "cleanup/plan_formats.h"
#include "formats/json/json_writer.h"
#include "formats/text/escape.h"
#include "model/names.h"

namespace tidemark::cleanup {
namespace {

std::string with_backslashes(std::string_view text, std::string_view special) {
  std::string out;
  for (const char c : text) {
    if (special.find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

// Returns a double-quoted YAML string. Unlike yaml-cpp's emitter, this also escapes invisible and bidirectional
// characters, which could make a reviewer misread a name.
std::string yaml_string(std::string_view text) {
  return '"' + with_backslashes(formats::escape_name(text), "\"") + '"';
}

std::string markdown_text(std::string_view text) {
  auto out = with_backslashes(formats::escape_name(text), "\\`*_[]<>&~|#$");
  // Issue trackers turn URLs into links, and notify @names even after a backslash. They leave code spans alone.
  for (const std::string start : {"@", "http://", "https://", "ftp://", "www."}) {
    for (auto at = out.find(start); at != std::string::npos; at = out.find(start, at + start.size() + 2))
      out.replace(at, start.size(), '`' + start + '`');
  }
  return out;
}

std::optional<std::int64_t> oldest_backlog_seconds(const PlannedRemoval& removal) {
  return std::ranges::max_element(removal.cursors, {}, &PlannedCursor::backlog_age_seconds)->backlog_age_seconds;
}

std::string yaml_fields(const PlannedCursor& cursor, std::string_view separator) {
  std::vector<std::string> fields;
  if (const auto position = cursor.position_text()) fields.push_back("position: " + yaml_string(*position));
  fields.push_back("frees_bytes: " + (cursor.frees.known ? std::to_string(cursor.frees.bytes) : "null"));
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
  if (cursor.moved_by_ttl || cursor.cursor_ledger)
    fields.push_back("position_read: " + yaml_string(format_iso8601(cursor.position_ms)));
  if (!cursor.segments.empty()) fields.emplace_back("segments:");
  for (const auto& own : cursor.segments) {
    fields.push_back(fmt::format("  - {{segment: {}, backlog_entries: {}, had_consumer: {}}}", own.segment,
                                 own.backlog_entries, own.had_consumer));
  }
  return fmt::format("{}", fmt::join(fields, separator));
}

std::string yaml_entry(const PlannedRemoval& removal) {
  auto text = "  - topic: " + yaml_string(removal.topic) + "\n";
  const auto add = [&](std::string_view key, std::string_view value) {
    text += fmt::format("    {}: {}\n", key, value);
  };
  const auto add_list = [&](std::string_view key, const auto& items) {
    if (!items.empty()) text += fmt::format("    {}:\n", key);
    for (const auto& item : items) text += "      - " + yaml_string(item) + "\n";
  };
  add("subscription", yaml_string(removal.subscription));
  add("approved", removal.approved ? "true" : "false");
  if (removal.automatic) add("automatic", "true");
  if (removal.has_delayed_messages) add("delayed_messages", "true");
  add_list("risks", removal.risks);
  add_list("warnings", removal.warnings);
  add("owner", removal.owner.empty() ? "null" : yaml_string(removal.owner));
  if (removal.last_consumer) add("last_consumer", yaml_string(removal.last_consumer_text));
  add("origin", model::name_of(removal.origin));
  add("evidence", yaml_string(removal.evidence));
  add("inactive_since", yaml_string(format_iso8601(removal.inactive_since_ms)));
  if (const auto age = oldest_backlog_seconds(removal)) add("backlog_age_seconds", std::to_string(*age));
  if (!removal.retention.empty()) add("retention", yaml_string(removal.retention));
  std::string partitions;
  for (const auto& cursor : removal.cursors) {
    if (cursor.topic == removal.topic) {
      text += "    " + yaml_fields(cursor, "\n    ") + "\n";
    } else {
      partitions += fmt::format("      - {{partition: {}, {}}}\n", cursor.topic.substr(cursor.topic.rfind('-') + 1),
                                yaml_fields(cursor, ", "));
    }
  }
  if (!partitions.empty()) text += "    partitions:\n" + partitions;
  return text + "\n";
}

void write_json_entry(formats::JsonWriter& json, const PlannedRemoval& removal, const PlannedCursor& cursor) {
  json.begin_object();
  json.member("topic", cursor.topic);
  json.member("subscription", removal.subscription);
  json.member("approved", removal.approved);
  json.member("state", model::name_of(cursor.state));
  json.member("owner", formats::or_null(removal.owner));
  model::write_last_consumer(json, removal.last_consumer);
  json.member("group", removal.group);
  json.member("mark_delete", cursor.position_text());
  json.member("pinned_bytes", cursor.pinned_bytes);
  json.member("backlog_age_seconds", cursor.backlog_age_seconds);
  write_members(json, cursor.frees);
  json.member("retention", formats::or_null(removal.retention));
  json.member("last_subscription", cursor.last_subscription);
  json.member("topic_deleted", cursor.topic_deleted);
  json.member("reason", cursor.evidence);
  json.values("risks", removal.risks);
  json.values("warnings", removal.warnings);
  json.end_object();
}

}  // namespace

std::string plan_yaml(const Plan& plan) {
  std::set<std::string_view> included;
  for (const auto protection : plan.include) included.insert(descriptor_of(protection).include);
  auto text = fmt::format(R"(# {}
# Only approved entries are removed, and a removal cannot be undone. To approve an entry, read its
# risks and change `approved` to true, or answer the questions that --apply asks on a terminal.
#   tidemark-cleanup FILE           dry run
#   tidemark-cleanup FILE --apply   remove the approved subscriptions
tidemark_plan: 2
created: "{}"
cluster: {}
url: {}
include: [{}]

remove:{}
)",
                          approval_text(plan.tally(true), plan.tally(false)), format_iso8601(plan.created_ms),
                          yaml_string(plan.cluster), yaml_string(plan.url), fmt::join(included, ", "),
                          plan.removals.empty() ? " []" : "");
  for (const auto& removal : plan.removals) text += yaml_entry(removal);
  text += plan.skipped.empty() ? "skipped: []\n" : "skipped:\n";
  for (const auto& entry : plan.skipped) {
    text += fmt::format("  - topic: {}\n    subscription: {}\n    reason: {}\n", yaml_string(entry.topic),
                        yaml_string(entry.subscription), yaml_string(entry.reason));
  }
  text += "\n";
  for (const auto& line : plan.advice) text += "# " + formats::escape_unprintable(line) + "\n";
  return text + "end_of_plan: true\n";
}

std::string plan_json(const Plan& plan) {
  return formats::json_object([&](formats::JsonWriter& json) {
    json.member("approved_bytes", plan.tally(true).frees.bytes);
    json.member("unapproved_bytes", plan.tally(false).frees.bytes);
    json.key("remove");
    json.begin_array();
    for (const auto& removal : plan.removals) {
      for (const auto& cursor : removal.cursors) write_json_entry(json, removal, cursor);
    }
    json.end_array();
    json.objects("skipped", plan.skipped, [&](const SkippedSubscription& skipped) {
      json.member("topic", skipped.topic);
      json.member("subscription", skipped.subscription);
      json.member("reason", skipped.reason);
    });
  });
}

std::string plan_markdown(const Plan& plan) {
  auto text = fmt::format(
      "# Subscription cleanup: {}\n\nWritten on {}. {}\n"
      "**Unread messages cannot be recovered.** Please tick each subscription that your team no longer needs, and "
      "clear the tick of any that it does.\n",
      markdown_text(plan.cluster.empty() ? plan.url : plan.cluster), format_iso8601(plan.created_ms).substr(0, 10),
      approval_text(plan.tally(true), plan.tally(false)));
  const std::string* owner = nullptr;
  for (const auto& removal : plan.removals) {
    if (owner == nullptr || *owner != removal.owner) {
      owner = &removal.owner;
      text += fmt::format("\n## {}\n\n", owner->empty() ? "No known owner" : markdown_text(*owner));
    }
    text += fmt::format("- [{}] **{}** on {}\n  - {} Frees {}.\n", removal.approved ? 'x' : ' ',
                        markdown_text(removal.subscription), markdown_text(removal.topic),
                        markdown_text(removal.evidence), to_text(removal.frees()));
    if (removal.last_consumer) text += "  - Last consumer: " + markdown_text(removal.last_consumer_text) + "\n";
    if (const auto age = oldest_backlog_seconds(removal); age > 0)
      text += "  - The oldest unread message is at least " + format_duration(std::chrono::seconds{*age}) + " old.\n";
    if (!removal.retention.empty()) text += "  - Retention: " + removal.retention + ".\n";
    for (const auto& risk : removal.risks) text += "  - **Risk:** " + markdown_text(risk) + "\n";
    for (const auto& warning : removal.warnings) text += "  - **Warning:** " + markdown_text(warning) + "\n";
  }
  if (!plan.skipped.empty()) text += "\n## Skipped\n\n| Topic | Subscription | Reason |\n|---|---|---|\n";
  for (const auto& entry : plan.skipped)
    text += fmt::format("| {} | {} | {} |\n", markdown_text(entry.topic), markdown_text(entry.subscription),
                        markdown_text(entry.reason));
  return text;
}

}  // namespace tidemark::cleanup
