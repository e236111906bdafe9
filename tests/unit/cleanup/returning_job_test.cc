#include "cleanup/apply/returning_job.h"

#include <string>
#include <vector>

#include "support/catch.h"
#include "unit/builders/times.h"

namespace returning_job_test {

using tidemark::Duration;
using tidemark::TimeMs;
using tidemark::cleanup::NamesakeUse;
using tidemark::cleanup::Safety;
using tidemark::testing::kDay;
using tidemark::testing::kHour;
using tidemark::testing::kMinute;

TEST_CASE("a namesake outside the plan keeps a name only if it may have just returned after a long pause") {
  constexpr TimeMs kPlan = 100 * kDay;
  constexpr TimeMs kJustBefore = kPlan - kMinute;
  constexpr TimeMs kAfter = kPlan + kHour;
  const tidemark::history::BacklogStart old{.latest = kPlan - 19 * kDay};
  const tidemark::history::BacklogStart young{.earliest = kPlan - kHour};
  struct Row {
    std::string story;
    NamesakeUse use;
    Safety expected = Safety::kSafe;
    std::string group = "close";
  };
  const std::vector<Row> rows{
      {.story = "never used", .use = {}},
      {.story = "abandoned too", .use = {.flow_ms = kPlan - 20 * kDay, .has_backlog = true, .backlog = old}},
      {.story = "one visit last week", .use = {.flow_ms = kPlan - 7 * kDay, .has_backlog = true, .backlog = old}},
      {.story = "a steady service that lags",
       .use = {.is_connected = true, .connected_ms = kPlan - 30 * kDay, .has_backlog = true, .backlog = old}},
      {.story = "a steady service that has restarted",
       .use = {.is_connected = true, .connected_ms = kJustBefore, .has_backlog = true, .backlog = young}},
      {.story = "an hourly job that the daemon knows",
       .use = {.flow_ms = kAfter, .recorded_use_ms = kPlan, .recorded_pause = Duration{kHour}}},
      {.story = "a service with one long pause in its past",
       .use = {.is_connected = true,
               .connected_ms = kPlan - 5 * kDay,
               .recorded_use_ms = kPlan,
               .recorded_pause = Duration{9 * kDay}}},
      {.story = "a pod that was seen before the plan", .use = {.flow_ms = kJustBefore}, .group = "web-*"},
      {.story = "the reply queue of a client that has just started",
       .use = {.is_connected = true, .connected_ms = kAfter, .created_ms = kAfter},
       .group = "close{on:reply-*}"},
      {.story = "it has caught up on another customer's topic",
       .use = {.flow_ms = kJustBefore, .created_ms = kPlan - 90 * kDay},
       .expected = Safety::kUnknown,
       .group = "close{on:customer-*}"},
      {.story = "it has been reading its old backlog for days",
       .use = {.is_connected = true, .connected_ms = kPlan - 3 * kDay, .has_backlog = true, .backlog = old},
       .expected = Safety::kUnsafe},
      {.story = "it has read a part of its old backlog",
       .use = {.flow_ms = kPlan - 5 * kHour, .has_backlog = true, .backlog = old},
       .expected = Safety::kUnsafe},
      {.story = "the daemon saw it return",
       .use = {.flow_ms = kJustBefore, .recorded_use_ms = kJustBefore, .recorded_pause = Duration{20 * kDay}},
       .expected = Safety::kUnsafe},
      {.story = "the daemon has not seen the return yet",
       .use = {.is_connected = true, .connected_ms = kAfter, .recorded_use_ms = kPlan - 20 * kDay},
       .expected = Safety::kUnsafe},
      {.story = "it has caught up and left", .use = {.flow_ms = kJustBefore}, .expected = Safety::kUnknown},
      {.story = "it has connected since the plan",
       .use = {.is_connected = true, .connected_ms = kAfter},
       .expected = Safety::kUnknown},
      {.story = "its backlog has no known age",
       .use = {.is_connected = true, .connected_ms = kJustBefore, .has_backlog = true},
       .expected = Safety::kUnknown},
  };
  for (const Row& row : rows) {
    CAPTURE(row.story);
    tidemark::plan::PlannedRemoval removal;
    removal.group = row.group;
    removal.inactive_since_ms = kPlan - 20 * kDay;
    CHECK(check_has_not_returned(kPlan, removal, row.use).safety == row.expected);
  }
}

}  // namespace returning_job_test
