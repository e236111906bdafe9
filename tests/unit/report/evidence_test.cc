#include "report/evidence.h"

#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/finding.h"
#include "model/states.h"
#include "support/catch.h"
#include "unit/report/samples.h"

namespace report_evidence_test {

using namespace tidemark;
using report_samples::kDay;
using report_samples::kNow;
using Sentences = std::vector<std::string>;

namespace {

constexpr TimeMs kLastMove = kNow - (9 * kDay);

model::CursorVerdict leak(const std::string& topic = "persistent://t/n/orders") {
  model::CursorVerdict cursor = report_samples::cursor(topic, "export", model::State::kAbandoned);
  cursor.created_ms = kNow - (30 * kDay);
  cursor.details = {{"not_active_after_source", std::string_view("broker timestamps")},
                    {"position_unchanged_since_ms", kLastMove}};
  return cursor;
}

Sentences evidence_of(const model::CursorVerdict& cursor) { return report::evidence_sentences(cursor, kNow); }

}  // namespace

TEST_CASE("the evidence has the position, the creation, the last move and the source of the age") {
  model::CursorVerdict cursor = leak();
  cursor.details.emplace_back("mark_delete_advanced_ms", kLastMove);
  CHECK(evidence_of(cursor) ==
        Sentences{"The cursor's markDeletePosition is 101:-1, and the topic's lastConfirmedEntry is 107:3.",
                  "The cursor was created 30d ago, at 2024-12-11 00:00 UTC.",
                  "The cursor last moved 9d ago, according to the broker.",
                  "The inactive time of 9d comes from broker timestamps. That time is confirmed."});
}

TEST_CASE("the evidence gives only a bound for a move that the broker has not dated") {
  model::CursorVerdict cursor = leak();
  CHECK(evidence_of(cursor).at(2) == "The cursor has not moved for at least 9d.");
  cursor.details.emplace_back("position_first_seen_ms", kLastMove);
  CHECK(evidence_of(cursor).at(2) == "The cursor has not moved for at least 9d, according to Tidemark's polls.");
  cursor.details = {{"position_unchanged_since_ms", kNow}};
  CHECK(evidence_of(cursor).at(2) == "It is unknown when the cursor last moved.");
}

TEST_CASE("the evidence of an old backlog has the last move") {
  model::CursorVerdict cursor = leak();
  cursor.state = model::State::kOk;
  cursor.symptom = model::Symptom::kNeedsMoreHistory;
  CHECK(evidence_of(cursor).back() == "The cursor has not moved for at least 9d.");
}

TEST_CASE("the evidence says how much of an estimated age is confirmed") {
  model::CursorVerdict cursor = leak();
  cursor.age.confirmed_since_ms = kNow - (2 * kDay);
  CHECK(evidence_of(cursor).back().ends_with("Only the last 2d is confirmed."));
  cursor.age.confirmed_since_ms = kNow;
  CHECK(evidence_of(cursor).back().ends_with("is an unconfirmed estimate."));
}

TEST_CASE("the evidence of an earlier poll claims nothing about the time since") {
  model::CursorVerdict cursor = leak("persistent://t/n/orders-partition-3");
  cursor.stale = true;
  cursor.last_confirmed.reset();
  cursor.created_ms.reset();
  CHECK(evidence_of(cursor) == Sentences{"On partition-3, the cursor's markDeletePosition is 101:-1."});
}

}  // namespace report_evidence_test
