#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <initializer_list>
#include <map>
#include <set>
#include <utility>

#include "base/text.h"
#include "cleanup/plan_formats.h"
#include "formats/text/escape.h"
#include "formats/text/utf8.h"
#include "model/names.h"

namespace tidemark::cleanup {
namespace {

// yaml-cpp reports syntax errors as exceptions with a location. Invalid values use the same path to parse_plan().
[[noreturn]] void reject(const YAML::Node& node, const std::string& message) {
  throw YAML::Exception(node.Mark(), message);
}

// A YAML map whose keys must each appear once and must all be read. A half-deleted entry breaks one of these rules.
class Fields {
 public:
  explicit Fields(const YAML::Node& node) : node_(node) {
    if (!node.IsMap()) reject(node, "expected 'key: value' pairs");
    for (const auto& field : node) {
      if (!unread_.emplace(field.first.Scalar(), field.second).second)
        reject(field.first, "'" + field.first.Scalar() + "' appears twice in one entry");
    }
  }

  bool has(const char* key) const { return unread_.contains(key); }

  // Returns nullopt if the key is absent or null. `parse` converts a string to an optional or a Result.
  template <class Parse>
  auto optional(const char* key, Parse parse) -> std::optional<typename decltype(parse(std::string()))::value_type> {
    const auto field = unread_.extract(key);
    if (!field || field.mapped().IsNull()) return std::nullopt;
    const auto value = parse(field.mapped().Scalar());
    if (!field.mapped().IsScalar() || !value) reject(field.mapped(), fmt::format("'{}' has an invalid value", key));
    return *value;  // NOLINT(bugprone-optional-value-conversion): `value` can also be a Result
  }

  template <class Parse>
  auto required(const char* key, Parse parse) {
    const auto value = optional(key, parse);
    if (!value) reject(node_, fmt::format("'{}' is missing", key));
    return *value;
  }

  // Returns an empty node if the key is absent or null.
  YAML::Node list(const char* key) {
    const auto field = unread_.extract(key);
    if (!field) return {};
    if (!field.mapped().IsSequence() && !field.mapped().IsNull())
      reject(field.mapped(), fmt::format("'{}' must be a list", key));
    return field.mapped();
  }

  // Rejects the keys that were not read, except for the `ignored` ones.
  void finish(std::initializer_list<const char*> ignored) {
    for (const auto* key : ignored) unread_.erase(key);
    if (!unread_.empty()) reject(unread_.begin()->second, "unknown key '" + unread_.begin()->first + "'");
  }

 private:
  YAML::Node node_;
  std::map<std::string, YAML::Node> unread_;
};

std::optional<std::string> as_text(const std::string& text) {
  return formats::is_utf8(text) ? std::optional(text) : std::nullopt;
}

std::optional<bool> as_flag(const std::string& text) {
  return text == "true" || text == "false" ? std::optional(text == "true") : std::nullopt;
}

std::optional<std::int64_t> as_count(const std::string& text) {
  const auto number = parse_number<std::int64_t>(text);
  return number >= 0 ? number : std::nullopt;
}

std::optional<TimeMs> as_time(const std::string& text) {
  constexpr TimeMs kYear10000 = 253402300800000;
  const auto time = parse_iso8601(text);
  return time >= 0 && time < kYear10000 ? time : std::nullopt;
}

std::vector<model::SegmentCursor> read_segments(const YAML::Node& list) {
  std::vector<model::SegmentCursor> segments;
  for (const auto& entry : list) {
    Fields fields(entry);
    segments.push_back({.segment = fields.required("segment", as_count),
                        .backlog_entries = fields.required("backlog_entries", as_count),
                        .had_consumer = fields.required("had_consumer", as_flag)});
    fields.finish({});
  }
  std::ranges::sort(segments, {}, &model::SegmentCursor::segment);
  return segments;
}

PlannedCursor read_cursor(Fields& fields, std::string topic) {
  PlannedCursor cursor;
  cursor.topic = std::move(topic);
  if (model::is_scalable(cursor.topic)) {
    cursor.segments = read_segments(fields.list("segments"));
  } else {
    cursor.mark_delete = fields.required("position", model::parse_position);
  }
  const auto bytes = fields.optional("frees_bytes", as_count);
  const auto offloaded = fields.optional("frees_offloaded_bytes", as_count).value_or(0);
  cursor.frees = bytes ? Freed{*bytes, std::min(offloaded, *bytes), true} : kUnknownSize;
  cursor.topic_created_ms = fields.optional("topic_created", as_time);
  cursor.unloaded = fields.optional("unloaded", as_flag).value_or(false);
  cursor.moved_by_ttl = fields.optional("moved_by_ttl", as_flag).value_or(false);
  cursor.cursor_ledger = fields.optional("cursor_ledger", model::parse_position);
  if (cursor.moved_by_ttl || cursor.cursor_ledger) cursor.position_ms = fields.required("position_read", as_time);
  cursor.acked_entries = fields.optional("acknowledged_entries", as_count).value_or(0);
  return cursor;
}

PlannedRemoval read_removal(const YAML::Node& node) {
  Fields fields(node);
  PlannedRemoval removal;
  removal.topic = fields.required("topic", as_text);
  removal.subscription = fields.required("subscription", as_text);
  removal.owner = fields.optional("owner", as_text).value_or("");
  removal.last_consumer_text = fields.optional("last_consumer", as_text).value_or("");
  removal.approved = fields.required("approved", as_flag);
  removal.automatic = fields.optional("automatic", as_flag).value_or(false) && removal.approved;
  removal.has_delayed_messages = fields.optional("delayed_messages", as_flag).value_or(false);
  removal.evidence = fields.optional("evidence", as_text).value_or("");
  for (const auto& risk : fields.list("risks")) removal.risks.push_back(risk.Scalar());
  for (const auto& warning : fields.list("warnings")) removal.warnings.insert(warning.Scalar());
  removal.inactive_since_ms = fields.required("inactive_since", as_time);
  const auto partitions = fields.list("partitions");
  if (partitions.size() == 0 || fields.has("position")) removal.cursors.push_back(read_cursor(fields, removal.topic));
  std::set<std::int64_t> numbers;
  for (const auto& entry : partitions) {
    Fields partition(entry);
    const auto number = partition.required("partition", as_count);
    if (!numbers.insert(number).second) reject(entry, "the partition is listed twice");
    removal.cursors.push_back(read_cursor(partition, fmt::format("{}-partition-{}", removal.topic, number)));
    partition.finish({"frees_bookie_bytes"});
  }
  for (const auto& cursor : removal.cursors) {
    if (!is_addressable(cursor.topic, removal.subscription)) reject(node, "the topic or subscription name is invalid");
    if (model::is_scalable(cursor.topic) && (cursor.segments.empty() || cursor.topic != removal.topic))
      reject(node, "a scalable topic needs 'segments', and has no 'partitions'");
    if (model::parse_topic(cursor.topic)->parent != removal.topic)
      reject(node, "'topic' must not name a single partition");
  }
  fields.finish({"origin", "backlog_age_seconds", "retention", "frees_bookie_bytes"});
  return removal;
}

Plan read_plan(const YAML::Node& document) {
  if (!document.IsMap() || !document["tidemark_plan"])
    reject(document, "this is not a Tidemark plan, or it was not written with --format yaml");
  Fields fields(document);
  if (fields.required("tidemark_plan", as_count) != 2)
    reject(document, "the plan was written by another version of Tidemark");
  if (fields.optional("end_of_plan", as_flag) != true)
    reject(YAML::Node(), "the plan is truncated: its last line, 'end_of_plan: true', is missing");
  Plan plan;
  plan.created_ms = fields.required("created", as_time);
  plan.cluster = fields.required("cluster", as_text);
  plan.url = fields.required("url", as_text);
  for (const auto& entry : fields.list("include")) {
    if (const auto added = add_included(entry.Scalar(), plan.include); !added) reject(entry, added.error().text());
  }
  if (!fields.has("remove")) reject(document, "'remove' is missing");
  std::set<std::pair<std::string, std::string>> seen;
  for (const auto& entry : fields.list("remove")) {
    const auto& removal = plan.removals.emplace_back(read_removal(entry));
    if (!seen.emplace(removal.topic, removal.subscription).second) reject(entry, "the subscription is listed twice");
  }
  for (const auto& entry : fields.list("skipped")) {
    Fields skipped(entry);
    const auto topic = model::full_topic_name(skipped.required("topic", as_text));
    if (seen.contains({std::string(model::without_partition(topic)), skipped.required("subscription", as_text)}))
      reject(entry, "the subscription is listed under both 'remove' and 'skipped'");
  }
  fields.finish({});
  return plan;
}

}  // namespace

Result<Plan> parse_plan(const std::string& text, const std::string& file) {
  try {
    return read_plan(YAML::Load(text));
  } catch (const YAML::Exception& error) {
    const auto where = error.mark.is_null() ? file : fmt::format("{}:{}", file, error.mark.line + 1);
    return Error{Errc::kMalformed, fmt::format("{}: {}. Correct the file or run `tidemark plan` again.", where,
                                               formats::escape_unprintable(error.msg))};
  }
}

}  // namespace tidemark::cleanup
