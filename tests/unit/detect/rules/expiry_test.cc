// What ttl_overdue and delayed_outlives_ttl remember about message expiry.
#include "detect/rules/registry.h"
#include "support/catch.h"
#include "unit/history/topics.h"

namespace expiry_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct Sample {
  std::int64_t delayed, backlog, expired, sent;
  std::uint64_t epoch = 0;
};

void show(history::RuleMemory& memory, TimeMs at, const Sample& sample, const char* type = "Shared") {
  OneCursor seen;
  seen.at(at, {101, 9});
  seen.topic.epoch = sample.epoch;
  seen.cursor.type = type;
  seen.cursor.delayed_entries = sample.delayed;
  seen.cursor.backlog_entries = sample.backlog;
  seen.cursor.expired_total = sample.expired;
  seen.cursor.messages_out = sample.sent;
  const model::Snapshot snapshot;
  const detect::Thresholds thresholds;
  history::CursorHistory history;
  history.backlog.has_ttl = true;
  for (const auto* rule : {"ttl_overdue", "delayed_outlives_ttl"})
    detect::find_rule(rule)->update_cursor({snapshot, seen.topic, seen.cursor, history, thresholds}, memory);
}

}  // namespace

TEST_CASE("delayed messages that expired before delivery are counted") {
  struct Row {
    const char* why;
    Sample before, then;
    std::int64_t lost;
  };
  const std::vector<Row> rows{
      {"all delayed messages expired", {40, 50, 7, 5}, {0, 10, 47, 5}, 40},
      {"some delayed messages expired", {40, 50, 7, 5}, {25, 35, 22, 5}, 15},
      {"delayed messages were sent", {40, 50, 7, 5}, {0, 10, 47, 45}, 0},
      {"delayed messages became due", {40, 50, 7, 5}, {0, 50, 7, 5}, 0},
      {"due messages expired", {40, 50, 7, 5}, {40, 40, 17, 5}, 0},
      {"due messages expired and some became due", {40, 50, 7, 5}, {35, 40, 17, 5}, 0},
      {"topic reloaded", {40, 50, 7, 5}, {0, 10, 47, 5, 1}, 0},
      {"counter reset", {40, 50, 7, 5}, {0, 10, 6, 5}, 0},
      {"only delayed messages in a growing backlog", {40, 40, 7, 5}, {60, 60, 17, 5}, 10},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    history::RuleMemory memory;
    show(memory, kStart, row.before);
    CHECK_FALSE(memory.delayed_outlives_ttl.lost_ms);
    show(memory, kStart + kHour, row.then);
    REQUIRE(memory.delayed_outlives_ttl.lost_ms.has_value() == (row.lost > 0));
    if (!memory.delayed_outlives_ttl.lost_ms) continue;
    CHECK(memory.delayed_outlives_ttl.lost == row.lost);
    CHECK(memory.delayed_outlives_ttl.lost_ms == kStart + kHour);
  }
}

TEST_CASE("the delayed count is ignored without a dispatcher") {
  history::RuleMemory memory;
  show(memory, kStart, {40, 50, 7, 5});
  show(memory, kStart + kHour, {0, 10, 47, 5}, "None");
  CHECK_FALSE(memory.delayed_outlives_ttl.lost_ms);
  show(memory, kStart + 2 * kHour, {0, 0, 57, 5});
  CHECK_FALSE(memory.delayed_outlives_ttl.lost_ms);
}

TEST_CASE("losses less than a day apart are added up") {
  history::RuleMemory memory;
  show(memory, kStart, {40, 40, 0, 0});
  show(memory, kStart + kHour, {30, 30, 10, 0});
  show(memory, kStart + 2 * kHour, {25, 25, 15, 0});
  CHECK(memory.delayed_outlives_ttl.lost == 15);
  show(memory, kStart + 3 * kDay, {20, 20, 20, 0});
  CHECK(memory.delayed_outlives_ttl.lost == 5);
}

TEST_CASE("the last change of the expired counter is tracked") {
  history::RuleMemory memory;
  show(memory, kStart, {0, 50, 7, 5});
  CHECK(memory.ttl_overdue.unchanged_since_ms == kStart);
  show(memory, kStart + kHour, {0, 50, 7, 5});
  CHECK(memory.ttl_overdue.unchanged_since_ms == kStart);
  CHECK(memory.ttl_overdue.expired.read_ms == kStart + kHour);
  show(memory, kStart + 2 * kHour, {0, 49, 8, 5});
  CHECK(memory.ttl_overdue.unchanged_since_ms == kStart + 2 * kHour);
  show(memory, kStart + 3 * kHour, {0, 49, 8, 5, 1});
  CHECK(memory.ttl_overdue.unchanged_since_ms == kStart + 3 * kHour);
  show(memory, kStart + kHour, {0, 49, 9, 5});  // an older response is ignored
  CHECK(memory.ttl_overdue.expired.total == 8);
}

TEST_CASE("the absence of expiry is remembered across topic reloads") {
  history::RuleMemory memory;
  show(memory, kStart, {0, 50, 7, 5});
  CHECK_FALSE(memory.ttl_overdue.nothing_expired_ms);
  show(memory, kStart + kHour, {0, 50, 7, 5});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + kHour);
  show(memory, kStart + 2 * kHour, {0, 50, 0, 0, 1});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + kHour);
  show(memory, kStart + 3 * kHour, {0, 50, 0, 0, 2});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + kHour);
  show(memory, kStart + 3 * kHour + kMinute, {0, 50, 0, 0, 2});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + kHour);  // less than one check interval since the reload
  show(memory, kStart + 4 * kHour, {0, 50, 0, 0, 2});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + 4 * kHour);
  show(memory, kStart + 5 * kHour, {0, 40, 10, 0, 2});
  CHECK_FALSE(memory.ttl_overdue.nothing_expired_ms);
  show(memory, kStart + 6 * kHour, {0, 40, 1, 0, 3});
  CHECK_FALSE(memory.ttl_overdue.nothing_expired_ms);  // a message expired after the reload
}

}  // namespace expiry_test
