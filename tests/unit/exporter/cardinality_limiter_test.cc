#include "exporter/cardinality_limiter.h"

#include "support/catch.h"
#include "unit/report/samples.h"

namespace cardinality_limiter_test {

using namespace tidemark;
using namespace tidemark::exporter;
using model::State;
using report_samples::evaluation_of;

namespace {

constexpr TimeMs kHour = 3'600'000;

model::CursorVerdict cursor(const std::string& name, std::int64_t reclaimable, State state = State::kAbandoned) {
  auto verdict = report_samples::cursor("persistent://t/n/" + name, name, state);
  verdict.topic_reclaimable_bytes = reclaimable;
  return verdict;
}

std::string names(const CardinalityLimiter::Selection& selection) {
  std::string text;
  for (const auto* verdict : selection.cursors) text += verdict->cursor;
  return text;
}

}  // namespace

TEST_CASE("the limiter selects the cursors with the most reclaimable bytes and counts the rest") {
  CardinalityLimiter limiter;
  std::vector<model::CursorVerdict> cursors;
  auto reader = cursor("r", /*reclaimable=*/90);
  reader.kind = model::CursorKind::kReader;
  cursors = {cursor("a", /*reclaimable=*/1),
             cursor("b", /*reclaimable=*/30),
             cursor("c", /*reclaimable=*/20),
             cursor("o", /*reclaimable=*/99, State::kOk),
             cursor("u", /*reclaimable=*/99, State::kUnknown),
             reader};
  const results::Evaluation evaluation = evaluation_of(cursors);
  const auto selection = limiter.select(evaluation, /*max=*/2, /*now=*/0);
  CHECK(names(selection) == "bc");
  CHECK(selection.suppressed == 1);
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/0, 100 * kHour)).empty());
}

TEST_CASE("a selected cursor keeps its series for a day after it recovers") {
  CardinalityLimiter limiter;
  std::vector<model::CursorVerdict> cursors;
  cursors = {cursor("a", /*reclaimable=*/10), cursor("b", /*reclaimable=*/5)};
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/2, /*now=*/0)) == "ab");
  cursors[0].state = State::kOk;
  const results::Evaluation recovered = evaluation_of(cursors);
  const auto later = limiter.select(recovered, /*max=*/2, 23 * kHour);
  CHECK(names(later) == "ab");
  CHECK(later.suppressed == 0);
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/2, 24 * kHour)) == "b");
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/2, 25 * kHour)) == "b");
}

TEST_CASE("a cursor taken over from another instance keeps its series for a day") {
  CardinalityLimiter limiter;
  std::vector<model::CursorVerdict> cursors;
  cursors = {cursor("a", /*reclaimable=*/0, State::kOk), cursor("b", /*reclaimable=*/0, State::kOk)};
  cursors[0].restored_from_prometheus = true;
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/5, kHour)) == "a");
  cursors[0].restored_from_prometheus = false;
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/5, 24 * kHour)) == "a");
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/5, 25 * kHour)).empty());
}

TEST_CASE("a cursor loses its series at the limit when another cursor has more reclaimable bytes") {
  CardinalityLimiter limiter;
  std::vector<model::CursorVerdict> cursors;
  // A different cursor has the most reclaimable bytes in each poll.
  for (int worst = 0; worst < 6; ++worst) {
    cursors.clear();
    for (int i = 0; i < 6; ++i) cursors.push_back(cursor(std::to_string(i), i == worst ? 100 : 1));
    const auto chosen = names(limiter.select(evaluation_of(cursors), /*max=*/1, worst * kHour));
    CHECK(chosen == std::to_string(worst));
  }
}

TEST_CASE("a deleted cursor loses its series immediately") {
  CardinalityLimiter limiter;
  std::vector<model::CursorVerdict> cursors;
  cursors = {cursor("a", /*reclaimable=*/10)};
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/1, /*now=*/0)) == "a");
  cursors = {cursor("b", /*reclaimable=*/10)};
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/2, kHour)) == "b");
  cursors = {cursor("a", /*reclaimable=*/1, State::kOk), cursor("b", /*reclaimable=*/10)};
  CHECK(names(limiter.select(evaluation_of(cursors), /*max=*/2, 2 * kHour)) == "b");
}

}  // namespace cardinality_limiter_test
