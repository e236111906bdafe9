// Tests the state that ttl_overdue and delayed_outlives_ttl keep between polls about expired messages.
#include "detector/rules/rule.h"
#include "support/catch.h"
#include "unit/builders/cursor_builder.h"

namespace expiry_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct Sample {
  std::int64_t delayed, backlog, expired, sent;
  std::uint64_t epoch = 0;
};

void observe(history::RuleMemory& memory, TimeMs at, const Sample& sample, const char* type = "Shared") {
  CursorBuilder seen;
  seen.at(at, {.mark_delete = {101, 9}});
  seen.topic.epoch = sample.epoch;
  seen.cursor.type = type;
  seen.cursor.delayed_entries = sample.delayed;
  seen.cursor.backlog_entries = sample.backlog;
  seen.cursor.expired_total = sample.expired;
  seen.cursor.messages_out = sample.sent;
  const model::Snapshot snapshot;
  const detector::Thresholds thresholds;
  history::CursorHistory history;
  history.backlog.has_ttl = true;
  for (const model::RuleId rule : {model::RuleId::kTtlOverdue, model::RuleId::kDelayedOutlivesTtl})
    detector::rule_with(rule).update_cursor({snapshot, seen.topic, seen.cursor, history, thresholds}, memory);
}

}  // namespace

TEST_CASE("delayed messages that expired before delivery are counted") {
  struct Row {
    const char* why;
    Sample before, then;
    std::int64_t lost;
  };
  const std::vector<Row> rows{
      {"all delayed messages expired",
       {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5},
       {.delayed = 0, .backlog = 10, .expired = 47, .sent = 5},
       40},
      {"some delayed messages expired",
       {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5},
       {.delayed = 25, .backlog = 35, .expired = 22, .sent = 5},
       15},
      {"delayed messages were sent",
       {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5},
       {.delayed = 0, .backlog = 10, .expired = 47, .sent = 45},
       0},
      {"delayed messages became due",
       {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5},
       {.delayed = 0, .backlog = 50, .expired = 7, .sent = 5},
       0},
      {"due messages expired",
       {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5},
       {.delayed = 40, .backlog = 40, .expired = 17, .sent = 5},
       0},
      {"due messages expired and some became due",
       {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5},
       {.delayed = 35, .backlog = 40, .expired = 17, .sent = 5},
       0},
      {"topic reloaded",
       {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5},
       {.delayed = 0, .backlog = 10, .expired = 47, .sent = 5, .epoch = 1},
       0},
      {"counter reset",
       {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5},
       {.delayed = 0, .backlog = 10, .expired = 6, .sent = 5},
       0},
      {"only delayed messages in a growing backlog",
       {.delayed = 40, .backlog = 40, .expired = 7, .sent = 5},
       {.delayed = 60, .backlog = 60, .expired = 17, .sent = 5},
       10},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    history::RuleMemory memory;
    observe(memory, kStart, row.before);
    CHECK_FALSE(memory.delayed_outlives_ttl.lost_ms);
    observe(memory, kStart + kHour, row.then);
    REQUIRE(memory.delayed_outlives_ttl.lost_ms.has_value() == (row.lost > 0));
    if (!memory.delayed_outlives_ttl.lost_ms) continue;
    CHECK(memory.delayed_outlives_ttl.lost == row.lost);
    CHECK(memory.delayed_outlives_ttl.lost_ms == kStart + kHour);
  }
}

// A subscription without a dispatcher has the type "None" and reports no delayed messages.
TEST_CASE("delayed messages do not count as lost while the subscription has no dispatcher") {
  history::RuleMemory memory;
  observe(memory, kStart, {.delayed = 40, .backlog = 50, .expired = 7, .sent = 5});
  observe(memory, kStart + kHour, {.delayed = 0, .backlog = 10, .expired = 47, .sent = 5}, "None");
  CHECK_FALSE(memory.delayed_outlives_ttl.lost_ms);
  observe(memory, kStart + 2 * kHour, {.delayed = 0, .backlog = 0, .expired = 57, .sent = 5});
  CHECK_FALSE(memory.delayed_outlives_ttl.lost_ms);
}

TEST_CASE("delayed messages that expire undelivered less than a day apart are added up") {
  history::RuleMemory memory;
  observe(memory, kStart, {.delayed = 40, .backlog = 40, .expired = 0, .sent = 0});
  observe(memory, kStart + kHour, {.delayed = 30, .backlog = 30, .expired = 10, .sent = 0});
  observe(memory, kStart + 2 * kHour, {.delayed = 25, .backlog = 25, .expired = 15, .sent = 0});
  CHECK(memory.delayed_outlives_ttl.lost == 15);
  observe(memory, kStart + 3 * kDay, {.delayed = 20, .backlog = 20, .expired = 20, .sent = 0});
  CHECK(memory.delayed_outlives_ttl.lost == 5);
}

TEST_CASE("ttl_overdue records when the counter of expired messages last changed or the topic was reloaded") {
  history::RuleMemory memory;
  observe(memory, kStart, {.delayed = 0, .backlog = 50, .expired = 7, .sent = 5});
  CHECK(memory.ttl_overdue.unchanged_since_ms == kStart);
  observe(memory, kStart + kHour, {.delayed = 0, .backlog = 50, .expired = 7, .sent = 5});
  CHECK(memory.ttl_overdue.unchanged_since_ms == kStart);
  CHECK(memory.ttl_overdue.expired.read_ms == kStart + kHour);
  observe(memory, kStart + 2 * kHour, {.delayed = 0, .backlog = 49, .expired = 8, .sent = 5});
  CHECK(memory.ttl_overdue.unchanged_since_ms == kStart + 2 * kHour);
  observe(memory, kStart + 3 * kHour, {.delayed = 0, .backlog = 49, .expired = 8, .sent = 5, .epoch = 1});
  CHECK(memory.ttl_overdue.unchanged_since_ms == kStart + 3 * kHour);
  observe(memory, kStart + kHour,
          {.delayed = 0, .backlog = 49, .expired = 9, .sent = 5});  // an older response is ignored
  CHECK(memory.ttl_overdue.expired.total == 8);
}

TEST_CASE("ttl_overdue remembers across topic reloads when it last saw that no message had expired") {
  history::RuleMemory memory;
  observe(memory, kStart, {.delayed = 0, .backlog = 50, .expired = 7, .sent = 5});
  CHECK_FALSE(memory.ttl_overdue.nothing_expired_ms);
  observe(memory, kStart + kHour, {.delayed = 0, .backlog = 50, .expired = 7, .sent = 5});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + kHour);
  observe(memory, kStart + 2 * kHour, {.delayed = 0, .backlog = 50, .expired = 0, .sent = 0, .epoch = 1});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + kHour);
  observe(memory, kStart + 3 * kHour, {.delayed = 0, .backlog = 50, .expired = 0, .sent = 0, .epoch = 2});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + kHour);
  observe(memory, kStart + 3 * kHour + kMinute, {.delayed = 0, .backlog = 50, .expired = 0, .sent = 0, .epoch = 2});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + kHour);  // less than one check interval since the reload
  observe(memory, kStart + 4 * kHour, {.delayed = 0, .backlog = 50, .expired = 0, .sent = 0, .epoch = 2});
  CHECK(memory.ttl_overdue.nothing_expired_ms == kStart + 4 * kHour);
  observe(memory, kStart + 5 * kHour, {.delayed = 0, .backlog = 40, .expired = 10, .sent = 0, .epoch = 2});
  CHECK_FALSE(memory.ttl_overdue.nothing_expired_ms);
  observe(memory, kStart + 6 * kHour, {.delayed = 0, .backlog = 40, .expired = 1, .sent = 0, .epoch = 3});
  CHECK_FALSE(memory.ttl_overdue.nothing_expired_ms);  // a message expired after the reload
}

}  // namespace expiry_test
