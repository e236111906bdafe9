// A crash loses the polls since the last snapshot. One of them may have seen a consumer.
#include "history/state/saved_history.h"
#include "support/catch.h"
#include "unit/builders/cursor_builder.h"

namespace crash_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr TimeMs kSaved = kStart + 10 * kDay;
constexpr TimeMs kRestarted = kSaved + 5 * kMinute;  // within kMaxMonitoringGap

// A subscription that has had no consumer since kStart. The broker has no timestamps for it.
struct Daemon {
  CursorBuilder seen;
  history::CursorHistory cursor;

  explicit Daemon(model::Position position = {101, 19}) {
    seen.cursor.mark_delete = position;
    poll(kStart);
    poll(kSaved);
  }

  history::SourcedInactivity poll(TimeMs now) {
    seen.at(now, {.mark_delete = *seen.cursor.mark_delete});
    cursor.observe({seen.topic, seen.cursor, now}, {});
    return cursor.inactivity();
  }

  void restart(bool has_crashed) {
    history::Topic topic;
    topic.topic_level.seen_ms = *cursor.lifetime.seen_ms;
    topic.cursors = {{"sub", cursor}};
    history::SavedHistory saved;
    saved.topics = {{seen.topic.name, history::pack(topic)}};
    if (has_crashed) saved.mark_crash();
    history::unpack(saved.topics[0].history, topic);
    cursor = topic.cursors[0].second;
  }
};

}  // namespace

TEST_CASE("a short downtime after a clean shutdown counts as proven inactivity") {
  Daemon daemon;
  daemon.restart(/*has_crashed=*/false);
  CHECK(daemon.poll(kRestarted).confirmed_since_ms == kStart);
}

TEST_CASE("the time that a crash lost keeps the estimated age, but is never proven") {
  Daemon daemon(GENERATE(model::Position{101, 19}, kCaughtUp));
  daemon.restart(/*has_crashed=*/true);
  SECTION("the first poll reads the position") { daemon.poll(kRestarted); }
  SECTION("the daemon shuts down again before a poll lists the cursor") {
    daemon.restart(/*has_crashed=*/false);
    daemon.poll(kRestarted);
  }
  SECTION("the first poll only counts the consumers") {
    daemon.seen.cursor.consumers_at_ms = kRestarted;
    daemon.cursor.observe({daemon.seen.topic, daemon.seen.cursor, kRestarted}, {});
  }
  CHECK(daemon.cursor.inactivity().since_ms == kStart);
  CHECK(daemon.cursor.inactivity().confirmed_since_ms == kRestarted);

  daemon.restart(/*has_crashed=*/false);
  const history::SourcedInactivity later = daemon.poll(kRestarted + kMinute);
  CHECK(later.since_ms == kStart);
  CHECK(later.confirmed_since_ms == kRestarted);
}

TEST_CASE("a topic that stayed unloaded proves the time that a crash lost") {
  Daemon daemon;
  daemon.seen.topic.loaded = model::Loaded::kNo;
  daemon.seen.topic.positions_read_since_unload = true;
  daemon.seen.cursor.cursor_ledger = -1;
  daemon.poll(kSaved + kMinute);
  daemon.restart(/*has_crashed=*/true);
  CHECK(daemon.poll(kRestarted).confirmed_since_ms == kStart);
}

TEST_CASE("the metrics that the daemon exported before a crash prove nothing after their last scrape") {
  const bool has_crashed = GENERATE(false, true);
  Daemon daemon;
  daemon.restart(has_crashed);
  history::ExportedCursorValues exported;
  exported.at = kSaved + kMinute;
  exported.latest = kStart;
  exported.state = model::State::kAbandoned;
  exported.mark_delete = daemon.seen.cursor.mark_delete;
  history::Observation seen{daemon.seen.topic, daemon.seen.at(kRestarted).cursor, kRestarted};
  seen.exports = {&exported, 1};
  seen.taken_over_ms = kRestarted;
  daemon.cursor.observe(seen, {});
  CHECK(daemon.cursor.inactivity().confirmed_since_ms == (has_crashed ? kRestarted : kStart));
}

}  // namespace crash_test
