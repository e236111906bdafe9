#include <fmt/format.h>
#include <yaml-cpp/exceptions.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <initializer_list>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <utility>

#include "base/text.h"
#include "base/text/escape.h"
#include "base/text/utf8.h"
#include "base/text/yaml_merge_key.h"
#include "base/units.h"
#include "base/url.h"
#include "config/string_checks.h"
#include "config/value_types.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "plan/plan_formats.h"
#include "plan/plan_groups.h"
#include "plan/plan_keeps.h"
#include "plan/yaml_tree.h"

namespace tidemark::plan {
namespace {

using enum YamlValue::Kind;

// Throws a YAML::Exception at `node`, so that parse_plan() reports an invalid value like a syntax error, with its line.
[[noreturn]] void reject(const YamlValue& node, const std::string& message) {
  throw YAML::Exception(node.mark, message);
}

// Reads a YAML map, and rejects repeated and unknown keys. That catches an entry that the user has only partly deleted.
class YamlMapReader {
 public:
  explicit YamlMapReader(const YamlValue& node) : node_(node) {
    if (node.kind != kMap) reject(node, "expected 'key: value' pairs");
    for (std::size_t i = 0; i < node.items.size(); i += 2) {
      const auto& key = node.items[i];
      if (key.text == formats::kYamlMergeKey) reject(key, formats::kYamlMergeKeyError);
      if (!unread_.emplace(key.text, &node.items.at(i + 1)).second)
        reject(key, "'" + key.text + "' appears twice in one entry");
    }
  }

  // Returns a value without marking it as read. Rejects an absent key.
  const YamlValue& peek(const char* key) const {
    if (!has(key)) reject(node_, fmt::format("'{}' is missing", key));
    return *unread_.at(key);
  }
  bool has(const char* key) const { return unread_.contains(key); }

  // Returns the parsed value of `key`, or nullopt if it is absent or null. `parse` converts a string to an optional or
  // a Result.
  template <class Parse>
  auto optional(const char* key, Parse parse) -> std::optional<typename decltype(parse(std::string()))::value_type> {
    const auto field = unread_.extract(key);
    if (!field || field.mapped()->kind == kNull) return std::nullopt;
    const auto value = parse(field.mapped()->text);
    if (field.mapped()->kind != kScalar || !value)
      reject(*field.mapped(), fmt::format("'{}' has an invalid value", key));
    return *value;  // NOLINT(bugprone-optional-value-conversion): `value` can also be a Result
  }

  template <class Parse>
  auto required(const char* key, Parse parse) {
    const auto value = optional(key, parse);
    if (!value) reject(node_, fmt::format("'{}' is missing", key));
    return *value;
  }

  // Returns the items of the YAML list `key`, or none if the key is absent or null.
  std::span<const YamlValue> list(const char* key) {
    const auto field = unread_.extract(key);
    if (!field) return {};
    if (field.mapped()->kind != kList && field.mapped()->kind != kNull)
      reject(*field.mapped(), fmt::format("'{}' must be a list", key));
    return field.mapped()->items;
  }

  // Rejects the keys that were not read, except for the `ignored` ones.
  void reject_unread_keys(std::initializer_list<const char*> ignored) {
    for (const auto* key : ignored) unread_.erase(key);
    if (!unread_.empty()) reject(*unread_.begin()->second, "unknown key '" + unread_.begin()->first + "'");
  }

 private:
  const YamlValue& node_;
  std::map<std::string, const YamlValue*> unread_;
};

std::optional<std::string> parse_utf8_text(const std::string& text) {
  return formats::is_utf8(text) ? std::optional(text) : std::nullopt;
}

std::optional<std::int64_t> parse_non_negative_count(const std::string& text) {
  const auto number = parse_number<std::int64_t>(text);
  return number >= 0 ? number : std::nullopt;
}

std::optional<std::int64_t> parse_plan_timestamp(const std::string& text) {
  constexpr TimeMs kYear10000 = 253402300800000;
  // YAML allows a space before the time.
  const OptionalTime time = parse_iso8601(boost::replace_all_copy(text, " ", "T"));
  if (!time || *time < 0 || *time >= kYear10000) return std::nullopt;
  return *time;
}

OptionalTime read_optional_time(YamlMapReader& fields, const char* key) {
  const std::optional<std::int64_t> time = fields.optional(key, parse_plan_timestamp);
  return time ? OptionalTime(*time) : std::nullopt;
}

std::vector<model::SegmentCursor> read_segments(std::span<const YamlValue> list) {
  std::vector<model::SegmentCursor> segments;
  for (const auto& entry : list) {
    YamlMapReader fields(entry);
    segments.push_back({.segment = fields.required("segment", parse_non_negative_count),
                        .backlog_entries = fields.required("backlog_entries", parse_non_negative_count),
                        .had_consumer = fields.required("had_consumer", config::Flag::parse)});
    fields.reject_unread_keys({});
  }
  std::ranges::sort(segments, {}, &model::SegmentCursor::segment);
  return segments;
}

PlannedCursor read_cursor(YamlMapReader& fields) {
  PlannedCursor cursor;
  cursor.topic = fields.required("topic", parse_utf8_text);
  cursor.backlog_age_seconds = fields.optional("backlog_age_seconds", parse_non_negative_count);
  cursor.backlog_bytes = fields.optional("backlog_bytes", parse_non_negative_count);
  cursor.backlog_entries = fields.optional("backlog_entries", parse_non_negative_count);
  if (model::is_scalable(cursor.topic)) {
    cursor.segments = read_segments(fields.list("segments"));
  } else {
    cursor.mark_delete = fields.required("position", model::parse_position);
  }
  const auto bytes = fields.optional("frees_bytes", parse_non_negative_count);
  const auto offloaded = fields.optional("frees_offloaded_bytes", parse_non_negative_count).value_or(0);
  cursor.frees = bytes ? model::FreedStorage{*bytes, std::min(offloaded, *bytes), true} : model::kUnknownSize;
  cursor.topic_created_ms = read_optional_time(fields, "topic_created");
  cursor.unloaded = fields.optional("unloaded", config::Flag::parse).value_or(false);
  cursor.moved_by_ttl = fields.optional("moved_by_ttl", config::Flag::parse).value_or(false);
  cursor.cursor_ledger = fields.optional("cursor_ledger", model::parse_position);
  cursor.last_confirmed = fields.optional("last_confirmed", model::parse_position);
  cursor.position_ms = read_optional_time(fields, "position_read");
  cursor.acked_entries = fields.optional("acknowledged_entries", parse_non_negative_count).value_or(0);
  return cursor;
}

Risks read_cautions(std::span<const YamlValue> list) {
  Risks cautions;
  for (const YamlValue& entry : list) {
    const std::optional<Risk> caution = parse_caution(entry.text);
    if (!caution) reject(entry, "unknown caution '" + entry.text + "'");
    cautions.insert(*caution);
  }
  return cautions;
}

model::Retention read_retention(YamlMapReader fields) {
  const auto parse_limit = [](const std::string& text) { return parse_number<std::int64_t>(text); };
  model::Retention retention;
  retention.minutes = fields.required("minutes", parse_limit);
  retention.megabytes = fields.required("megabytes", parse_limit);
  fields.reject_unread_keys({});
  return retention;
}

std::optional<model::NoticeScope> parse_notice_scope(const std::string& text) {
  const auto* found = std::ranges::find(kNoticeScopeNames, text);
  if (found == kNoticeScopeNames.end()) return std::nullopt;
  return static_cast<model::NoticeScope>(found - kNoticeScopeNames.begin());
}

FinishedNotice read_finished_notice(const YamlValue& node) {
  YamlMapReader fields(node);
  FinishedNotice notice{{fields.required("namespace", parse_utf8_text), fields.required("property", parse_utf8_text)},
                        fields.required("value", parse_utf8_text)};
  const bool is_valid_namespace = are_names_safe_in_url("persistent://" + notice.property.ns + "/any", "any");
  if (!is_valid_namespace || !model::is_notice_key(notice.property.key)) reject(node, "the property is not a notice");
  fields.reject_unread_keys({});
  return notice;
}

// Parses one entry of a group's `cursors` list, which describes a subscription on one partition.
PlannedRemoval read_removal(const YamlValue& node) {
  YamlMapReader fields(node);
  PlannedRemoval removal;
  removal.subscription = fields.required("subscription", parse_utf8_text);
  removal.group = fields.optional("group", parse_utf8_text).value_or(removal.subscription);
  removal.owner = fields.optional("owner", parse_utf8_text).value_or("");
  removal.state = model::parse_state_name(fields.required("state", parse_utf8_text)).value_or(model::State::kUnknown);
  removal.may_be_in_use = fields.optional("may_be_in_use", config::Flag::parse).value_or(false);
  removal.abandoned_after = fields.optional("abandoned_after", parse_duration);
  removal.inactive_since_ms = fields.required("inactive_since", parse_plan_timestamp);
  removal.no_consumer_since_ms = fields.required("no_consumer_since", parse_plan_timestamp);
  removal.leftover_since_ms = read_optional_time(fields, "leftover_since");
  removal.notice_due_ms = read_optional_time(fields, "notice_due");
  removal.notice_scope = fields.optional("notice_scope", parse_notice_scope).value_or(model::NoticeScope::kNamespace);
  removal.cautions = read_cautions(fields.list("cautions"));
  if (fields.has("retention")) removal.retention_policy = read_retention(YamlMapReader(fields.peek("retention")));
  auto& cursor = removal.cursors.emplace_back(read_cursor(fields));
  if (fields.has("keep")) removal.kept = fields.required("keep", config::Flag::parse);
  if (!are_names_safe_in_url(cursor.topic, removal.subscription))
    reject(node, "the topic or subscription name is invalid");
  if (model::is_scalable(cursor.topic) && cursor.segments.empty()) reject(node, "a scalable topic needs 'segments'");
  removal.topic = model::parse_topic(cursor.topic)->parent;
  fields.reject_unread_keys({"frees_bookie_bytes", "retention"});
  return removal;
}

// Reads the entries of `cursors` while the file is parsed, because their YAML values take five times the memory.
class RemovalsReadAhead {
 public:
  // Leaves an invalid entry in the tree, so that the errors of a plan are found in order.
  bool take(const YamlValue& node) try {
    by_offset_.emplace(node.mark.pos, read_removal(node));
    return true;
  } catch (const YAML::Exception&) {
    return false;
  }

  PlannedRemoval release(const YamlValue& node) {
    return node.kind == kTaken ? std::move(by_offset_.extract(node.mark.pos).mapped()) : read_removal(node);
  }

 private:
  std::map<int, PlannedRemoval> by_offset_;
};

using SubscriptionKey = std::pair<std::string, std::string>;  // a topic without "-partition-N", and a subscription

// Reads one entry of `remove`, and adds its subscriptions to `seen` to detect duplicates. The group has no members if
// the user has deleted all its cursor lines.
PlannedGroup read_group(const YamlValue& node, RemovalsReadAhead& removals, std::set<SubscriptionKey>& seen) {
  YamlMapReader fields(node);
  PlannedGroup group;
  group.name = fields.required("group", parse_utf8_text);
  group.ns = fields.required("namespace", parse_utf8_text);
  group.approved = fields.required("approved", config::Flag::parse);
  const auto pattern = fields.optional("pattern", parse_utf8_text).value_or(group.name);
  const bool has_delayed_messages = fields.optional("delayed_messages", config::Flag::parse).value_or(false);
  group.not_listed = static_cast<std::size_t>(fields.optional("idle_not_listed", parse_non_negative_count).value_or(0));
  group.connected = static_cast<std::size_t>(fields.optional("connected", parse_non_negative_count).value_or(0));
  group.overlap = fields.optional("overlap", parse_utf8_text).value_or("");
  group.owner = fields.optional("owner", parse_utf8_text).value_or("");
  group.last_consumer = fields.optional("last_consumer", parse_utf8_text).value_or("");
  group.prevention = fields.optional("prevention", parse_utf8_text).value_or("");
  group.suggests_expiration = fields.optional("suggest_expiration", config::Flag::parse).value_or(false);
  for (const auto& risk : fields.list("risks")) group.risks.push_back(risk.text);
  for (const YamlValue& name : fields.list("connected_lookalikes")) group.connected_lookalikes.insert(name.text);
  std::map<SubscriptionKey, std::size_t> index;
  for (const auto& line : fields.list("cursors")) {
    PlannedRemoval removal = removals.release(line);
    removal.has_delayed_messages = has_delayed_messages;
    // Check that the subscription belongs to this group. If the user deletes a group's header lines but not its cursor
    // lines, YAML attaches those to the previous group, whose approval must not apply to them.
    const bool has_groups_name = removal.group == pattern && model::fits_group_name(pattern, removal.subscription);
    const bool is_named_group = group.name == pattern || group.name == removal.subscription;
    const bool belongs = model::namespace_of(removal.topic) == group.ns && has_groups_name && is_named_group;
    if (!belongs)
      reject(line, fmt::format("the subscription is not a member of the group '{}' in {}", group.name, group.ns));
    const auto [found, is_new] = index.try_emplace({removal.topic, removal.subscription}, group.members.size());
    if (is_new) {
      if (!seen.insert(found->first).second) reject(line, "the subscription is listed twice");
      group.members.push_back(std::move(removal));
      continue;
    }
    auto& cursors = group.members[found->second].cursors;
    if (std::ranges::count(cursors, removal.cursors.front().topic, &PlannedCursor::topic) > 0)
      reject(line, "the subscription is listed twice");
    cursors.push_back(std::move(removal.cursors.front()));
    if (removal.kept) group.members[found->second].kept = true;  // keeping one partition keeps all
  }
  if (has_delayed_messages && group.members.size() > 1)
    reject(node, "a subscription with delayed messages needs a block of its own");
  fields.reject_unread_keys({"evidence", "frees_bytes", "warnings", "main_cause"});
  return group;
}

KeptEntry read_kept_entry(const YamlValue& node) {
  YamlMapReader fields(node);
  KeptEntry keep;
  keep.subscription = fields.required("subscription", parse_utf8_text);
  keep.topic = fields.required("topic", parse_utf8_text);
  if (!are_names_safe_in_url(keep.topic, keep.subscription)) reject(node, "the topic or subscription name is invalid");
  keep.cluster = fields.optional("cluster", parse_utf8_text).value_or("");
  keep.url = fields.optional("url", parse_utf8_text).value_or("");
  keep.topic_created_ms = read_optional_time(fields, "topic_created");
  fields.reject_unread_keys({});
  return keep;
}

config::Bookies read_bookies(YamlMapReader fields) {
  config::Bookies bookies;
  bookies.metrics_port =
      fields.required("metrics_port", [](const auto& text) { return parse_number<std::uint16_t>(text); });
  for (const auto& url : fields.list("urls")) {
    if (const auto valid = config::check_bookie_url(url.text); !valid) reject(url, valid.error().text());
    bookies.urls.push_back(url.text);
  }
  fields.reject_unread_keys({});
  return bookies;
}

Plan read_plan(const YamlValue& document, RemovalsReadAhead& removals) {
  if (std::ranges::count(document.items, "tidemark_plan", &YamlValue::text) == 0) reject(document, kNotAPlanError);
  YamlMapReader fields(document);
  if (fields.required("tidemark_plan", parse_non_negative_count) != 3)
    reject(document, "the plan was written by another version of Tidemark");
  if (fields.optional("end_of_plan", config::Flag::parse) != true)
    reject(YamlValue(), "the plan is truncated: its last line, 'end_of_plan: true', is missing");
  Plan plan;
  plan.created_ms = fields.required("created", parse_plan_timestamp);
  plan.cluster = fields.required("cluster", parse_utf8_text);
  plan.source.url = fields.required("url", parse_utf8_text);
  plan.source.proxy_url = fields.optional("proxy_url", parse_utf8_text).value_or("");
  plan.source.config = fields.optional("config", parse_utf8_text).value_or("");
  plan.source.state = fields.optional("state", parse_utf8_text).value_or("");
  for (const YamlValue& url : fields.list("daemons")) {
    if (!urls::parse_url(url.text)) reject(url, "'daemons' has an invalid URL");
    plan.source.daemons.push_back(url.text);
  }
  if (fields.has("selected_by")) plan.source.selected_by.emplace();
  for (const YamlValue& word : fields.list("selected_by")) plan.source.selected_by->push_back(word.text);
  if (fields.has("bookies")) plan.source.bookies = read_bookies(YamlMapReader(fields.peek("bookies")));
  plan.reached_bookie_admin_api = fields.required("reached_bookie_admin_api", config::Flag::parse);
  plan.listed_bookies = fields.optional("listed_bookies", parse_non_negative_count).value_or(0);
  for (const auto& entry : fields.list("include")) {
    if (const auto added = add_waived_protections(entry.text, plan.include); !added)
      reject(entry, added.error().text());
  }
  if (!fields.has("remove")) reject(document, "'remove' is missing");
  std::set<SubscriptionKey> seen;
  for (const auto& entry : fields.list("remove")) {
    std::ranges::move(split_by_approval_key(read_group(entry, removals, seen)), std::back_inserter(plan.groups));
  }
  std::vector<KeptEntry> kept;
  for (const auto& entry : fields.list("kept")) kept.push_back(read_kept_entry(entry));
  apply_kept_list(kept, plan);
  for (const auto& entry : fields.list("skipped")) {
    YamlMapReader skipped(entry);
    const auto topic = model::full_topic_name(skipped.required("topic", parse_utf8_text));
    const auto subscription = skipped.required("subscription", parse_utf8_text);
    if (seen.contains({std::string(model::without_partition(topic)), subscription}))
      reject(entry, "the subscription is listed under both 'remove' and 'skipped'");
    const std::string reason = skipped.optional("reason", parse_utf8_text).value_or("");
    const std::string group = skipped.optional("group", parse_utf8_text).value_or(subscription);
    plan.skipped.push_back({topic, subscription, reason, group});
  }
  for (const auto& entry : fields.list("finished_notices"))
    plan.finished_notices.push_back(read_finished_notice(entry));
  // Version 1.0.0 stored estimates of the disks, which the cleanup now measures. A group had `main_cause`.
  fields.reject_unread_keys({"bookies", "fullest_disk", "disk_target"});
  return plan;
}

}  // namespace

bool looks_like_plan(std::string_view bytes) {
  // UTF-16 and UTF-32 add only zero bytes to ASCII characters.
  auto text = bytes | std::views::filter([](char byte) { return byte != '\0'; });
  const auto has = [&](std::string_view key) { return !std::ranges::search(text, key).empty(); };
  return has("tidemark_plan") || has("end_of_plan");
}

Result<Plan> parse_plan(const std::string& text, const std::string& file) {
  try {
    RemovalsReadAhead removals;
    return read_plan(parse_yaml(text, [&](const YamlValue& node) { return removals.take(node); }), removals);
  } catch (const YAML::Exception& error) {
    const auto where = error.mark.is_null() ? file : fmt::format("{}:{}", file, error.mark.line + 1);
    return Error{Errc::kMalformed,
                 fmt::format("{}: {}. Correct the file, or move it away and run `tidemark plan` again.", where,
                             formats::escape_unprintable(error.msg))};
  }
}

}  // namespace tidemark::plan
