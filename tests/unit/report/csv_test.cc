#include "report/csv.h"

#include <sstream>

#include "model/consumer_identity.h"
#include "support/catch.h"
#include "unit/report/samples.h"

namespace csv_test {

using namespace tidemark;
using namespace tidemark::report;

namespace {

std::string csv_rows(const results::Evaluation& evaluation) {
  std::ostringstream out;
  write_csv_rows(out, evaluation);
  return out.str();
}

}  // namespace

// tests/integration/report also parses the output with Python's csv module.

TEST_CASE("CSV fields are quoted and protected against formula injection") {
  struct Row {
    std::string text;
    std::string field;
  };
  const std::vector<Row> rows{
      {"", ""},
      {"plain-name_1", "plain-name_1"},
      {"a,b", "\"a,b\""},
      {"say \"hi\"", "\"say \"\"hi\"\"\""},
      {"two\nlines", "\"two\nlines\""},
      {"two\r\nlines", "\"two\\r\nlines\""},
      {"blau\xC3\xBC", "blau\xC3\xBC"},
      {" blank", "\" blank\""},
      {"=1+1", "'=1+1"},
      {"+49", "'+49"},
      {"-1", "'-1"},
      {"@SUM(A1)", "'@SUM(A1)"},
      {"\t=1", "'\t=1"},
      {"'quoted", "''quoted"},
      {"=a,\"b\"", "\"'=a,\"\"b\"\"\""},
      {"a=b", "a=b"},
      {std::string("a\0b", 3), "a\\x00b"},
      {"\x1b]52;c;\x07", "\\x1b]52;c;\\x07"},
      {"bad\xFF", "bad\xEF\xBF\xBD"},
  };
  for (const auto& row : rows) {
    INFO(row.text);
    CHECK(escape_csv_field(row.text) == row.field);
  }
}

TEST_CASE("CSV has one CRLF-terminated row per cursor") {
  auto cursor = report_samples::cursor("persistent://t/n/x", "s", model::State::kAckHole);
  cursor.mark_delete = model::Position{101, -1};
  cursor.hole = model::AckHoleDetails{
      .first = {100, 15}, .last = {100, 19}, .entries = 5, .holes = 1, .acked_entries_behind = 90};
  cursor.holder = std::make_shared<model::ConsumerIdentity>(model::ConsumerIdentity{"-consumer", "", "", "", {}});
  cursor.tie = report_samples::tie({"a", "b", "s"});
  cursor.created_ms = std::nullopt;
  cursor.offloaded = model::OffloadedBytes{.pinned = 600};
  cursor.silence = model::Silence{.reason = "kept, by law", .until_ms = 1767225600000};
  std::vector<model::CursorVerdict> tied(3, cursor);
  tied[0].cursor = "a";
  tied[1].cursor = "b";
  const std::string rows = csv_rows(report_samples::evaluation_of(tied));
  CHECK(std::ranges::count(rows, '\n') == 3);
  const std::string last_row = rows.substr(rows.rfind("1736467200000,persistent"));
  CHECK(last_row ==
        "1736467200000,persistent://t/n/x,s,subscription,ack_hole,,1736380800000,warning,none,named,s,,1735689600000,,"
        "777600,777601.5,observed,101,-1,107,3,0,42,42,1000,0,,2,100,15,5,'-consumer,false,"
        "\"5 unacknowledged entries hold back 90 acknowledged entries. Cursor has not advanced for 9d and pins "
        "1.0 kB (400 B on bookies, 600 B offloaded).\",\"kept, "
        "by law\",1767225600000,400,600,0,0,,,,true,864000,,\r\n");
  CHECK(csv_rows({}).empty());
  const auto header = csv_header();
  CHECK(header.starts_with("at_ms,topic,cursor,kind,state,"));
  CHECK(header.ends_with(
      ",stale,summary,silence,silence_until_ms,pinned_bookie_bytes,pinned_offloaded_bytes,"
      "reclaimable_bookie_bytes,reclaimable_offloaded_bytes,topic_reclaimable_bookie_bytes,"
      "topic_reclaimable_offloaded_bytes,protection,age_confirmed,backlog_age_seconds,measured_ms,notice_due_ms\r\n"));
  // Two of the row's commas are inside quoted fields.
  CHECK(std::ranges::count(header, ',') == std::ranges::count(last_row, ',') - 2);
}

}  // namespace csv_test
