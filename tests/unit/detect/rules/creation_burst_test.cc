#include <functional>

#include "unit/detect/rules/topic_bench.h"

namespace creation_burst_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// Creates `count` subscriptions with generated names, `apart` milliseconds from each other.
TopicBench burst_of(int count, TimeMs apart) {
  TopicBench bench;
  for (int i = 0; i < count; ++i) {
    bench.add("orders-7f9c4d5b6-x2x4" + std::string(1, "bcdfghjk"[i]), {101, -1}).created_ms = kStart + i * apart;
  }
  return bench;
}

// Polls hourly. `connected(hour)` decides whether the subscriptions have consumers.
std::vector<model::Finding> after(TopicBench& bench, int hours, const std::function<bool(int)>& connected) {
  model::Evaluation evaluation;
  for (int hour = 1; hour <= hours; ++hour) {
    for (auto& cursor : bench.topic.cursors) cursor.consumers = connected(hour) ? 1 : 0;
    evaluation = bench.poll(kStart + hour * kHour);
  }
  return findings_of(evaluation, "creation_burst");
}

bool never(int) { return false; }

}  // namespace

TEST_CASE("creation_burst fires after a day of inactivity") {
  auto bench = burst_of(6, kMinute);
  CHECK(after(bench, 20, never).empty());
  const auto found = after(bench, 27, never);
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kWarning);
  CHECK(found[0].since_ms == kStart);
  CHECK(fact<std::int64_t>(found[0], "subscriptions") == 6);
  CHECK(fact<std::int64_t>(found[0], "last_created_ms") == kStart + 5 * kMinute);
}

TEST_CASE("creation_burst ignores small, slow, active, unrelated and silenced groups") {
  auto few = burst_of(4, kMinute);
  CHECK(after(few, 40, never).empty());
  auto slow = burst_of(8, 3 * kMinute);
  CHECK(after(slow, 40, never).empty());
  auto used = burst_of(6, kMinute);
  CHECK(after(used, 40, [](int) { return true; }).empty());
  auto recently_disconnected = burst_of(6, kMinute);
  CHECK(after(recently_disconnected, 40, [](int hour) { return hour < 30; }).empty());
  auto came_back = burst_of(6, kMinute);  // a job that runs every second day
  CHECK(after(came_back, 80, [](int hour) { return hour % 48 == 1; }).empty());
  auto different = burst_of(0, 0);
  for (const auto* name : {"billing", "audit", "search", "mail", "stock", "fraud"}) {
    different.add(name, {101, -1}).created_ms = kStart;
  }
  CHECK(after(different, 40, never).empty());
  auto kept = burst_of(6, kMinute);
  for (auto& cursor : kept.topic.cursors) cursor.properties["tidemark.keep"] = "true";
  CHECK(after(kept, 40, never).empty());
}

TEST_CASE("creation_burst includes subscriptions used only on their first day") {
  auto bench = burst_of(6, kMinute);
  CHECK(after(bench, 40, [](int hour) { return hour < 5; }).size() == 1);
}

TEST_CASE("creation_burst fires for subscriptions without backlog") {
  const bool kept = GENERATE(false, true);
  auto bench = burst_of(6, kMinute);
  bench.snapshot.interval = Duration{kHour};  // avoids monitoring gaps between the polls
  for (auto& cursor : bench.topic.cursors) {
    cursor.mark_delete = model::Position{103, 49};
    cursor.backlog_entries = 0;
    if (kept) cursor.properties["tidemark.keep"] = "true";
  }
  CHECK(after(bench, 27, never).size() == (kept ? 0 : 1));
  CHECK(bench.poll(kStart + 28 * kHour).cursors.at(0).state == model::State::kOk);
}

}  // namespace creation_burst_test
