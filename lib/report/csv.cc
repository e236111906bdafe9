#include "report/csv.h"

#include <fmt/format.h>

#include <optional>

#include "base/text/escape.h"
#include "detector/cursor/verdict.h"
#include "model/consumer_identity.h"
#include "report/notice.h"

namespace tidemark::report {
namespace {

constexpr std::string_view kLineEnd = "\r\n";

constexpr std::string_view kHeader =
    "at_ms,topic,cursor,kind,state,last_state,state_since_ms,severity,drain,origin,group,owner,since_ms,created_ms,"
    "age_low_seconds,age_high_seconds,evidence,mark_delete_ledger_id,mark_delete_entry_id,last_confirmed_ledger_id,"
    "last_confirmed_entry_id,consumers,backlog_entries,pinned_entries,pinned_bytes,reclaimable_bytes,"
    "topic_reclaimable_bytes,reclaimable_shared_with_count,hole_first_ledger_id,hole_first_entry_id,hole_entries,"
    "hole_holder,stale,summary,silence,silence_until_ms,pinned_bookie_bytes,pinned_offloaded_bytes,"
    "reclaimable_bookie_bytes,reclaimable_offloaded_bytes,topic_reclaimable_bookie_bytes,"
    "topic_reclaimable_offloaded_bytes,protection,age_confirmed,backlog_age_seconds,measured_ms,notice_due_ms";

// Appends comma-separated fields to a string. Use text() for untrusted values; raw() does not escape.
class Row {
 public:
  explicit Row(std::string& out) : out_(out) {}

  Row& raw(std::string_view field) {
    if (!first_) out_ += ',';
    first_ = false;
    out_ += field;
    return *this;
  }
  Row& text(std::string_view value) { return raw(escape_csv_field(value)); }
  template <class Number>
  Row& number(const std::optional<Number>& value) {
    return raw(value ? fmt::format("{}", *value) : "");
  }
  Row& time(OptionalTime at) { return raw(at ? fmt::format("{}", *at) : ""); }
  Row& bookie_and_offloaded(const results::StorageSplit& bytes) { return number(bytes.bookie).number(bytes.offloaded); }
  Row& seconds(const std::optional<std::int64_t>& ms) {
    return raw(ms ? fmt::format("{}", static_cast<double>(*ms) / 1000) : "");
  }
  Row& position(const std::optional<model::Position>& at) {
    return number(at ? std::optional(at->ledger_id) : std::nullopt)
        .number(at ? std::optional(at->entry_id) : std::nullopt);
  }

 private:
  std::string& out_;
  bool first_ = true;
};

void write_row(std::string& out, TimeMs at, const model::CursorVerdict& cursor, OptionalTime notice_due_ms) {
  const auto& hole = cursor.hole;
  Row row(out);
  row.time(at).text(cursor.topic).text(cursor.cursor).raw(model::name_of(cursor.kind));
  row.raw(model::name_of(cursor.state)).raw(cursor.last_state ? model::name_of(*cursor.last_state) : "");
  row.time(cursor.state_since_ms).raw(model::name_of(cursor.severity)).raw(model::name_of(cursor.drain));
  row.raw(model::name_of(cursor.origin)).text(cursor.group).text(cursor.owner.value_or(""));
  row.time(cursor.age.since_ms).time(cursor.created_ms).seconds(cursor.age.low_ms).seconds(cursor.age.high_ms);
  row.raw(model::name_of(cursor.age.evidence_kind)).position(cursor.mark_delete).position(cursor.last_confirmed);
  row.number(cursor.consumers).number(cursor.backlog_entries.get()).number(cursor.pinned_entries.get());
  row.number(cursor.pinned_bytes.get())
      .number(cursor.reclaimable_bytes.get())
      .number(cursor.topic_reclaimable_bytes.get());
  row.number(std::optional(cursor.tie ? cursor.tie->count - 1 : 0));
  row.position(hole ? std::optional(hole->first) : std::nullopt);
  row.number(hole ? std::optional(hole->entries) : std::nullopt).text(name_of(cursor.holder).value_or(""));
  row.raw(cursor.stale ? "true" : "false")
      .text(is_finding(last_known_state(cursor)) ? detector::make_state_finding(cursor).summary : "");
  row.text(cursor.silence ? cursor.silence->reason : std::string_view{});
  row.time(cursor.silence ? cursor.silence->until_ms : std::nullopt);
  const auto offloaded = offloaded_or_zero(cursor);
  row.bookie_and_offloaded(results::split_storage(cursor.pinned_bytes, offloaded.pinned));
  row.bookie_and_offloaded(results::split_storage(cursor.reclaimable_bytes, offloaded.reclaimable));
  row.bookie_and_offloaded(results::split_storage(cursor.topic_reclaimable_bytes, offloaded.topic_reclaimable));
  row.raw(descriptor_of(cursor.protection).name).raw(cursor.age.confirmed_since_ms ? "false" : "true");
  row.seconds(cursor.backlog_age_ms).time(cursor.measured_ms).time(notice_due_ms);
  out += kLineEnd;
}

bool could_be_formula(char first) {
  return first == '=' || first == '+' || first == '-' || first == '@' || first == '\'' ||
         static_cast<unsigned char>(first) < 0x20;
}

}  // namespace

std::string escape_csv_field(std::string_view text) {
  std::string field;
  for (const char c : formats::escape_lines(text)) field.append(c == '"' ? 2 : 1, c);
  if (!field.empty() && could_be_formula(field.front())) field.insert(0, 1, '\'');
  const bool quoted = field.find_first_of(",\"\n") != std::string::npos ||
                      (!field.empty() && (field.front() == ' ' || field.back() == ' '));
  return quoted ? '"' + field + '"' : field;
}

std::string csv_header() { return std::string(kHeader).append(kLineEnd); }

void write_csv_rows(std::ostream& out, const results::Evaluation& evaluation) {
  results::CursorReader cursors(evaluation);
  NoticeDates notices(evaluation);
  for (std::string line; const auto* cursor = cursors.next(); line.clear()) {
    write_row(line, evaluation.at_ms, *cursor, notices.of(*cursor));
    out << line;
  }
}

}  // namespace tidemark::report
