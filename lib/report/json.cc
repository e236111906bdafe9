#include "report/json.h"

#include <memory>
#include <ranges>
#include <string_view>
#include <variant>

#include "advice/advice.h"
#include "base/json/json_writer.h"
#include "model/consumer_identity.h"
#include "report/explanation.h"
#include "report/notice.h"

namespace tidemark::report {
namespace {

using formats::JsonStream;
using formats::JsonWriter;
using results::split_storage;
using results::StorageSplit;

std::optional<double> seconds(std::optional<std::int64_t> ms) {
  if (!ms) return std::nullopt;
  return static_cast<double>(*ms) / 1000;
}

std::optional<std::string_view> text_of(const std::optional<model::State>& state) {
  if (!state) return std::nullopt;
  return model::name_of(*state);
}

void write_details(JsonWriter& json, std::string_view name, const model::Details& details) {
  json.object(name, [&] {
    for (const auto& detail : details)
      std::visit([&](const auto& plain) { json.member(detail.first, plain); }, detail.second);
  });
}

void write_ack_hole(JsonWriter& json, const model::CursorVerdict& cursor) {
  const auto& hole = cursor.hole;
  json.object_or_null("hole", hole, [&] {
    json.member("first", model::to_string(hole->first));
    json.member("last", model::to_string(hole->last));
    json.member("entries", hole->entries);
    json.member("holes", hole->holes);
    json.member("acked_entries_behind", hole->acked_entries_behind);
    json.member("holder", name_of(cursor.holder));
    json.member("inconsistent_ranges", hole->inconsistent_ranges);
  });
}

void write_bookie_and_offloaded_bytes(JsonWriter& json, std::string_view bookie_key, std::string_view offloaded_key,
                                      const StorageSplit& bytes) {
  json.member(bookie_key, bytes.bookie);
  json.member(offloaded_key, bytes.offloaded);
}

void write_cursor_sizes(JsonWriter& json, const model::CursorVerdict& cursor) {
  json.member("backlog_entries", cursor.backlog_entries.get());
  json.member("pinned_entries", cursor.pinned_entries.get());
  json.member("pinned_bytes", cursor.pinned_bytes.get());
  json.member("reclaimable_bytes", cursor.reclaimable_bytes.get());
  json.member("topic_reclaimable_bytes", cursor.topic_reclaimable_bytes.get());
  const auto offloaded = offloaded_or_zero(cursor);
  write_bookie_and_offloaded_bytes(json, "pinned_bookie_bytes", "pinned_offloaded_bytes",
                                   split_storage(cursor.pinned_bytes, offloaded.pinned));
  write_bookie_and_offloaded_bytes(json, "reclaimable_bookie_bytes", "reclaimable_offloaded_bytes",
                                   split_storage(cursor.reclaimable_bytes, offloaded.reclaimable));
  write_bookie_and_offloaded_bytes(json, "topic_reclaimable_bookie_bytes", "topic_reclaimable_offloaded_bytes",
                                   split_storage(cursor.topic_reclaimable_bytes, offloaded.topic_reclaimable));
  json.values("reclaimable_shared_with", tied_with(cursor));
}

void write_silence(JsonWriter& json, const model::SharedOptional<model::Silence>& silence) {
  json.object_or_null("silence", silence, [&] {
    json.member("reason", silence->reason);
    json.member("until_ms", silence->until_ms);
  });
}

void write_cursor_members(JsonWriter& json, const model::CursorVerdict& cursor, NoticeDates& notices) {
  json.member("topic", cursor.topic);
  json.member("cursor", cursor.cursor);
  json.member("kind", model::name_of(cursor.kind));
  json.member("state", model::name_of(cursor.state));
  json.member("last_state", text_of(cursor.last_state));
  json.member("state_since_ms", cursor.state_since_ms);
  json.member("severity", model::name_of(cursor.severity));
  json.member("drain", model::name_of(cursor.drain));
  json.member("origin", model::name_of(cursor.origin));
  json.member("group", cursor.group);
  json.member("owner", cursor.owner.get());
  model::write_last_consumer(json, cursor.last_consumer);
  write_silence(json, cursor.silence);
  json.member("protection", formats::or_null(descriptor_of(cursor.protection).name));
  json.member("notice_due_ms", notices.of(cursor));
  json.member("since_ms", cursor.age.since_ms);
  json.member("created_ms", cursor.created_ms);
  json.object("age_seconds", [&] {
    json.member("low", seconds(cursor.age.low_ms));
    json.member("high", seconds(cursor.age.high_ms));
  });
  json.member("age_confirmed", !cursor.age.confirmed_since_ms);
  json.member("backlog_age_seconds", seconds(cursor.backlog_age_ms));
  json.member("evidence", model::name_of(cursor.age.evidence_kind));
  json.member("mark_delete", position_text(cursor.mark_delete));
  json.member("last_confirmed", position_text(cursor.last_confirmed));
  json.member("consumers", cursor.consumers);
  write_cursor_sizes(json, cursor);
  json.member("sizes_estimated", has_estimated_sizes(cursor));
  json.member("measured_ms", cursor.measured_ms);
  write_ack_hole(json, cursor);
  json.member("stale", cursor.stale);
  write_details(json, "evidence_facts", cursor.details);
}

void write_finding(JsonWriter& json, const model::Finding& finding) {
  json.begin_object();
  write_finding_members(json, finding, "cursor");
  json.end_object();
}

// Writes the numbers of listed, evaluated and unknown topics into the JSON object that is currently open.
void write_coverage_counts(JsonWriter& json, const model::Coverage& coverage) {
  json.member("listed", coverage.listed);
  json.member("evaluated", coverage.evaluated);
  json.member("unknown", coverage.unknown);
}

void write_unattributed_ledgers(JsonWriter& json, const std::optional<model::UnattributedLedgers>& ledgers) {
  json.object_or_null("unattributed_ledgers", ledgers, [&] {
    json.member("count", ledgers->count);
    json.member("bytes", ledgers->bytes);
    json.member("oldest_ms", ledgers->oldest_ms);
  });
}

// Adds the field "coverage", which counts the topics that could and could not be evaluated, and closes the document.
void end_with_coverage(JsonStream& stream, const results::Evaluation& evaluation) {
  stream.add([&evaluation](JsonWriter& json) {
    json.key("coverage");
    json.begin_object();
    write_coverage_counts(json, evaluation.coverage);
    write_unattributed_ledgers(json, evaluation.unattributed_ledgers);
    json.key("by_namespace");
    json.begin_object();
  });
  stream.add_each(evaluation.coverage_by_namespace, [](JsonWriter& json, const auto& entry) {
    json.object(entry.first, [&] { write_coverage_counts(json, entry.second); });
  });
  stream.add([](JsonWriter& json) {
    json.end_object();
    json.end_object();
    json.end_object();
  });
}

void write_removed_cursor(JsonWriter& json, const model::RemovedCursor& cursor) {
  json.begin_object();
  json.member("topic", cursor.topic);
  json.member("cursor", cursor.cursor);
  json.member("state", model::name_of(cursor.state));
  json.member("removed_ms", cursor.removed_ms);
  json.member("since_ms", cursor.since_ms);
  json.member("pinned_bytes", cursor.pinned_bytes);
  json.end_object();
}

void begin_array(JsonStream& stream, const char* name) {
  stream.add([name](JsonWriter& json) {
    json.key(name);
    json.begin_array();
  });
}

template <class Item>
void add_array(JsonStream& stream, const char* name, const std::vector<Item>& items,
               void (*write)(JsonWriter&, const Item&)) {
  begin_array(stream, name);
  stream.add_each(items, write);
  stream.add(&JsonWriter::end_array);
}

// Adds the JSON array `cursors`. `select` is called once per matching cursor, and returns false to leave it out.
void add_cursors(JsonStream& stream, const results::Evaluation& evaluation, const results::Filter& filter,
                 std::function<bool()> select) {
  begin_array(stream, "cursors");
  stream.add_loop([verdicts = results::CursorReader(evaluation, filter), notices = NoticeDates(evaluation),
                   wanted = std::move(select)](JsonWriter& json) mutable {
    const auto* verdict = verdicts.next();
    if (verdict != nullptr && wanted()) {
      json.begin_object();
      write_cursor_members(json, *verdict, notices);
      json.end_object();
    }
    return verdict != nullptr;
  });
  stream.add(&JsonWriter::end_array);
}

void write_bytes_by_cause(JsonWriter& json, const results::StoredBytes& stored) {
  json.object("by_cause", [&] {
    for (const auto& [name, bytes] : stored.by_size_name()) json.member(name, bytes);
  });
  json.member("estimated_bytes", stored.estimated);
}

void write_storage_ranking(JsonWriter& json, std::string_view name, const std::vector<results::StorageShare>& shares) {
  json.objects(name, shares, [&](const results::StorageShare& share) {
    json.member("name", formats::or_null(share.name));
    json.member("topic_bytes", share.stored.total());
    write_bytes_by_cause(json, share.stored);
    json.objects("bars", share.stored.by_category(), [&](const auto& bar) {
      json.member("label", descriptor_of(bar.first).label);
      json.member("needs_attention", descriptor_of(bar.first).needs_attention);
      json.member("bytes", bar.second);
    });
  });
}

void write_disk_use(JsonWriter& json, const std::optional<results::DiskUse>& disks) {
  json.object_or_null("disks", disks, [&] {
    json.member("capacity_bytes", disks->capacity_bytes);
    json.member("used_bytes", disks->used_bytes);
    json.member("topic_bytes", disks->topic_bytes.at_least());
    json.member("deleted_bytes", disks->deleted_bytes);
    json.member("deleted_is_estimate", disks->deleted_is_estimate);
    json.member("unreferenced_bytes", disks->unreferenced_bytes);
    json.member("remainder_bytes", disks->remainder_bytes);
  });
}

}  // namespace

void write_storage(JsonWriter& json, const results::Evaluation& evaluation) {
  const auto& storage = evaluation.storage;
  json.object("storage", [&] {
    json.member("topic_bytes", storage.measured(storage.stored.total()).at_least());
    write_bytes_by_cause(json, storage.stored);
    json.member("unmeasured_topics", storage.unmeasured_topics);
    json.member("unmeasured_last_ledgers", storage.unmeasured_last_ledgers);
    json.member("reclaimable_bytes", evaluation.totals().pinned.reclaimable_bytes);
    write_disk_use(json, storage.disks);
    write_storage_ranking(json, "namespaces", storage.namespaces);
    write_storage_ranking(json, "owners", storage.owners);
    write_storage_ranking(json, "largest_topics", storage.largest_topics);
    json.values("not_seen", storage.notes | std::views::transform(&results::StorageNote::text));
  });
}

void write_finding_members(JsonWriter& json, const model::Finding& finding, std::string_view cursor_key) {
  json.member("rule", finding.rule_name());
  json.member("level", model::name_of(finding.level));
  json.member("severity", model::name_of(finding.severity));
  json.member("topic", finding.topic);
  json.member(cursor_key, finding.cursor);
  json.member("namespace", finding.ns);
  json.member("subject", finding.subject);
  json.member("since_ms", finding.since_ms);
  json.member("summary", finding.summary);
  write_details(json, "evidence", finding.details);
}

void write_cursors(JsonWriter& json, const results::Evaluation& evaluation,
                   std::span<const model::CursorVerdict> cursors) {
  NoticeDates notices(evaluation);
  json.objects("cursors", cursors,
               [&](const model::CursorVerdict& cursor) { write_cursor_members(json, cursor, notices); });
}

void write_explanation(JsonWriter& json, const Explanation& explanation) {
  json.object("explanation", [&] {
    json.member("summary", explanation.summary);
    json.values("evidence", explanation.details);
    json.values("remedy", explanation.remedy);
    json.values("commands", explanation.commands);
    json.member("keep_command", formats::or_null(explanation.keep.set));
    json.values("end_keep_commands", explanation.keep.end);
  });
}

void write_actions(JsonWriter& json, const std::vector<advice::Action>& actions) {
  json.objects("actions", actions, [&](const advice::Action& action) {
    json.member("cause", action.cause);
    json.member("object", action.object);
    json.member("summary", describe(action.remedy));
    json.member("blocks_writes", action.urgency >= advice::Urgency::kBlocksWrites);
    json.member("held_bytes", action.held_bytes);
    json.member("frees_bytes", action.frees_bytes);
    json.member("loses", action.remedy.loses);
    json.member("essential", action.is_essential);
    json.member("command", action.remedy.command.text());
  });
}

JsonStream findings_stream(const results::Evaluation& evaluation, HealthyCursors healthy,
                           std::vector<advice::Action> actions, bool interrupted) {
  JsonStream stream;
  stream.add([&evaluation, interrupted, actions = std::move(actions)](JsonWriter& json) {
    json.begin_object();
    if (interrupted) json.member("partial", true);
    json.member("at_ms", evaluation.at_ms);
    write_actions(json, actions);
  });
  results::Filter filter;
  if (healthy == HealthyCursors::kOmit)
    filter.states = model::StateSet::where([](model::State state) { return state != model::State::kOk; });
  add_cursors(stream, evaluation, filter, [] { return true; });
  add_array(stream, "findings", evaluation.findings, write_finding);
  add_array(stream, "removed", evaluation.removed, write_removed_cursor);
  stream.add([&evaluation](JsonWriter& json) { write_storage(json, evaluation); });
  end_with_coverage(stream, evaluation);
  return stream;
}

JsonStream cursors_stream(const results::Evaluation& evaluation, const results::Filter& filter, std::size_t offset,
                          std::size_t limit) {
  JsonStream stream;
  stream.add([&evaluation](JsonWriter& json) {
    json.begin_object();
    json.member("at_ms", evaluation.at_ms);
  });
  const auto total = std::make_shared<std::size_t>(0);
  add_cursors(stream, evaluation, filter, [=] {
    const auto index = (*total)++;
    return index >= offset && index - offset < limit;
  });
  stream.add([=](JsonWriter& json) {
    json.member("total", static_cast<std::int64_t>(*total));
    json.member("offset", static_cast<std::int64_t>(offset));
    json.member("limit", static_cast<std::int64_t>(limit));
  });
  end_with_coverage(stream, evaluation);
  return stream;
}

}  // namespace tidemark::report
