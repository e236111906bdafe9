// Tests for ttl_overdue, ttl_retention and delayed_outlives_ttl.
#include "unit/detect/rules/topic_bench.h"

namespace ttl_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Position;
using model::Retention;

namespace {

constexpr TimeMs kTtl = 24 * kHour;
constexpr TimeMs kOverdue = kTtl + 6 * kMinute;  // just over the TTL plus one expiry check
constexpr TimeMs kOverdueConnected = kTtl * 3 / 2 + 6 * kMinute;

// Fixture with one subscription, a TTL of one day and hourly polls.
struct TtlBench : TopicBench {
  model::CursorView& cursor;

  explicit TtlBench(Position position = {101, 9}) : cursor(add("sub", position)) {
    snapshot.interval = Duration{kHour};
    ns.ttl_seconds = kTtl / 1000;
    snapshot.defaults.ttl_seconds = 0;
    cursor.type = "Shared";
    cursor.backlog_entries = 40;
    cursor.expired_total = 0;
    cursor.messages_out = 0;
  }
  TtlBench(const TtlBench&) = delete;
  TtlBench& operator=(const TtlBench&) = delete;

  void close_ledgers(TimeMs at) {
    auto ledgers = topic.ledgers.list();
    for (std::size_t i = 0; i + 1 < ledgers.size(); ++i) ledgers[i].closed_ms = at;
    topic.ledgers = model::Ledgers(std::move(ledgers));
  }

  bool fires(TimeMs now, const std::string& rule) { return !findings_of(poll(now), rule).empty(); }
};

}  // namespace

TEST_CASE("ttl_overdue fires one expiry check after the TTL") {
  struct Row {
    const char* why;
    TimeMs age;
    int consumers;
    std::int64_t backlog;
    bool fires;
  };
  const std::vector<Row> rows{
      {"no consumer", kOverdue, 0, 40, true},
      {"within a check of the TTL", kTtl + 4 * kMinute, 0, 40, false},
      {"a consumer and a small backlog", kOverdue, 1, 999, false},
      {"a consumer and a large backlog", kOverdue, 1, 1000, true},
      {"a consumer and 1.5 times the TTL", kOverdueConnected, 1, 40, true},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    for (const bool by_ledger : {false, true}) {
      INFO(by_ledger);
      TtlBench bench;
      const auto now = kStart + kHour;
      if (by_ledger) {
        bench.close_ledgers(now - row.age);
      } else {
        bench.cursor.earliest_publish_ms = now - row.age;
      }
      bench.cursor.backlog_entries = row.backlog;
      bench.cursor.consumers = row.consumers;
      CHECK_FALSE(bench.fires(kStart, "ttl_overdue"));
      const auto found = findings_of(bench.poll(now), "ttl_overdue");
      REQUIRE(found.empty() != row.fires);
      if (found.empty()) continue;
      CHECK(found[0].severity == model::Severity::kWarning);
      CHECK(fact<std::int64_t>(found[0], "oldest_ms") == now - row.age);
    }
  }
}

TEST_CASE("ttl_overdue uses observed ledger close times on Pulsar 2.x") {
  TtlBench bench;
  bench.snapshot.version = "2.8.2";
  bench.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false}}};
  (void)bench.poll(kStart);
  bench.topic.ledgers = model::Ledgers{{{101, 100, 1000, {}, false}, {102, 10, 100, {}, false}}};
  bench.cursor.mark_delete = Position{101, 9};
  for (int hour = 1; hour <= 25; ++hour) CHECK_FALSE(bench.fires(kStart + hour * kHour, "ttl_overdue"));
  const auto found = findings_of(bench.poll(kStart + 26 * kHour), "ttl_overdue");
  REQUIRE(found.size() == 1);
  CHECK(fact<std::int64_t>(found[0], "oldest_ms") == kStart + kHour);
  CHECK(fact<std::string>(found[0], "oldest_source") == "observed");
}

TEST_CASE("ttl_overdue requires a known TTL and a stationary subscription") {
  struct Row {
    const char* why;
    void (*change)(TtlBench& bench);
    bool fires = false;
  };
  const std::vector<Row> rows{
      {"control case", [](TtlBench&) {}, true},
      {"something expired", [](TtlBench& b) { b.cursor.expired_total = 1; }},
      {"topic reloaded", [](TtlBench& b) { ++b.topic.epoch; }},
      {"not loaded", [](TtlBench& b) { b.topic.loaded = model::Loaded::kNo; }},
      {"no TTL here", [](TtlBench& b) { b.ns.ttl_seconds = 0; }},
      {"no TTL anywhere", [](TtlBench& b) { b.ns.ttl_seconds.reset(); }},
      {"the broker's TTL",
       [](TtlBench& b) {
         b.ns.ttl_seconds.reset();
         b.snapshot.defaults.ttl_seconds = kTtl / 1000;
       },
       true},
      {"the topic's own, longer TTL",
       [](TtlBench& b) { b.snapshot.topic_policies[b.topic.name].ttl_seconds = 2 * kTtl / 1000; }},
      {"unknown TTL",
       [](TtlBench& b) {
         b.ns.ttl_seconds.reset();
         b.snapshot.defaults.ttl_seconds.reset();
       }},
      {"a system topic", [](TtlBench& b) { b.topic.system = true; }},
      {"a replicator", [](TtlBench& b) { b.cursor.kind = model::CursorKind::kReplicator; }},
      {"the cursor advanced after the publish time was fetched",
       [](TtlBench& b) { b.cursor.mark_delete = Position{101, 20}; }},
      {"caught up",
       [](TtlBench& b) {
         b.cursor.backlog_entries = 0;
         b.cursor.mark_delete = Position{103, 49};
       }},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    TtlBench bench;
    bench.cursor.earliest_publish_ms = kStart - kOverdue;
    (void)bench.poll(kStart);
    bench.cursor.earliest_publish_ms.reset();  // the publish time is fetched only once a day
    row.change(bench);
    CHECK(bench.fires(kStart + kHour, "ttl_overdue") == row.fires);
  }
}

TEST_CASE("ttl_overdue persists across a topic reload until a message expires") {
  struct Row {
    const char* why;
    TimeMs age;  // message age at the last poll before the reload
    std::int64_t expired_before, expired;
    bool fires, fires_later;
    void (*change)(TtlBench& bench);
  };
  const auto nothing = [](TtlBench&) {};
  const std::vector<Row> rows{
      {"nothing expires", kOverdue, 0, 0, true, true, nothing},
      {"some expired long before the load", kOverdue, 7, 0, true, true, nothing},
      {"something expired since the load, and then no more", kOverdue, 0, 1, false, true, nothing},
      {"not yet overdue before the reload", kOverdue - 2 * kMinute, 0, 0, false, true, nothing},
      {"not loaded for a while", kOverdue, 0, 0, true, true,
       [](TtlBench& b) {
         b.topic.loaded = model::Loaded::kNo;
         CHECK_FALSE(b.fires(kStart + kHour + 2 * kMinute, "ttl_overdue"));
         b.topic.loaded = model::Loaded::kYes;
       }},
      {"loaded twice", kOverdue, 0, 0, true, true,
       [](TtlBench& b) {
         ++b.topic.epoch;
         CHECK(b.fires(kStart + kHour + 2 * kMinute, "ttl_overdue"));
       }},
      {"the remaining backlog is newer", kOverdue, 0, 0, false, false,
       [](TtlBench& b) {
         b.cursor.mark_delete = Position{101, 20};
         b.cursor.earliest_publish_ms = kStart;
       }},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    TtlBench bench;
    bench.cursor.earliest_publish_ms = kStart + kHour - row.age;
    bench.cursor.expired_total = row.expired_before;
    (void)bench.poll(kStart);
    CHECK(bench.fires(kStart + kHour, "ttl_overdue") == (row.age >= kOverdue));
    row.change(bench);
    ++bench.topic.epoch;
    bench.cursor.expired_total = row.expired;
    const auto loaded = kStart + kHour + 4 * kMinute;
    CHECK(bench.fires(loaded, "ttl_overdue") == row.fires);
    CHECK(bench.fires(loaded + kHour, "ttl_overdue") == row.fires_later);
  }
}

TEST_CASE("ttl_overdue uses the message age at the time of the last topic stats") {
  struct Row {
    const char* why;
    int consumers;
    TimeMs age;
    bool fires;
  };
  const std::vector<Row> rows{
      {"no consumer, almost overdue", 0, kOverdue - 2 * kMinute, false},
      {"no consumer, overdue", 0, kOverdue, true},
      {"with a consumer, almost overdue", 1, kOverdueConnected - 2 * kMinute, false},
      {"with a consumer, overdue", 1, kOverdueConnected, true},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    for (const bool broker_stats : {false, true}) {
      INFO(broker_stats);
      TtlBench bench;
      bench.cursor.consumers = row.consumers;
      bench.cursor.delayed_entries = 40;
      bench.cursor.earliest_publish_ms = kStart + kHour - row.age;
      (void)bench.poll(kStart);
      CHECK(bench.fires(kStart + kHour, "ttl_overdue") == row.fires);
      // The topic stats stay valid for two hours without being refreshed.
      bench.broker_stats_only = true;
      for (const auto later : {kHour, 2 * kHour}) {
        const auto now = kStart + kHour + later;
        const auto found = findings_of(broker_stats ? bench.poll(now) : bench.poll_without_data(now), "ttl_overdue");
        CHECK(found.empty() != row.fires);
      }
      bench.broker_stats_only = false;
      CHECK(bench.fires(kStart + 4 * kHour, "ttl_overdue"));
    }
  }
}

TEST_CASE("ttl_overdue keeps the grace period for one check after a consumer disconnects") {
  TtlBench bench;
  bench.cursor.consumers = 1;
  bench.cursor.earliest_publish_ms = kStart - kTtl - 2 * kHour;
  (void)bench.poll(kStart);
  CHECK_FALSE(bench.fires(kStart + kHour, "ttl_overdue"));
  bench.cursor.consumers = 0;
  CHECK_FALSE(bench.fires(kStart + 2 * kHour, "ttl_overdue"));
  bench.broker_stats_only = true;
  CHECK_FALSE(bench.fires(kStart + 3 * kHour, "ttl_overdue"));
  bench.broker_stats_only = false;
  CHECK(bench.fires(kStart + 4 * kHour, "ttl_overdue"));
}

TEST_CASE("ttl_retention reports old unacknowledged data") {
  struct Row {
    const char* why;
    std::optional<Retention> retention;
    std::optional<std::int64_t> ttl_seconds;
    TimeMs age;
    bool fires;
  };
  constexpr std::int64_t kDaySeconds = kTtl / 1000;
  const std::vector<Row> rows{
      {"beyond the TTL, a rollover and a check", Retention{0, 0}, kDaySeconds, 29 * kHour, true},
      {"within the rollover allowance", Retention{0, 0}, kDaySeconds, 28 * kHour, false},
      {"retention is the shorter one", Retention{60, -1}, kDaySeconds, 29 * kHour, true},
      {"retention adds to a shorter TTL", Retention{48 * 60, -1}, kDaySeconds, 75 * kHour, false},
      {"beyond TTL plus retention", Retention{48 * 60, -1}, kDaySeconds, 77 * kHour, true},
      {"unlimited retention", Retention{-1, -1}, kDaySeconds, 500 * kHour, false},
      {"a size of 0 keeps nothing", Retention{48 * 60, 0}, kDaySeconds, 29 * kHour, true},
      {"no TTL", Retention{0, 0}, 0, 500 * kHour, false},
      {"unknown TTL", Retention{0, 0}, {}, 500 * kHour, false},
      {"unknown retention", {}, kDaySeconds, 500 * kHour, false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    TtlBench bench;
    bench.snapshot.defaults.ttl_seconds.reset();
    bench.ns.ttl_seconds = row.ttl_seconds;
    bench.ns.retention = row.retention;
    bench.cursor.earliest_publish_ms = kStart - row.age;
    const auto found = findings_of(bench.poll(kStart), "ttl_retention");
    REQUIRE(found.empty() != row.fires);
    if (found.empty()) continue;
    CHECK(found[0].ns == "acme/shop");
    CHECK(found[0].level == model::Level::kNamespace);
    CHECK(fact<std::string>(found[0], "cause") == "unacknowledged");
    CHECK(fact<std::string>(found[0], "worst_cursor") == "sub");
    CHECK(fact<std::int64_t>(found[0], "topics") == 1);
  }
}

TEST_CASE("ttl_retention uses the observed age and a grace period for connected consumers") {
  TtlBench bench;
  bench.cursor.earliest_publish_ms = kStart - 28 * kHour;
  CHECK_FALSE(bench.fires(kStart, "ttl_retention"));
  // Without new stats, the messages may have expired in the meantime.
  CHECK(findings_of(bench.poll_without_data(kStart + kHour), "ttl_retention").empty());
  CHECK(bench.fires(kStart + 2 * kHour, "ttl_retention"));
  bench.cursor.consumers = 1;
  CHECK_FALSE(bench.fires(kStart + 3 * kHour, "ttl_retention"));
  bench.cursor.backlog_entries = 1000;
  CHECK(bench.fires(kStart + 4 * kHour, "ttl_retention"));
}

TEST_CASE("ttl_retention requires metadata that was read after the unload") {
  for (const bool read : {false, true}) {
    INFO(read);
    TtlBench bench;
    bench.cursor.earliest_publish_ms = kStart - 28 * kHour;
    CHECK_FALSE(bench.fires(kStart, "ttl_retention"));
    auto view = std::make_shared<model::TopicView>(*bench.snapshot.topics[0]);
    view->loaded = model::Loaded::kNo;
    view->absent_at_ms = kStart + kHour;
    view->read_since_absent = read;
    bench.snapshot.topics = {view};
    CHECK(findings_of(bench.poll_without_data(kStart + kHour), "ttl_retention").empty() != read);
  }
}

TEST_CASE("ttl_retention reports old acknowledged data") {
  struct Row {
    const char* why;
    std::optional<Retention> retention;
    TimeMs closed_ago;
    Position before;
    bool fires;
  };
  const std::vector<Row> rows{
      {"nothing is retained", Retention{0, 0}, 5 * kHour, {103, 9}, true},
      {"within the rollover allowance", Retention{0, 0}, 4 * kHour, {103, 9}, false},
      {"retained", Retention{120, -1}, 5 * kHour, {103, 9}, false},
      {"retained long enough", Retention{120, -1}, 7 * kHour, {103, 9}, true},
      {"unlimited retention", Retention{-1, -1}, 500 * kHour, {103, 9}, false},
      {"by size alone", Retention{-1, 100}, 500 * kHour, {103, 9}, false},
      {"unknown retention", {}, 500 * kHour, {103, 9}, false},
      {"acknowledged a moment ago", Retention{0, 0}, 5 * kHour, {101, 9}, false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    TtlBench bench(row.before);
    bench.ns.ttl_seconds = 0;
    bench.ns.retention = row.retention;
    bench.cursor.consumers = 1;
    bench.close_ledgers(kStart + kHour - row.closed_ago);
    (void)bench.poll(kStart);
    bench.cursor.mark_delete = Position{103, 19};
    const auto found = findings_of(bench.poll(kStart + kHour), "ttl_retention");
    REQUIRE(found.empty() != row.fires);
    if (!found.empty()) CHECK(fact<std::string>(found[0], "cause") == "acknowledged");
  }
}

TEST_CASE("ttl_retention ignores readers and requires all durable positions") {
  TtlBench bench({103, 9});
  bench.ns.ttl_seconds = 0;
  bench.close_ledgers(kStart - 5 * kHour);
  bench.add("reader", {101, 9}).kind = model::CursorKind::kReader;
  (void)bench.poll(kStart);
  CHECK(bench.fires(kStart + kHour, "ttl_retention"));
  bench.add("other", {103, 9}).mark_delete.reset();
  CHECK_FALSE(bench.fires(kStart + 2 * kHour, "ttl_retention"));
}

TEST_CASE("delayed_outlives_ttl warns after a cursor is observed stationary for 75% of the TTL") {
  struct Row {
    const char* why;
    int hours;
    std::int64_t delayed;
    Position then;
    bool fires;
  };
  const std::vector<Row> rows{
      {"three quarters of the TTL", 18, 40, {101, 9}, true},
      {"less", 17, 40, {101, 9}, false},
      {"nothing is delayed", 18, 0, {101, 9}, false},
      {"it moved", 18, 40, {101, 10}, false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    TtlBench bench;
    bench.cursor.consumers = 1;
    bench.cursor.mark_delete_advanced_ms = kStart - 20 * kHour;
    bench.cursor.delayed_entries = row.delayed;
    (void)bench.poll(kStart);
    bench.cursor.mark_delete = row.then;
    const auto found = findings_of(bench.poll(kStart + row.hours * kHour), "delayed_outlives_ttl");
    REQUIRE(found.empty() != row.fires);
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(fact<std::int64_t>(found[0], "expired_undelivered") == 0);
  }
}

TEST_CASE("delayed_outlives_ttl does not count the time in which a quiet topic had no backlog") {
  TtlBench bench({103, 49});
  auto& cursor = bench.cursor;
  cursor.consumers = 1;
  cursor.backlog_entries = 0;
  (void)bench.poll(kStart);
  const auto published = kStart + 2 * kTtl;
  auto ledgers = bench.topic.ledgers.list();
  ledgers.back().entries = 90;
  bench.topic.ledgers = model::Ledgers(std::move(ledgers));
  cursor.backlog_entries = cursor.delayed_entries = 40;
  cursor.earliest_publish_ms = published;
  CHECK_FALSE(bench.fires(published + kHour, "delayed_outlives_ttl"));
  CHECK(bench.fires(published + 18 * kHour, "delayed_outlives_ttl"));
}

TEST_CASE("delayed_outlives_ttl is critical for a day after messages expire undelivered") {
  TtlBench bench;
  auto& cursor = bench.cursor;
  cursor.consumers = 1;
  cursor.delayed_entries = 40;
  (void)bench.poll(kStart);
  cursor.delayed_entries = 10;
  cursor.backlog_entries = 10;
  cursor.expired_total = 30;
  cursor.mark_delete = Position{101, 39};
  const auto found = findings_of(bench.poll(kStart + kHour), "delayed_outlives_ttl");
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kCritical);
  CHECK(fact<std::int64_t>(found[0], "expired_undelivered") == 30);
  CHECK(bench.fires(kStart + 20 * kHour, "delayed_outlives_ttl"));
  cursor.delayed_entries = 0;
  CHECK_FALSE(bench.fires(kStart + 26 * kHour, "delayed_outlives_ttl"));
}

}  // namespace ttl_test
