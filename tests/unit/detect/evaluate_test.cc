#include "support/catch.h"
#include "unit/detect/bench.h"

namespace evaluate_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// Returns the verdict of a cursor that has not moved for nine days.
model::CursorVerdict make_abandoned(Bench& bench) {
  bench.poll(kStart, {101, 19});
  auto found = bench.poll(kStart + 9 * kDay, {101, 19}).cursors.at(0);
  REQUIRE(found.state == State::kAbandoned);
  REQUIRE(found.topic_reclaimable_bytes == 2000);
  found.topic = found.cursor = {};  // they point into the destroyed evaluation
  return found;
}

}  // namespace

TEST_CASE("a cursor becomes abandoned after it is observed idle for abandoned_after") {
  Bench bench;
  CHECK(bench.state(kStart, {101, 19}) == State::kIdle);
  CHECK(bench.state(kStart + 8 * kDay - kMinute, {101, 19}) == State::kIdle);
  const auto evaluation = bench.poll(kStart + 8 * kDay, {101, 19});
  const auto& cursor = evaluation.cursors.at(0);
  CHECK(cursor.state == State::kAbandoned);
  CHECK(cursor.age.evidence_kind == model::EvidenceKind::kObserved);
  CHECK(cursor.age.low_ms == 8 * kDay);
  CHECK(cursor.pinned_entries == 230);
  CHECK(cursor.pinned_bytes == 2300);
  CHECK(cursor.reclaimable_bytes == 2000);
  CHECK(cursor.topic_reclaimable_bytes == 2000);
  REQUIRE(has_finding(evaluation, "abandoned"));
  CHECK(evaluation.findings.at(0).severity == model::Severity::kWarning);
}

TEST_CASE("broker timestamps can prove abandonment in the first poll") {
  Bench bench;
  bench.seen.cursor.flow_ms = kStart - 40 * kDay;
  const auto cursor = bench.poll(kStart, {101, 19}).cursors.at(0);
  CHECK(cursor.state == State::kAbandoned);
  CHECK(cursor.age.evidence_kind == model::EvidenceKind::kBounded);
  CHECK(cursor.age.low_ms == 40 * kDay);
}

TEST_CASE("activity ends the abandoned state") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  REQUIRE(bench.state(kStart + 9 * kDay, {101, 19}) == State::kAbandoned);
  SECTION("consumer") { CHECK(bench.state(kStart + 10 * kDay, {101, 19}, 1) == State::kOk); }
  SECTION("reset by a connector that never connects") {
    CHECK(bench.state(kStart + 10 * kDay, {102, 5}) == State::kIdle);
    CHECK(bench.state(kStart + 17 * kDay, {102, 5}) == State::kIdle);
    CHECK(bench.state(kStart + 18 * kDay, {102, 5}) == State::kAbandoned);
  }
}

TEST_CASE("a cursor stays rewound until it advances or stuck_after passes") {
  Bench bench;
  bench.poll(kStart, {102, 19}, 1);
  CHECK(bench.state(kStart + kMinute, {101, 4}) == State::kRewound);
  CHECK(bench.state(kStart + 20 * kMinute, {101, 4}) == State::kRewound);
  SECTION("it advances") { CHECK(bench.state(kStart + 21 * kMinute, {101, 9}) == State::kIdle); }
  SECTION("it does not advance") { CHECK(bench.state(kStart + 31 * kMinute, {101, 4}) == State::kIdle); }
}

TEST_CASE("an inactive cursor without backlog is ok, then unused") {
  Bench bench;
  bench.interval = Duration{4 * kDay};  // a long interval avoids a monitoring gap between the polls
  CHECK(bench.state(kStart, {103, 49}) == State::kOk);
  const auto evaluation = bench.poll(kStart + 8 * kDay, {103, 49});
  CHECK(evaluation.cursors.at(0).state == State::kUnused);
  CHECK(evaluation.cursors.at(0).age.low_ms == 0);
  CHECK(has_finding(evaluation, "unused"));
}

TEST_CASE("a weekly job is idle, not abandoned, during its usual pause") {
  Bench bench;
  bench.thresholds.abandoned_after = Duration{2 * kDay};
  bench.interval = Duration{kDay};
  bench.seen.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false}}};
  for (int week = 0; week < 4; ++week) bench.poll(kStart + 7 * week * kDay, {101, week * 10}, 1);
  const auto last = kStart + 21 * kDay;
  bench.poll(last + kMinute, {101, 30});
  CHECK(bench.state(last + 6 * kDay, {101, 30}) == State::kIdle);
  CHECK(bench.state(last + 10 * kDay, {101, 30}) == State::kIdle);
  CHECK(bench.state(last + 11 * kDay, {101, 30}) == State::kAbandoned);
}

TEST_CASE("stale data neither creates nor resolves a finding") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  REQUIRE(bench.state(kStart + 9 * kDay, {101, 19}) == State::kAbandoned);
  const auto evaluation = bench.poll(kStart + 9 * kDay + 10 * kMinute, {101, 19}, 0, false);
  const auto& cursor = evaluation.cursors.at(0);
  CHECK(cursor.state == State::kUnknown);
  CHECK(cursor.last_state == State::kAbandoned);
  CHECK(cursor.stale);
  CHECK(has_finding(evaluation, "abandoned"));
  CHECK(evaluation.coverage.unknown == 1);

  Bench young;
  young.poll(kStart, {101, 19});
  const auto later = young.poll(kStart + 30 * kDay, {101, 19}, 0, false);
  CHECK(later.cursors.at(0).state == State::kUnknown);
  CHECK_FALSE(has_finding(later, "abandoned"));
}

TEST_CASE("an outdated position retains the last state but cannot prove a new one") {
  const auto later = [](Bench& bench, TimeMs now) {
    // Broker stats still show no consumer, but the topic stats are not refreshed.
    const auto read_at = bench.seen.cursor.position_at_ms;
    bench.seen.at(now, {101, 19});
    bench.seen.cursor.position_at_ms = bench.seen.cursor.stats_at_ms = read_at;
    bench.seen.cursor.backlog_entries = 230;
    return bench.poll(now, {101, 19}, 0, false);
  };
  Bench bench;
  bench.poll(kStart, {101, 19});
  REQUIRE(bench.state(kStart + 9 * kDay, {101, 19}) == State::kAbandoned);
  const auto kept = later(bench, kStart + 9 * kDay + kHour);
  CHECK(kept.cursors.at(0).state == State::kUnknown);
  CHECK(kept.cursors.at(0).last_state == State::kAbandoned);
  CHECK(has_finding(kept, "abandoned"));

  // After a restart, the only known position is the one in the history.
  bench.seen.at(kStart + 9 * kDay + 2 * kHour, {101, 19});
  bench.seen.cursor.mark_delete.reset();
  bench.seen.cursor.position_at_ms = bench.seen.cursor.stats_at_ms = 0;
  bench.seen.cursor.backlog_entries = 230;
  const auto restarted = bench.poll(kStart + 9 * kDay + 2 * kHour, {}, 0, false);
  CHECK(restarted.cursors.at(0).state == State::kUnknown);
  CHECK(restarted.cursors.at(0).last_state == State::kAbandoned);
  CHECK(restarted.cursors.at(0).mark_delete == model::Position{101, 19});
  CHECK(restarted.cursors.at(0).stale);

  Bench young;
  young.poll(kStart, {101, 19});
  CHECK(later(young, kStart + 30 * kDay).cursors.at(0).state == State::kIdle);
}

TEST_CASE("after a restart, a cursor keeps its verdict until its topic is read") {
  Bench bench;
  const auto before = make_abandoned(bench);

  const auto name = bench.seen.cursor.name;
  bench.seen.topic.loaded = model::Loaded::kUnknown;
  bench.seen.topic.ledgers = {};
  bench.seen.cursor = {};
  bench.seen.cursor.name = name;
  const auto after = bench.poll(kStart + 9 * kDay + kMinute, {}, 0, false);
  const auto& cursor = after.cursors.at(0);
  CHECK(cursor.state == State::kUnknown);
  CHECK(cursor.last_state == State::kAbandoned);
  CHECK(cursor.stale);
  CHECK(cursor.age.since_ms == before.age.since_ms);
  CHECK(cursor.mark_delete == before.mark_delete);
  CHECK(cursor.pinned_bytes == before.pinned_bytes);
  CHECK(cursor.reclaimable_bytes == before.reclaimable_bytes);
  CHECK(cursor.topic_reclaimable_bytes == before.topic_reclaimable_bytes);
  CHECK(has_finding(after, "abandoned"));
  CHECK(after.removed.empty());
}

// Only internal-info has been fetched, which gives no exact position for a loaded topic.
TEST_CASE("silences, owners and positions survive a restart") {
  Bench bench;
  bench.seen.cursor.properties = {{"tidemark.keep", "audit of 2026"}, {"owner", "team-a"}};
  bench.poll(kStart, {101, 19});
  const auto before = bench.poll(kStart + 9 * kDay, {101, 19}).cursors.at(0);
  REQUIRE(before.silence);
  REQUIRE(before.severity == model::Severity::kInfo);

  const auto name = bench.seen.cursor.name;
  bench.seen.cursor = {};
  bench.seen.cursor.name = name;
  bench.seen.cursor.position_at_ms = kStart + 9 * kDay + kMinute;
  bench.seen.cursor.position_is_lower_bound = true;
  const auto after = bench.poll(kStart + 9 * kDay + kMinute, {}, 0, false);
  const auto& cursor = after.cursors.at(0);
  CHECK(cursor.last_state == State::kAbandoned);
  CHECK(cursor.owner == "team-a");
  REQUIRE(cursor.silence);
  CHECK(cursor.silence->reason == "audit of 2026");
  CHECK(cursor.severity == model::Severity::kInfo);
  CHECK(cursor.mark_delete == before.mark_delete);
  CHECK(cursor.pinned_bytes == before.pinned_bytes);
  CHECK(cursor.stale);

  // New topic stats without the properties take effect immediately.
  bench.seen.cursor.stats_at_ms = kStart + 9 * kDay + 2 * kMinute;
  const auto refreshed = bench.poll(kStart + 9 * kDay + 2 * kMinute, {}, 0, false).cursors.at(0);
  CHECK_FALSE(refreshed.silence);
  CHECK_FALSE(refreshed.owner);
}

TEST_CASE("a position flagged as outdated does not clear the last state") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  REQUIRE(bench.state(kStart + 9 * kDay, {101, 19}) == State::kAbandoned);
  bench.seen.cursor.position_outdated = true;
  bench.seen.cursor.backlog_entries = 100;
  const auto cursor = bench.poll(kStart + 9 * kDay + kMinute, {101, 19}).cursors.at(0);
  CHECK(cursor.state == State::kUnknown);
  CHECK(cursor.last_state == State::kAbandoned);
}

TEST_CASE("acknowledgments in the broker stats end the abandoned state before the position is read again") {
  Bench bench;
  make_abandoned(bench);
  const auto now = kStart + 9 * kDay + kMinute;
  auto& cursor = bench.seen.cursor;
  cursor.consumers_at_ms = cursor.backlog_at_ms = now;
  cursor.position_outdated = true;
  cursor.backlog_entries = 100;
  cursor.acked_ranges = 1;
  const auto verdict = bench.poll(now, {}, 0, /*fetched=*/false).cursors.at(0);
  CHECK(counted_state(verdict) == State::kIdle);
  CHECK(verdict.age.low_ms == 0);
}

TEST_CASE("a subscription does not become abandoned while its topic stats fail") {
  Bench bench;
  auto& cursor = bench.seen.cursor;
  cursor.read_position = {101, 20};
  const auto state_without_stats = [&](TimeMs now) {
    cursor.position_at_ms = cursor.consumers_at_ms = now;
    return bench.poll(now, {}, 0, /*fetched=*/false).cursors.at(0).state;
  };
  bench.poll(kStart, {101, 19});
  CHECK(state_without_stats(kStart + 9 * kDay) == State::kSuspect);
  CHECK(bench.state(kStart + 10 * kDay, {101, 19}) == State::kAbandoned);
  CHECK(state_without_stats(kStart + 11 * kDay) == State::kAbandoned);
}

TEST_CASE("a position contradicted by newer broker stats cannot prove abandonment") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  bench.seen.cursor.position_outdated = true;
  bench.seen.cursor.backlog_entries = 100;
  CHECK(bench.state(kStart + 9 * kDay, {101, 19}) == State::kIdle);
}

TEST_CASE("an unloaded topic is evaluated from its stored position") {
  Bench bench;
  bench.seen.topic.loaded = model::Loaded::kNo;
  bench.seen.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false}, {102, {}, {}, {}, false}}};
  bench.seen.cursor.modified_ms = kStart - 30 * kDay;
  auto cursor = bench.poll(kStart, {101, 19}).cursors.at(0);
  CHECK(cursor.state == State::kAbandoned);
  CHECK(cursor.consumers == 0);
  CHECK_FALSE(cursor.pinned_bytes);

  SECTION("only the last ledger follows the position, and its size is unknown") {
    CHECK(bench.state(kStart + kMinute, {101, 99}) == State::kUnknown);
  }
  SECTION("the stored position is only a lower bound") {
    bench.seen.cursor.position_is_lower_bound = true;
    cursor = bench.poll(kStart + kMinute, {101, 19}).cursors.at(0);
    CHECK(cursor.state == State::kUnknown);
    CHECK_FALSE(cursor.mark_delete);
  }
}

TEST_CASE("a stored position stays valid while the topic is known to be unloaded") {
  Bench bench;
  bench.seen.topic.loaded = model::Loaded::kNo;
  bench.seen.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false}, {102, {}, {}, {}, false}}};
  bench.seen.topic.read_since_absent = true;
  bench.seen.cursor.modified_ms = kStart - 7 * kDay;
  CHECK(bench.state(kStart, {101, 19}) == State::kIdle);
  // Without recent broker stats, the state does not escalate.
  auto cursor = bench.poll(kStart + 2 * kDay, {101, 19}, 0, false).cursors.at(0);
  CHECK(cursor.state == State::kUnknown);
  CHECK(cursor.last_state == State::kIdle);
  // New broker stats confirm that the topic is still unloaded, so the old position is usable.
  bench.seen.at(kStart + 3 * kDay, {101, 19});
  bench.seen.cursor.position_at_ms = kStart;
  bench.absent_at = kStart + 3 * kDay;
  cursor = bench.poll(kStart + 3 * kDay, {101, 19}, 0, false).cursors.at(0);
  CHECK(cursor.state == State::kAbandoned);
  // The finding remains when broker stats become unavailable again.
  const auto later = bench.poll(kStart + 4 * kDay, {101, 19}, 0, false);
  CHECK(later.cursors.at(0).state == State::kUnknown);
  CHECK(has_finding(later, "abandoned"));
}

TEST_CASE("an unload changes neither verdict nor age") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  REQUIRE(bench.state(kStart + 9 * kDay, {101, 19}) == State::kAbandoned);
  ++bench.seen.topic.epoch;
  bench.seen.topic.epoch_started_ms = kStart + 9 * kDay + kMinute;
  bench.seen.cursor.type = "None";
  const auto cursor = bench.poll(kStart + 9 * kDay + 2 * kMinute, {101, 19}).cursors.at(0);
  CHECK(cursor.state == State::kAbandoned);
  CHECK(cursor.age.low_ms == 9 * kDay + 2 * kMinute);
}

TEST_CASE("an abandoned cursor that only the TTL advances has info severity") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  bench.seen.cursor.expired_total = 30;
  bench.seen.cursor.expired_ms = bench.seen.cursor.mark_delete_advanced_ms = kStart + 9 * kDay - kMinute;
  const auto evaluation = bench.poll(kStart + 9 * kDay, {101, 49});
  CHECK(evaluation.cursors.at(0).state == State::kAbandoned);
  CHECK(evaluation.cursors.at(0).drain == model::Drain::kTtl);
  CHECK(evaluation.findings.at(0).severity == model::Severity::kInfo);
}

TEST_CASE("messages published after the ledger list was read count as backlog") {
  Bench bench;
  CHECK(bench.state(kStart, {103, 49}) == State::kOk);
  bench.seen.topic.refresh_interval = Duration{kHour};
  auto& cursor = bench.seen.cursor;
  cursor.consumers_at_ms = cursor.backlog_at_ms = kStart + kMinute;
  cursor.backlog_entries = 10;
  // The backlog count may predate the position.
  CHECK(bench.poll(kStart + kMinute, {}, 0, false).cursors.at(0).state == State::kOk);
  cursor.consumers_at_ms = cursor.backlog_at_ms = kStart + 2 * kMinute;
  const auto idle = bench.poll(kStart + 2 * kMinute, {}, 0, false).cursors.at(0);
  CHECK(idle.state == State::kIdle);
  CHECK_FALSE(idle.pinned_bytes);
}

TEST_CASE("a healthy cursor that was read long ago shows no position rather than an old one") {
  Bench bench;
  CHECK(bench.poll(kStart, {102, 19}, 1).cursors.at(0).pinned_entries == 130);
  bench.seen.at(kStart + kDay, {102, 19}, 1);
  bench.seen.cursor.position_at_ms = kStart;
  const auto cursor = bench.poll(kStart + kDay, {102, 19}, 1, false).cursors.at(0);
  CHECK(cursor.state == State::kOk);
  CHECK_FALSE(cursor.mark_delete);
  CHECK_FALSE(cursor.pinned_bytes);
  CHECK_FALSE(cursor.reclaimable_bytes);
  CHECK_FALSE(cursor.stale);
}

TEST_CASE("a backlog of only delayed messages gives the delayed state") {
  Bench bench;
  bench.seen.cursor.type = "Shared";
  bench.seen.cursor.backlog_entries = 230;
  bench.seen.cursor.delayed_entries = 230;
  CHECK(bench.state(kStart, {101, 19}, 1) == State::kDelayed);
  CHECK(bench.state(kStart + kDay, {101, 19}) == State::kDelayed);
  bench.seen.cursor.delayed_entries = 100;
  CHECK(bench.state(kStart + kDay + kMinute, {101, 19}, 1) == State::kOk);
  CHECK(bench.state(kStart + kDay + 2 * kMinute, {101, 19}) == State::kIdle);
}

TEST_CASE("the delayed state persists when the backlog grows between topic stats") {
  Bench bench;
  auto& cursor = bench.seen.cursor;
  cursor.type = "Shared";
  cursor.backlog_entries = cursor.delayed_entries = 230;
  REQUIRE(bench.state(kStart, {101, 19}, 1) == State::kDelayed);
  // Broker stats report the backlog but not how much of it is delayed.
  const auto poll_broker_stats = [&](TimeMs now, std::int64_t backlog) {
    cursor.consumers_at_ms = cursor.backlog_at_ms = now;
    cursor.backlog_entries = backlog;
    return bench.poll(now, {101, 19}, 1, false).cursors.at(0);
  };
  bench.seen.topic.refresh_interval = Duration{10 * kMinute};
  CHECK(poll_broker_stats(kStart + kMinute, 240).state == State::kDelayed);
  SECTION("new topic stats show messages that are not delayed") {
    CHECK(bench.state(kStart + 10 * kMinute, {101, 19}, 1) == State::kOk);
    CHECK(poll_broker_stats(kStart + 11 * kMinute, 250).state == State::kOk);
  }
  SECTION("no new topic stats arrive") {
    const auto kept = poll_broker_stats(kStart + kHour, 250);
    CHECK(kept.state == State::kUnknown);
    CHECK(kept.last_state == State::kDelayed);
  }
  SECTION("the backlog becomes empty") { CHECK(poll_broker_stats(kStart + kMinute * 2, 0).state == State::kOk); }
  SECTION("only broker stats are available after a restart") {
    cursor.mark_delete.reset();
    cursor.delayed_entries.reset();
    cursor.position_at_ms = cursor.stats_at_ms = 0;
    const auto kept = poll_broker_stats(kStart + 2 * kMinute, 240);
    CHECK(kept.state == State::kUnknown);
    CHECK(kept.last_state == State::kDelayed);
  }
}

TEST_CASE("internal cursors are never called abandoned, and readers pin nothing") {
  Bench bench;
  bench.seen.cursor.kind = model::CursorKind::kCompaction;
  bench.poll(kStart, {101, 19});
  CHECK(bench.state(kStart + 9 * kDay, {101, 19}) == State::kStalled);
  bench.seen.cursor.kind = model::CursorKind::kReader;
  const auto evaluation = bench.poll(kStart + 10 * kDay, {101, 19});
  CHECK(evaluation.cursors.at(0).pinned_bytes == 0);
  CHECK(evaluation.findings.empty());
}

TEST_CASE("reclaimable bytes are unknown if retention is unknown") {
  Bench bench;
  bench.retention.reset();
  CHECK_FALSE(bench.poll(kStart, {101, 19}).cursors.at(0).reclaimable_bytes);
}

TEST_CASE("an unpinned open ledger is a finding from detect.held_min_bytes") {
  Bench bench;
  CHECK_FALSE(has_finding(bench.poll(kStart, {103, 49}, 1), "held_without_cursor"));
  bench.thresholds.held_min_bytes = 0;
  CHECK(has_finding(bench.poll(kStart + kMinute, {103, 49}, 1), "held_without_cursor"));
  CHECK_FALSE(has_finding(bench.poll(kStart + 2 * kMinute, {103, 48}, 1), "held_without_cursor"));
}

TEST_CASE("a deleted cursor with a finding is reported as removed") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  REQUIRE(bench.state(kStart + 9 * kDay, {101, 19}) == State::kAbandoned);
  bench.listed = false;
  const auto gone = kStart + 9 * kDay + kMinute;
  auto evaluation = bench.poll(gone, {101, 19});
  CHECK_FALSE(has_finding(evaluation, "abandoned"));
  REQUIRE(evaluation.removed.size() == 1);
  CHECK(evaluation.removed.at(0).cursor == "sub");
  CHECK(evaluation.removed.at(0).state == State::kAbandoned);
  CHECK(evaluation.removed.at(0).removed_ms == gone);
  CHECK(evaluation.removed.at(0).pinned_bytes == 2300);
  SECTION("it is listed for one day") {
    CHECK(bench.poll(gone + kDay - kMinute, {101, 19}).removed.size() == 1);
    CHECK(bench.poll(gone + kDay, {101, 19}).removed.empty());
  }
  SECTION("a new cursor with the same name starts without history") {
    bench.listed = true;
    evaluation = bench.poll(gone + kMinute, {101, 19});
    CHECK(evaluation.removed.empty());
    CHECK(evaluation.cursors.at(0).state == State::kIdle);
    CHECK(evaluation.cursors.at(0).age.low_ms == 0);
  }
}

TEST_CASE("the cursors of a deleted topic are reported as removed") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  REQUIRE(bench.state(kStart + 9 * kDay, {101, 19}) == State::kAbandoned);
  testing::Poll empty;
  const auto gone = kStart + 9 * kDay + kMinute;
  for (const auto at : {gone, gone + kMinute}) {
    empty.at_ms = at;
    const auto evaluation = testing::evaluate(empty, bench.history, bench.patterns, bench.thresholds);
    REQUIRE(evaluation.removed.size() == 1);
    CHECK(evaluation.removed.at(0).topic == "persistent://acme/shop/orders");
    CHECK(evaluation.removed.at(0).removed_ms == gone);
  }
  empty.at_ms = gone + kDay;
  CHECK(testing::evaluate(empty, bench.history, bench.patterns, bench.thresholds).removed.empty());
}

TEST_CASE("an unknown cursor retains its severity and drain") {
  Bench bench;
  bench.poll(kStart, {101, 19});
  bench.seen.cursor.expired_total = 30;
  bench.seen.cursor.expired_ms = bench.seen.cursor.mark_delete_advanced_ms = kStart + 9 * kDay - kMinute;
  REQUIRE(bench.poll(kStart + 9 * kDay, {101, 49}).cursors.at(0).state == State::kAbandoned);
  const auto kept = bench.poll(kStart + 9 * kDay + kHour, {101, 49}, 0, false).cursors.at(0);
  CHECK(kept.state == State::kUnknown);
  CHECK(kept.severity == model::Severity::kInfo);
  CHECK(kept.drain == model::Drain::kTtl);
}

TEST_CASE("a cursor that does not fit in the history is evaluated as newly seen") {
  Bench bench;
  history::HistoryOptions options;
  options.max_bytes = 0;
  bench.history = history::History(options);
  SECTION("without broker timestamps") {
    for (int day = 0; day < 20; ++day) CHECK(bench.state(kStart + day * kDay, {101, 19}) == State::kIdle);
  }
  SECTION("with broker timestamps") {
    bench.seen.cursor.flow_ms = kStart - 40 * kDay;
    for (int day = 0; day < 3; ++day) {
      const auto cursor = bench.poll(kStart + day * kDay, {101, 19}).cursors.at(0);
      CHECK(cursor.state == State::kAbandoned);
      CHECK(cursor.age.evidence_kind == model::EvidenceKind::kBounded);
      CHECK(cursor.reclaimable_bytes == 2000);
    }
  }
  CHECK(bench.history.topics() == 0);
}

}  // namespace evaluate_test
