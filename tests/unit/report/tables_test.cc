#include "report/text/tables.h"

#include "report/overview.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"
#include "support/build_evaluation.h"
#include "support/catch.h"
#include "unit/report/samples.h"

namespace tables_test {

using namespace tidemark;
using namespace tidemark::report;
using model::State;

namespace {

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::size_t begin = 0;
  while (begin < text.size()) {
    const auto end = text.find('\n', begin);
    lines.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return lines;
}

// Returns the first line that contains all of `words`. Fails the test if there is none.
std::string line_with(const std::string& text, const std::vector<std::string>& words) {
  for (const auto& line : lines_of(text)) {
    if (std::ranges::all_of(words, [&](const auto& word) { return line.find(word) != std::string::npos; })) return line;
  }
  FAIL("no such line in:\n" << text);
  return {};
}

bool contains(const std::string& text, const std::string& words) { return text.find(words) != std::string::npos; }

std::string table_of(const results::Evaluation& evaluation,
                     const TableOptions& options = {.all = true, .problems = {}}) {
  return render_terminal_report({report_samples::snapshot(), evaluation}, options);
}

}  // namespace

TEST_CASE("the note of a row gives the cause, and leaves the age and the size to the columns") {
  results::Subscription subscription;
  subscription.pinned_bytes = 5000;
  subscription.age.low_ms = 3'600'000;
  const auto note_of = [&](State state, model::Symptom symptom) {
    subscription.state = state;
    subscription.symptom = symptom;
    return row_notes(subscription, /*now=*/0).at(0);
  };
  CHECK(note_of(State::kAbandoned, model::Symptom::kNone).empty());
  CHECK(note_of(State::kStalled, model::Symptom::kNone).empty());
  CHECK(note_of(State::kUnackedBlocked, model::Symptom::kRequestsNothing) ==
        "Consumers are connected but request no messages.");
  CHECK(note_of(State::kOk, model::Symptom::kNeedsMoreHistory) ==
        "There is not enough history to tell whether the cursor is catching up.");
  subscription.pinned_bytes = {};
  CHECK(note_of(State::kRewound, model::Symptom::kNone).ends_with("Pins an unknown amount of storage."));
}

TEST_CASE("the table shows groups, subscriptions, other findings and coverage") {
  const auto text = table_of(report_samples::evaluation());
  CHECK(text.starts_with("Disk 81% full on bookie-0:8000"));
  CHECK(contains(text,
                 "Incomplete: the state of 2 of 7 topics is unknown; no complete statistics from 1 broker; the disk "
                 "usage of 1 bookie is unknown.\n"));
  CHECK(contains(text, "Subscriptions: 6 abandoned, 1 idle, 1 unused, 1 unknown; internal cursors: 1 rewound."));
  const auto group = line_with(text, {"worker-*", "acme/orders (2 topics)"});
  for (const auto* cell : {"abandoned", " 9d ", "3.0 kB", "900 B"}) {
    INFO(group);
    CHECK(contains(group, cell));
  }
  CHECK(contains(text, "3 abandoned, 1 unused on 2 topics"));
  CHECK_FALSE(contains(text, "worker-1"));  // Group members have no rows of their own.
  const auto billing = line_with(text, {" acme/orders/events ", "billing"});
  for (const auto* cell : {"abandoned", " 9d ", " 84 ", "5.0 kB"}) {
    INFO(billing);
    CHECK(contains(billing, cell));
  }
  CHECK(billing.ends_with(" -"));  // No plan lists a subscription that is in use on another partition.
  CHECK(contains(billing, " payments "));
  CHECK(contains(text, "      abandoned on 1 of 2 partitions\n"));
  CHECK(contains(text, "      only message TTL advances the cursor\n"));
  CHECK_FALSE(contains(text, "Inactive for"));  // No sentence repeats the columns.
  CHECK(contains(line_with(text, {"nightly"}), "abandoned (last known)"));
  CHECK(contains(line_with(text, {"pulsar.repl.eu"}), ">= 9d"));
  std::size_t previous = 0;
  for (const auto* part : {"Used space", "CAUSE", "Topic data", " billing ", " worker-* ", " spark-7 ",
                           "Other findings", "Evaluated", "Next steps"}) {
    INFO(part);
    CHECK(std::exchange(previous, text.find(part)) < text.find(part));
  }
  CHECK(contains(line_with(text, {"held_without_cursor"}), " acme/orders/events-partition-1"));
  CHECK(contains(text, "2.0 GB in the open ledger"));
  CHECK(contains(text, "Evaluated 5 of 7 topics and partitions; 2 unknown (beta/jobs 2)."));
  CHECK_FALSE(contains(text, "\x1b"));
  CHECK_FALSE(contains(text, "reader-1"));
}

TEST_CASE("the findings table marks silenced subscriptions and counts them in their group") {
  auto cursors = report_samples::cursors();
  for (auto& cursor : cursors) {
    if (cursor.cursor == "billing" || cursor.cursor == "worker-4") cursor.silence = model::Silence{.reason = "kept"};
  }
  const auto text = table_of(report_samples::evaluation(cursors));
  CHECK(contains(line_with(text, {"billing"}), "abandoned (silenced)"));
  CHECK(contains(text, "3 abandoned, 1 unused on 2 topics; 1 silenced"));
}

TEST_CASE("a group shows an owner only if all members have the same owner") {
  auto cursors = report_samples::cursors();
  model::CursorVerdict* last = nullptr;
  for (auto& cursor : cursors) {
    if (cursor.group != "worker-*") continue;
    cursor.owner = std::string("team-a");
    last = &cursor;
  }
  line_with(table_of(report_samples::evaluation(cursors)), {"worker-*", " team-a "});
  last->owner = std::string("team-b");
  CHECK_FALSE(contains(table_of(report_samples::evaluation(cursors)), " team-a "));
}

TEST_CASE("on a narrow terminal, the full table prints the owner and the inactive time below the row") {
  auto cursor = report_samples::cursor("persistent://logistics/warehouse/shipments", "billing", State::kAbandoned);
  cursor.owner = std::string("team-a");
  TableOptions options;
  options.all = true;
  options.width = 80;
  CHECK(contains(table_of(report_samples::evaluation_of({cursor}), options),
                 "      OWNER: team-a\n      INACTIVE FOR: 9d\n"));
}

TEST_CASE("no line is wider than the terminal") {
  TableOptions options;
  options.problems = {"broker-1:8080: timed out"};
  for (std::size_t width = 10; width <= 200; width += width < 40 ? 3 : 10) {
    options.width = width;
    for (const auto& line : lines_of(table_of(report_samples::evaluation(), options))) {
      if (line.starts_with("Next step") && width < 80) break;  // The words of a command are never shortened.
      INFO(width << ": " << line);
      CHECK(columns(line) <= width);
      CHECK(escape_unprintable(line) == line);
    }
  }
}

TEST_CASE("at 80 columns a row keeps its size, its topic and its backlog age") {
  const std::string topic = "logistics/warehouse-europe/shipment-status-updates";
  auto cursor = report_samples::cursor("persistent://" + topic, "billing", State::kSuspect);
  testing::set_passed_bytes(cursor, 0, 0);
  cursor.backlog_age_ms = 30 * report_samples::kDay;
  cursor.measured_ms = report_samples::kNow - 17 * 60'000;
  TableOptions options;
  options.width = 80;
  const auto text = table_of(report_samples::evaluation_of({cursor}), options);
  line_with(text, {"suspect", "billing", "30 days", "1.0 kB"});
  CHECK(contains(text, "TOPIC: " + topic));
}

TEST_CASE("the headline names the disk that fills first, or the fullest disk if there is no forecast") {
  const auto snapshot = report_samples::snapshot();
  auto evaluation = report_samples::evaluation();
  const auto disk_line = [&] { return line_with(render_terminal_report({snapshot, evaluation}, {}), {"% full on"}); };
  auto& fullest = evaluation.disks.emplace_back(evaluation.disks.front());
  fullest.dir = "index:/data/c";
  fullest.usage = 0.88;
  CHECK(contains(disk_line(), "81% full on bookie-0:8000, and its limit is reached in about 5 days."));
  for (auto& disk : evaluation.disks) disk = {static_cast<const results::Disk&>(disk), {}, {}};
  CHECK(contains(disk_line(), "not enough history"));
  CHECK(contains(disk_line(), "Index disk 88% full on bookie-0:8000"));
}

TEST_CASE("color adds only escape sequences to the text") {
  TableOptions options;
  options.width = 120;
  const auto plain = table_of(report_samples::evaluation(), options);
  options.color = true;
  auto colored = table_of(report_samples::evaluation(), options);
  CHECK(contains(colored, "\x1b[33mabandoned"));
  for (auto at = colored.find('\x1b'); at != std::string::npos; at = colored.find('\x1b')) {
    colored.erase(at, colored.find('m', at) - at + 1);
  }
  CHECK(colored == plain);
}

TEST_CASE("the table for a cluster without known disks does not say that nothing is urgent") {
  const auto text = table_of({}, {});
  CHECK(contains(text, "Subscriptions: none seen."));
  CHECK(contains(text, "No topic or subscription has a warning."));
  CHECK_FALSE(contains(text, "urgent"));
  CHECK(contains(table_of({}), "Evaluated 0 of 0 topics and partitions; 0 unknown."));
}

TEST_CASE("a truncated section keeps the largest rows and each kind of warning") {
  std::vector<model::CursorVerdict> cursors;
  for (int i = 0; i < 30; ++i) {
    auto cursor =
        report_samples::cursor("persistent://t/n/x" + std::to_string(i), "s" + std::to_string(i), State::kIdle);
    cursor.pinned_bytes = i;
    testing::set_passed_bytes(cursor, 0, cursor.pinned_bytes);
    cursors.push_back(cursor);
  }
  cursors[2].pinned_bytes = 5000;
  cursors[1].state = State::kStalled;
  cursors[1].severity = model::Severity::kWarning;
  const auto evaluation = report_samples::evaluation_of(cursors);
  const auto text = table_of(evaluation, {});
  CHECK(contains(text, " s1 "));  // the only warning
  CHECK(contains(text, " s2 "));  // pins the most
  CHECK((contains(text, "Use --all for") && lines_of(text).size() <= 30));
  CHECK(contains(text, " s29 "));
  CHECK_FALSE(contains(text, " s7 "));
  CHECK(contains(table_of(evaluation), " s0 "));
}

TEST_CASE("a large idle subscription comes before small ones with generated names") {
  std::vector<model::CursorVerdict> cursors;
  for (int i = 0; i < 6; ++i) {
    const std::string name = "reader" + std::to_string(i) + "-0a1b2c3d-1c2d-4e5f-8a9b-0123456789ab";
    auto cursor =
        report_samples::cursor("persistent://t/n/x" + std::to_string(i), i < 5 ? name : "export", State::kIdle);
    if (i < 5) cursor.group = "reader" + std::to_string(i) + "-*";
    cursor.pinned_bytes = i < 5 ? 92 : 7'300'000;
    testing::set_passed_bytes(cursor, 0, cursor.pinned_bytes);
    cursors.push_back(cursor);
  }
  const auto text = table_of(report_samples::evaluation_of(cursors), {});
  const std::string table = text.substr(text.find("STATE"));
  CHECK(contains(lines_of(table).at(1), " export "));
}

TEST_CASE("the short report describes each other warning once, and leaves out the findings that are not warnings") {
  results::Evaluation evaluation;
  const auto add = [&](model::FindingCause cause, std::int64_t bytes, model::Severity severity) {
    model::Finding& finding = evaluation.findings.emplace_back();
    finding.rule = model::RuleId::kHeldWithoutCursor;
    finding.subject = "topic-" + std::to_string(bytes);
    finding.summary = "It has the cause " + std::string(name_of(cause)) + ".";
    finding.cause = cause;
    finding.bytes = bytes;
    finding.severity = severity;
  };
  for (const auto bytes : {1, 9, 2}) add(model::FindingCause::kUnloaded, bytes, model::Severity::kWarning);
  add(model::FindingCause::kReader, 5, model::Severity::kCritical);
  add(model::FindingCause::kBoundary, 7, model::Severity::kInfo);
  const std::string text = table_of(evaluation, {});
  CHECK(contains(
      text,
      "Other warnings\n  topic-5: It has the cause reader.\n  topic-9 (and 2 similar): It has the cause unloaded.\n"));
  CHECK_FALSE(contains(text, "held_without_cursor"));
  CHECK_FALSE(contains(text, "boundary"));
  CHECK(contains(table_of(evaluation), "topic-9 and 2 more"));
  CHECK(contains(table_of(evaluation), "Also: topic-2, topic-1."));
  CHECK(contains(table_of(evaluation), "boundary"));
}

TEST_CASE("the table lists polling errors") {
  TableOptions options;
  options.problems = {"broker-1:8080: timed out"};
  CHECK(contains(table_of({}, options), "Incomplete data: broker-1:8080: timed out"));
}

TEST_CASE("ages are formatted as exact values, bounds or ranges") {
  using report_samples::kDay;
  using report_samples::kNow;
  struct Row {
    std::optional<std::int64_t> low;
    OptionalTime since;
    model::EvidenceKind kind;
    const char* text;
  };
  const std::vector<Row> rows{
      {8 * kDay + 7'200'000, kNow, model::EvidenceKind::kObserved, "8d 2h"},
      {8 * kDay + 7'200'000, kNow, model::EvidenceKind::kBounded, ">= 8d 2h"},
      {0, kNow - 3 * kDay, model::EvidenceKind::kObserved, "3d"},  // Without backlog, the last activity is used.
      {0, std::nullopt, model::EvidenceKind::kObserved, "<= 9d"},
      {std::nullopt, kNow + 5, model::EvidenceKind::kObserved, "<= 9d"},
      {std::nullopt, std::nullopt, model::EvidenceKind::kBounded, "-"},
  };
  for (const auto& row : rows) {
    auto cursor = report_samples::cursor("persistent://t/n/x", "s", State::kIdle);
    cursor.age.low_ms = row.low;
    cursor.age.since_ms = row.since;
    cursor.age.evidence_kind = row.kind;
    CHECK(age_text(cursor, kNow) == row.text);
  }
  results::Group group;
  CHECK(age_text(group) == "-");
  group.min_age = Duration{8 * kDay + 7'200'000};
  group.max_age = Duration{41 * kDay + 7'200'000};
  CHECK(age_text(group) == ">= 8d");
}

TEST_CASE("age_text shows a dash for a cursor that was active milliseconds ago") {
  auto cursor = report_samples::cursor("persistent://t/n/x", "s", State::kDelayed);
  for (const std::int64_t age_ms : {0, 40}) {
    cursor.age.low_ms = cursor.age.high_ms = age_ms;
    cursor.age.since_ms = report_samples::kNow - age_ms;
    CHECK(age_text(cursor, report_samples::kNow) == "-");
  }
}

TEST_CASE("text is wrapped at spaces and long words are shortened") {
  CHECK(wrap("one two three", /*width=*/0) == "one two three\n");
  CHECK(wrap("one two three", /*width=*/8) == "one two\nthree\n");
  CHECK(wrap("one two three", /*width=*/8, /*indent=*/2) == "  one\n  two\n  three\n");
  CHECK(wrap("abcdefghijklmnop", /*width=*/10) == "abcd..mnop\n");
  CHECK(wrap("", /*width=*/10).empty());
}

}  // namespace tables_test
