#include "history/cursor/age.h"

#include "support/catch.h"
#include "unit/history/topics.h"

namespace age_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("broker timestamps bound the last activity") {
  OneCursor seen;
  seen.at(kStart, {101, 19});
  seen.cursor.flow_ms = kStart - 2 * kDay;
  seen.cursor.mark_delete_advanced_ms = kStart - kDay;
  const auto bounds = history::bounds_from_responses(seen.topic, seen.cursor);
  CHECK(bounds.latest == kStart - kDay);
  CHECK(bounds.latest_source == "lastMarkDeleteAdvancedTimestamp");
  CHECK(bounds.earliest == kStart - kDay);
}

TEST_CASE("an advance caused by expiry does not prove client activity") {
  OneCursor seen;
  seen.at(kStart, {101, 19});
  seen.cursor.flow_ms = kStart - 9 * kDay;
  seen.cursor.mark_delete_advanced_ms = kStart - kDay;
  seen.cursor.expired_ms = kStart - kDay + 80;
  const auto bounds = history::bounds_from_responses(seen.topic, seen.cursor);
  CHECK(bounds.latest == kStart - kDay);
  CHECK(bounds.earliest == kStart - 9 * kDay);
}

TEST_CASE("without broker timestamps the topic load time bounds the last activity") {
  OneCursor seen;
  seen.at(kStart, {101, 19});
  seen.topic.epoch_started_ms = kStart - 3 * kDay;
  SECTION("the cursor never moved") {
    seen.cursor.cursor_state = "NoLedger";
    CHECK(history::bounds_from_responses(seen.topic, seen.cursor).latest == kStart - 3 * kDay);
  }
  SECTION("the cursor ledger has only its initial write") {
    seen.cursor.cursor_ledger_last_entry = 1;
    CHECK(history::bounds_from_responses(seen.topic, seen.cursor).latest == kStart - 3 * kDay);
  }
  SECTION("later cursor ledger writes remove the bound") {
    seen.cursor.cursor_ledger_last_entry = 2;
    CHECK_FALSE(history::bounds_from_responses(seen.topic, seen.cursor).latest);
  }
}

TEST_CASE("a subscription that was never used is idle since its creation") {
  OneCursor seen;
  seen.at(kStart, {101, -1});
  seen.topic.epoch_started_ms = kStart - 3 * kDay;
  seen.cursor.cursor_ledger_last_entry = 0;
  seen.cursor.ledger_switched_ms = kStart - kHour;
  seen.cursor.created_ms = kStart - kHour + 5;  // the two creation timestamps differ slightly
  const auto bounds = history::bounds_from_responses(seen.topic, seen.cursor);
  CHECK(bounds.latest == kStart - kHour + 5);
  CHECK(bounds.earliest == kStart - kHour + 5);
}

TEST_CASE("the metadata modification date bounds activity on an unloaded topic") {
  OneCursor seen;
  seen.topic.loaded = model::Loaded::kNo;
  seen.at(kStart, {101, 19});
  seen.cursor.stats_at_ms = 0;
  seen.cursor.modified_ms = kStart - 20 * kDay;
  seen.cursor.created_ms = kStart - 90 * kDay;
  auto bounds = history::bounds_from_responses(seen.topic, seen.cursor);
  CHECK(bounds.latest == kStart - 20 * kDay);
  CHECK(bounds.earliest == kStart - 90 * kDay);
  seen.cursor.cursor_ledger = 7;
  CHECK_FALSE(history::bounds_from_responses(seen.topic, seen.cursor).latest);
}

TEST_CASE("cursor metadata that was never rewritten gives no upper bound") {
  OneCursor seen;
  seen.topic.loaded = model::Loaded::kNo;
  seen.at(kStart, {101, -1});
  seen.cursor.stats_at_ms = 0;
  seen.cursor.modified_ms = seen.cursor.created_ms = kStart - 90 * kDay;
  const auto bounds = history::bounds_from_responses(seen.topic, seen.cursor);
  CHECK_FALSE(bounds.latest);
  CHECK(bounds.earliest == kStart - 90 * kDay);
}

TEST_CASE("the previous ledger's close time is a lower bound on the last activity") {
  OneCursor seen;
  seen.topic.ledgers = model::Ledgers{{{101, 100, 1000, kStart - 5 * kDay, false}, {102, 50, 500, {}, false}}};
  seen.at(kStart, {102, 3});
  CHECK(history::bounds_from_responses(seen.topic, seen.cursor).earliest == kStart - 5 * kDay);
  seen.at(kStart, {102, -1});
  CHECK_FALSE(history::bounds_from_responses(seen.topic, seen.cursor).earliest);
}

TEST_CASE("activity bounds survive a topic reload") {
  OneCursor seen;
  history::CursorHistory history;
  const auto poll = [&] {
    history.observe(seen.topic, seen.cursor, {}, seen.cursor.position_at_ms);
    history::keep_bounds(history, seen.topic, seen.cursor);
    return history::last_activity(history, seen.topic, seen.cursor);
  };
  seen.cursor.flow_ms = kStart - 9 * kDay;
  seen.at(kStart, {101, 19});
  CHECK(poll().latest == kStart - 9 * kDay);
  ++seen.topic.epoch;
  seen.topic.epoch_started_ms = kStart + kHour;
  seen.cursor.flow_ms.reset();
  seen.at(kStart + 2 * kHour, {101, 19});
  CHECK(poll().latest == kStart - 9 * kDay);
  // A connecting consumer replaces the stored bounds.
  seen.at(kStart + 3 * kHour, {101, 19}, 1);
  CHECK(poll().latest == kStart + 3 * kHour);
}

TEST_CASE("without broker evidence the bounds come from observed polls") {
  OneCursor seen;
  history::CursorHistory history;
  seen.cursor.cursor_ledger_last_entry = 9;
  seen.at(kStart, {101, 19});
  history.observe(seen.topic, seen.cursor, {}, kStart);
  CHECK(history::last_activity(history, seen.topic, seen.cursor).latest == kStart);
  seen.cursor.mark_delete_advanced_ms = kStart - 9 * kDay;  // an admin reset does not update this timestamp
  seen.at(kStart + kHour, {101, 30});
  history.observe(seen.topic, seen.cursor, {}, kStart + kHour);
  const auto after = history::last_activity(history, seen.topic, seen.cursor);
  CHECK(after.latest == kStart + kHour);
  CHECK(after.earliest == kStart);
}

TEST_CASE("broker timestamps older than the position give no upper bound") {
  OneCursor seen;
  seen.topic.ledgers = model::Ledgers{{{101, 100, 1000, kStart - kMinute, false}, {102, 50, 500, {}, false}}};
  seen.at(kStart, {102, 3});
  seen.cursor.mark_delete_advanced_ms = kStart - 9 * kDay;
  const auto bounds = history::bounds_from_responses(seen.topic, seen.cursor);
  CHECK_FALSE(bounds.latest);
  CHECK(bounds.earliest == kStart - kMinute);
}

}  // namespace age_test
