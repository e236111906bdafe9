#include "report/notice.h"

#include <sstream>
#include <string>
#include <vector>

#include "base/time.h"
#include "model/finding.h"
#include "model/results/evaluation.h"
#include "model/states.h"
#include "report/csv.h"
#include "report/explanation.h"
#include "report/json.h"
#include "report/text/tables.h"
#include "support/catch.h"
#include "unit/report/samples.h"

namespace report_notice_test {

using namespace tidemark;
using report_samples::kDay;
using report_samples::kNow;

namespace {

constexpr TimeMs kDue = kNow + (13 * kDay) + 59'999;

model::CursorVerdict announced(const std::string& topic, const std::string& name, OptionalTime due_ms) {
  model::CursorVerdict cursor = report_samples::cursor("persistent://t/n/" + topic, name, model::State::kAbandoned);
  cursor.notice_due_ms = due_ms;
  return cursor;
}

bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

std::string screen_of(const std::vector<model::CursorVerdict>& cursors, bool all) {
  return report::render_terminal_report({report_samples::snapshot(), report_samples::evaluation_of(cursors)},
                                        {.all = all, .problems = {}});
}

}  // namespace

TEST_CASE("a notice's date on a partition is that of the whole subscription") {
  const std::vector cursors{announced("a-partition-0", "whole", kDue - kDay), announced("a-partition-1", "whole", kDue),
                            announced("a-partition-0", "part", kDue), announced("a-partition-1", "part", {}),
                            announced("b", "part", kDue + kDay)};
  const results::Evaluation evaluation = report_samples::evaluation_of(cursors);
  report::NoticeDates dates(evaluation);
  CHECK(dates.of(cursors[0]) == kDue);
  CHECK_FALSE(dates.of(cursors[2]));
  CHECK(dates.of(cursors[4]) == kDue + kDay);

  std::ostringstream csv;
  report::write_csv_rows(csv, evaluation);
  const std::string json = report::findings_stream(evaluation, report::HealthyCursors::kInclude).rest();
  CHECK(has(csv.str(), "," + std::to_string(kDue) + "\r\n"));
  CHECK(has(json, "\"notice_due_ms\":" + std::to_string(kDue)));
  CHECK_FALSE(has(csv.str() + json, std::to_string(kDue - kDay)));
}

TEST_CASE("the scan shows how many members of a group are announced, and the first date") {
  std::vector cursors{announced("a", "web-1", kDue + kDay), announced("a", "web-2", kDue), announced("a", "web-3", {})};
  for (model::CursorVerdict& cursor : cursors) cursor.group = "web-*";
  cursors.push_back(announced("b", "export", kDue));
  for (const bool all : {false, true}) {
    const std::string screen = screen_of(cursors, all);
    CHECK(has(screen, "Announced: 2 of these 3 subscriptions. The earliest removal is on 2025-01-23 00:00 UTC."));
    CHECK(has(screen, "Announced: it may be removed on or after 2025-01-23 00:00 UTC."));
  }
}

TEST_CASE("a shortened table counts the notices of its hidden rows") {
  std::vector cursors{announced("small", "hidden", kDue)};
  cursors.front().pinned_bytes = 1;
  for (const char* name : {"a", "b", "c", "d", "e", "f"}) cursors.push_back(announced(name, name, {}));
  CHECK(has(screen_of(cursors, /*all=*/false),
            "1 subscription is announced for removal. The earliest date is 2025-01-23 00:00 UTC."));
}

TEST_CASE("the explanation of a removal claims a time only if an earlier poll has seen it") {
  std::vector<model::RemovedCursor> removed(2);
  for (model::RemovedCursor& cursor : removed) {
    cursor.cursor = "export";
    cursor.state = model::State::kAbandoned;
    cursor.removed_ms = kNow - (kDay / 2);
    cursor.pinned_bytes = 1000;
  }
  removed[0].topic = "persistent://t/n/a-partition-0";
  removed[1].topic = "persistent://t/n/a-partition-1";
  const report::Explanation one = report::explain_removed(removed, kNow);
  CHECK(one.summary == "The subscription was removed no later than 2025-01-09 12:00 UTC (12h ago).");
  CHECK(one.details == std::vector<std::string>{"Its last state was abandoned.", "It pinned 2.0 kB."});
  removed[1].cursor = "other";
  removed[1].removed_ms = kNow;
  CHECK(report::explain_removed(removed, kNow).summary ==
        "2 subscriptions were removed. The last one was removed after the last poll in the daemon's history.");
}

}  // namespace report_notice_test
