// Tests for ttl_overdue, ttl_retention and delayed_outlives_ttl.
#include "unit/builders/cluster_builder.h"

namespace ttl_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Position;
using model::Retention;

namespace {

constexpr TimeMs kTtl = 24 * kHour;
constexpr TimeMs kOverdue = kTtl + 6 * kMinute;  // just over the TTL plus one expiry check
constexpr TimeMs kOverdueConnected = kTtl * 3 / 2 + 6 * kMinute;

// One subscription, a TTL of one day and hourly polls.
struct SubscriptionWithTtl : ClusterBuilder {
  model::CursorView& cursor;

  explicit SubscriptionWithTtl(Position position = {101, 9})
      : cursor(add_cursor({.name = "sub", .mark_delete = position})) {
    snapshot.interval = Duration{kHour};
    ns.ttl_seconds = kTtl / 1000;
    snapshot.defaults.ttl_seconds = 0;
    cursor.type = "Shared";
    cursor.backlog_entries = 40;
    cursor.expired_total = 0;
    cursor.messages_out = 0;
  }
  SubscriptionWithTtl(const SubscriptionWithTtl&) = delete;
  SubscriptionWithTtl& operator=(const SubscriptionWithTtl&) = delete;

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
      {.why = "no consumer", .age = kOverdue, .consumers = 0, .backlog = 40, .fires = true},
      {.why = "within a check of the TTL", .age = kTtl + 4 * kMinute, .consumers = 0, .backlog = 40, .fires = false},
      {.why = "a consumer and a small backlog", .age = kOverdue, .consumers = 1, .backlog = 999, .fires = false},
      {.why = "a consumer and a large backlog", .age = kOverdue, .consumers = 1, .backlog = 1000, .fires = true},
      {.why = "a consumer and 1.5 times the TTL",
       .age = kOverdueConnected,
       .consumers = 1,
       .backlog = 40,
       .fires = true},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    for (const bool by_ledger : {false, true}) {
      INFO(by_ledger);
      SubscriptionWithTtl cluster;
      const auto now = kStart + kHour;
      if (by_ledger) {
        cluster.close_ledgers(now - row.age);
      } else {
        cluster.cursor.earliest_publish_ms = now - row.age;
      }
      cluster.cursor.backlog_entries = row.backlog;
      cluster.cursor.consumers = row.consumers;
      CHECK_FALSE(cluster.fires(kStart, "ttl_overdue"));
      const auto found = findings_of(cluster.poll(now), "ttl_overdue");
      REQUIRE(found.empty() != row.fires);
      if (found.empty()) continue;
      CHECK(found[0].severity == model::Severity::kWarning);
      CHECK(detail_of<std::int64_t>(found[0], "oldest_ms") == now - row.age);
    }
  }
}

TEST_CASE("ttl_overdue stays after its topic is unloaded") {
  SubscriptionWithTtl cluster;
  cluster.close_ledgers(kStart - 2 * kTtl);
  cluster.poll(kStart);
  REQUIRE(cluster.fires(kStart + kHour, "ttl_overdue"));

  // An unloaded topic has no stats.
  cluster.topic.loaded = model::Loaded::kNo;
  cluster.cursor.expired_total.reset();
  for (const TimeMs later : {2 * kHour, 12 * kHour, 3 * kDay}) CHECK(cluster.fires(kStart + later, "ttl_overdue"));

  cluster.cursor.mark_delete = kCaughtUp;
  cluster.cursor.backlog_entries = 0;
  CHECK_FALSE(cluster.fires(kStart + 4 * kDay, "ttl_overdue"));
}

TEST_CASE("ttl_overdue uses observed ledger close times on Pulsar 2.x") {
  SubscriptionWithTtl cluster;
  cluster.snapshot.version = "2.8.2";
  cluster.topic.ledgers = model::Ledgers{{{.id = 101, .entries = 100, .bytes = 1000}}};
  cluster.poll(kStart);
  cluster.topic.ledgers =
      model::Ledgers{{{.id = 101, .entries = 100, .bytes = 1000}, {.id = 102, .entries = 10, .bytes = 100}}};
  cluster.cursor.mark_delete = Position{101, 9};
  for (int hour = 1; hour <= 25; ++hour) CHECK_FALSE(cluster.fires(kStart + hour * kHour, "ttl_overdue"));
  const auto found = findings_of(cluster.poll(kStart + 26 * kHour), "ttl_overdue");
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::int64_t>(found[0], "oldest_ms") == kStart + kHour);
  CHECK(detail_of<std::string>(found[0], "oldest_source") == "observed");
}

TEST_CASE("ttl_overdue requires a known TTL and a stationary subscription") {
  struct Row {
    const char* why;
    void (*change)(SubscriptionWithTtl& cluster);
    bool fires = false;
  };
  const std::vector<Row> rows{
      {.why = "control case", .change = [](SubscriptionWithTtl&) {}, .fires = true},
      {.why = "something expired", .change = [](SubscriptionWithTtl& b) { b.cursor.expired_total = 1; }},
      {.why = "topic reloaded", .change = [](SubscriptionWithTtl& b) { ++b.topic.epoch; }},
      {.why = "not loaded", .change = [](SubscriptionWithTtl& b) { b.topic.loaded = model::Loaded::kNo; }},
      {.why = "no TTL here", .change = [](SubscriptionWithTtl& b) { b.ns.ttl_seconds = 0; }},
      {.why = "no TTL anywhere", .change = [](SubscriptionWithTtl& b) { b.ns.ttl_seconds.reset(); }},
      {.why = "the broker's TTL",
       .change =
           [](SubscriptionWithTtl& b) {
             b.ns.ttl_seconds.reset();
             b.snapshot.defaults.ttl_seconds = kTtl / 1000;
           },
       .fires = true},
      {.why = "the topic's own, longer TTL",
       .change = [](SubscriptionWithTtl& b) { b.snapshot.topic_policies[b.topic.name].ttl_seconds = 2 * kTtl / 1000; }},
      {.why = "unknown TTL",
       .change =
           [](SubscriptionWithTtl& b) {
             b.ns.ttl_seconds.reset();
             b.snapshot.defaults.ttl_seconds.reset();
           }},
      {.why = "a system topic", .change = [](SubscriptionWithTtl& b) { b.topic.system = true; }},
      {.why = "a replicator", .change = [](SubscriptionWithTtl& b) { b.cursor.kind = model::CursorKind::kReplicator; }},
      {.why = "the cursor advanced after the publish time was fetched",
       .change = [](SubscriptionWithTtl& b) { b.cursor.mark_delete = Position{101, 20}; }},
      {.why = "caught up",
       .change =
           [](SubscriptionWithTtl& b) {
             b.cursor.backlog_entries = 0;
             b.cursor.mark_delete = kCaughtUp;
           }},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    SubscriptionWithTtl cluster;
    cluster.cursor.earliest_publish_ms = kStart - kOverdue;
    cluster.poll(kStart);
    cluster.cursor.earliest_publish_ms.reset();  // the publish time is fetched only once a day
    row.change(cluster);
    CHECK(cluster.fires(kStart + kHour, "ttl_overdue") == row.fires);
  }
}

TEST_CASE("ttl_overdue persists across a topic reload until a message expires") {
  struct Row {
    const char* why;
    TimeMs age;  // message age at the last poll before the reload
    std::int64_t expired_before, expired;
    bool fires, fires_later;
    void (*change)(SubscriptionWithTtl& cluster);
  };
  const auto nothing = [](SubscriptionWithTtl&) {};
  const std::vector<Row> rows{
      {.why = "nothing expires",
       .age = kOverdue,
       .expired_before = 0,
       .expired = 0,
       .fires = true,
       .fires_later = true,
       .change = nothing},
      {.why = "some expired long before the load",
       .age = kOverdue,
       .expired_before = 7,
       .expired = 0,
       .fires = true,
       .fires_later = true,
       .change = nothing},
      {.why = "something expired since the load, and then no more",
       .age = kOverdue,
       .expired_before = 0,
       .expired = 1,
       .fires = false,
       .fires_later = true,
       .change = nothing},
      {.why = "not yet overdue before the reload",
       .age = kOverdue - 2 * kMinute,
       .expired_before = 0,
       .expired = 0,
       .fires = false,
       .fires_later = true,
       .change = nothing},
      {.why = "not loaded for a while",
       .age = kOverdue,
       .expired_before = 0,
       .expired = 0,
       .fires = true,
       .fires_later = true,
       .change =
           [](SubscriptionWithTtl& b) {
             b.topic.loaded = model::Loaded::kNo;
             CHECK(b.fires(kStart + kHour + 2 * kMinute, "ttl_overdue"));
             b.topic.loaded = model::Loaded::kYes;
           }},
      {.why = "loaded twice",
       .age = kOverdue,
       .expired_before = 0,
       .expired = 0,
       .fires = true,
       .fires_later = true,
       .change =
           [](SubscriptionWithTtl& b) {
             ++b.topic.epoch;
             CHECK(b.fires(kStart + kHour + 2 * kMinute, "ttl_overdue"));
           }},
      {.why = "the remaining backlog is newer",
       .age = kOverdue,
       .expired_before = 0,
       .expired = 0,
       .fires = false,
       .fires_later = false,
       .change =
           [](SubscriptionWithTtl& b) {
             b.cursor.mark_delete = Position{101, 20};
             b.cursor.earliest_publish_ms = kStart;
           }},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    SubscriptionWithTtl cluster;
    cluster.cursor.earliest_publish_ms = kStart + kHour - row.age;
    cluster.cursor.expired_total = row.expired_before;
    cluster.poll(kStart);
    CHECK(cluster.fires(kStart + kHour, "ttl_overdue") == (row.age >= kOverdue));
    row.change(cluster);
    ++cluster.topic.epoch;
    cluster.cursor.expired_total = row.expired;
    const auto loaded = kStart + kHour + 4 * kMinute;
    CHECK(cluster.fires(loaded, "ttl_overdue") == row.fires);
    CHECK(cluster.fires(loaded + kHour, "ttl_overdue") == row.fires_later);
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
      {.why = "no consumer, almost overdue", .consumers = 0, .age = kOverdue - 2 * kMinute, .fires = false},
      {.why = "no consumer, overdue", .consumers = 0, .age = kOverdue, .fires = true},
      {.why = "with a consumer, almost overdue",
       .consumers = 1,
       .age = kOverdueConnected - 2 * kMinute,
       .fires = false},
      {.why = "with a consumer, overdue", .consumers = 1, .age = kOverdueConnected, .fires = true},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    for (const bool broker_stats : {false, true}) {
      INFO(broker_stats);
      SubscriptionWithTtl cluster;
      cluster.cursor.consumers = row.consumers;
      cluster.cursor.delayed_entries = 40;
      cluster.cursor.earliest_publish_ms = kStart + kHour - row.age;
      cluster.poll(kStart);
      CHECK(cluster.fires(kStart + kHour, "ttl_overdue") == row.fires);
      // The topic stats stay valid for two hours without being refreshed.
      cluster.broker_stats_only = true;
      for (const auto later : {kHour, 2 * kHour}) {
        const auto now = kStart + kHour + later;
        const auto found =
            findings_of(broker_stats ? cluster.poll(now) : cluster.poll_without_data(now), "ttl_overdue");
        CHECK(found.empty() != row.fires);
      }
      cluster.broker_stats_only = false;
      CHECK(cluster.fires(kStart + 4 * kHour, "ttl_overdue"));
    }
  }
}

// While a consumer is connected, the broker lets a small backlog reach 1.5 times the TTL.
TEST_CASE("ttl_overdue allows one more expiry check after a consumer disconnects") {
  SubscriptionWithTtl cluster;
  cluster.cursor.consumers = 1;
  cluster.cursor.earliest_publish_ms = kStart - kTtl - 2 * kHour;
  cluster.poll(kStart);
  CHECK_FALSE(cluster.fires(kStart + kHour, "ttl_overdue"));
  cluster.cursor.consumers = 0;
  CHECK_FALSE(cluster.fires(kStart + 2 * kHour, "ttl_overdue"));
  cluster.broker_stats_only = true;
  CHECK_FALSE(cluster.fires(kStart + 3 * kHour, "ttl_overdue"));
  cluster.broker_stats_only = false;
  CHECK(cluster.fires(kStart + 4 * kHour, "ttl_overdue"));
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
      {.why = "beyond the TTL, a rollover and a check",
       .retention = Retention{.minutes = 0, .megabytes = 0},
       .ttl_seconds = kDaySeconds,
       .age = 29 * kHour,
       .fires = true},
      {.why = "within the rollover allowance",
       .retention = Retention{.minutes = 0, .megabytes = 0},
       .ttl_seconds = kDaySeconds,
       .age = 28 * kHour,
       .fires = false},
      {.why = "retention is the shorter one",
       .retention = Retention{.minutes = 60, .megabytes = -1},
       .ttl_seconds = kDaySeconds,
       .age = 29 * kHour,
       .fires = true},
      {.why = "retention adds to a shorter TTL",
       .retention = Retention{.minutes = 48 * 60, .megabytes = -1},
       .ttl_seconds = kDaySeconds,
       .age = 75 * kHour,
       .fires = false},
      {.why = "beyond TTL plus retention",
       .retention = Retention{.minutes = 48 * 60, .megabytes = -1},
       .ttl_seconds = kDaySeconds,
       .age = 77 * kHour,
       .fires = true},
      {.why = "unlimited retention",
       .retention = Retention{.minutes = -1, .megabytes = -1},
       .ttl_seconds = kDaySeconds,
       .age = 500 * kHour,
       .fires = false},
      {.why = "a size of 0 keeps nothing",
       .retention = Retention{.minutes = 48 * 60, .megabytes = 0},
       .ttl_seconds = kDaySeconds,
       .age = 29 * kHour,
       .fires = true},
      {.why = "no TTL",
       .retention = Retention{.minutes = 0, .megabytes = 0},
       .ttl_seconds = 0,
       .age = 500 * kHour,
       .fires = false},
      {.why = "unknown TTL",
       .retention = Retention{.minutes = 0, .megabytes = 0},
       .ttl_seconds = {},
       .age = 500 * kHour,
       .fires = false},
      {.why = "unknown retention", .retention = {}, .ttl_seconds = kDaySeconds, .age = 500 * kHour, .fires = false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    SubscriptionWithTtl cluster;
    cluster.snapshot.defaults.ttl_seconds.reset();
    cluster.ns.ttl_seconds = row.ttl_seconds;
    cluster.ns.retention = row.retention;
    cluster.cursor.earliest_publish_ms = kStart - row.age;
    const auto found = findings_of(cluster.poll(kStart), "ttl_retention");
    REQUIRE(found.empty() != row.fires);
    if (found.empty()) continue;
    CHECK(found[0].ns == "acme/shop");
    CHECK(found[0].level == model::Level::kNamespace);
    CHECK(found[0].cause == model::FindingCause::kUnacknowledged);
    CHECK(detail_of<std::string>(found[0], "worst_cursor") == "sub");
    CHECK(detail_of<std::int64_t>(found[0], "topics") == 1);
  }
}

TEST_CASE("ttl_retention uses the message age at the last read, and allows more time while a consumer is connected") {
  SubscriptionWithTtl cluster;
  cluster.cursor.earliest_publish_ms = kStart - 28 * kHour;
  CHECK_FALSE(cluster.fires(kStart, "ttl_retention"));
  // Without new stats, the messages may have expired in the meantime.
  CHECK(findings_of(cluster.poll_without_data(kStart + kHour), "ttl_retention").empty());
  CHECK(cluster.fires(kStart + 2 * kHour, "ttl_retention"));
  cluster.cursor.consumers = 1;
  CHECK_FALSE(cluster.fires(kStart + 3 * kHour, "ttl_retention"));
  cluster.cursor.backlog_entries = 1000;  // the broker gives no grace period to a backlog of this size
  CHECK(cluster.fires(kStart + 4 * kHour, "ttl_retention"));
}

TEST_CASE("ttl_retention requires metadata that was read after the unload") {
  for (const bool read : {false, true}) {
    INFO(read);
    SubscriptionWithTtl cluster;
    cluster.cursor.earliest_publish_ms = kStart - 28 * kHour;
    CHECK_FALSE(cluster.fires(kStart, "ttl_retention"));
    auto view = std::make_shared<model::TopicView>(*cluster.snapshot.topics[0]);
    view->loaded = model::Loaded::kNo;
    view->confirmed_unloaded_ms = kStart + kHour;
    view->positions_read_since_unload = read;
    cluster.snapshot.topics = {view};
    CHECK(findings_of(cluster.poll_without_data(kStart + kHour), "ttl_retention").empty() != read);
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
      {.why = "nothing is retained",
       .retention = Retention{.minutes = 0, .megabytes = 0},
       .closed_ago = 5 * kHour,
       .before = {103, 9},
       .fires = true},
      {.why = "within the rollover allowance",
       .retention = Retention{.minutes = 0, .megabytes = 0},
       .closed_ago = 4 * kHour,
       .before = {103, 9},
       .fires = false},
      {.why = "retained",
       .retention = Retention{.minutes = 120, .megabytes = -1},
       .closed_ago = 5 * kHour,
       .before = {103, 9},
       .fires = false},
      {.why = "retained long enough",
       .retention = Retention{.minutes = 120, .megabytes = -1},
       .closed_ago = 7 * kHour,
       .before = {103, 9},
       .fires = true},
      {.why = "unlimited retention",
       .retention = Retention{.minutes = -1, .megabytes = -1},
       .closed_ago = 500 * kHour,
       .before = {103, 9},
       .fires = false},
      {.why = "by size alone",
       .retention = Retention{.minutes = -1, .megabytes = 100},
       .closed_ago = 500 * kHour,
       .before = {103, 9},
       .fires = false},
      {.why = "unknown retention", .retention = {}, .closed_ago = 500 * kHour, .before = {103, 9}, .fires = false},
      {.why = "acknowledged a moment ago",
       .retention = Retention{.minutes = 0, .megabytes = 0},
       .closed_ago = 5 * kHour,
       .before = {101, 9},
       .fires = false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    SubscriptionWithTtl cluster(row.before);
    cluster.ns.ttl_seconds = 0;
    cluster.ns.retention = row.retention;
    cluster.cursor.consumers = 1;
    cluster.close_ledgers(kStart + kHour - row.closed_ago);
    cluster.poll(kStart);
    cluster.cursor.mark_delete = Position{103, 19};
    const auto found = findings_of(cluster.poll(kStart + kHour), "ttl_retention");
    REQUIRE(found.empty() != row.fires);
    if (!found.empty()) CHECK(found[0].cause == model::FindingCause::kAcknowledged);
  }
}

TEST_CASE("ttl_retention ignores readers, and does not fire while a durable cursor's position is unknown") {
  SubscriptionWithTtl cluster(Position{103, 9});
  cluster.ns.ttl_seconds = 0;
  cluster.close_ledgers(kStart - 5 * kHour);
  cluster.add_cursor({.name = "reader", .mark_delete = {101, 9}}).kind = model::CursorKind::kReader;
  cluster.poll(kStart);
  CHECK(cluster.fires(kStart + kHour, "ttl_retention"));
  cluster.add_cursor({.name = "other", .mark_delete = {103, 9}}).mark_delete.reset();
  CHECK_FALSE(cluster.fires(kStart + 2 * kHour, "ttl_retention"));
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
      {.why = "three quarters of the TTL", .hours = 18, .delayed = 40, .then = {101, 9}, .fires = true},
      {.why = "less", .hours = 17, .delayed = 40, .then = {101, 9}, .fires = false},
      {.why = "nothing is delayed", .hours = 18, .delayed = 0, .then = {101, 9}, .fires = false},
      {.why = "it moved", .hours = 18, .delayed = 40, .then = {101, 10}, .fires = false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    SubscriptionWithTtl cluster;
    cluster.cursor.consumers = 1;
    cluster.cursor.mark_delete_advanced_ms = kStart - 20 * kHour;
    cluster.cursor.delayed_entries = row.delayed;
    cluster.poll(kStart);
    cluster.cursor.mark_delete = row.then;
    const auto found = findings_of(cluster.poll(kStart + row.hours * kHour), "delayed_outlives_ttl");
    REQUIRE(found.empty() != row.fires);
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(detail_of<std::int64_t>(found[0], "expired_undelivered") == 0);
  }
}

TEST_CASE("delayed_outlives_ttl counts from the cursor's last move if it already had a backlog then") {
  SubscriptionWithTtl cluster(Position{.ledger_id = 103, .entry_id = 8});  // the open ledger has no close time
  cluster.cursor.consumers = 1;
  cluster.cursor.delayed_entries = 40;
  cluster.poll(kStart - kHour);
  cluster.cursor.mark_delete->entry_id += 1;
  for (int hour = 0; hour < 18; ++hour) CHECK_FALSE(cluster.fires(kStart + hour * kHour, "delayed_outlives_ttl"));
  const auto found = findings_of(cluster.poll(kStart + 18 * kHour), "delayed_outlives_ttl");
  REQUIRE(found.size() == 1);
  CHECK(found[0].since_ms == kStart);
}

TEST_CASE("delayed_outlives_ttl does not count the time in which a quiet topic had no backlog") {
  SubscriptionWithTtl cluster(kCaughtUp);
  auto& cursor = cluster.cursor;
  cursor.consumers = 1;
  cursor.backlog_entries = 0;
  cluster.poll(kStart);
  const auto published = kStart + 2 * kTtl;
  auto ledgers = cluster.topic.ledgers.list();
  ledgers.back().entries = 90;
  cluster.topic.ledgers = model::Ledgers(std::move(ledgers));
  cursor.backlog_entries = cursor.delayed_entries = 40;
  cursor.earliest_publish_ms = published;
  CHECK_FALSE(cluster.fires(published + kHour, "delayed_outlives_ttl"));
  CHECK(cluster.fires(published + 18 * kHour, "delayed_outlives_ttl"));
}

TEST_CASE("delayed_outlives_ttl is critical for a day after messages expire undelivered") {
  SubscriptionWithTtl cluster;
  auto& cursor = cluster.cursor;
  cursor.consumers = 1;
  cursor.delayed_entries = 40;
  cluster.poll(kStart);
  cursor.delayed_entries = 10;
  cursor.backlog_entries = 10;
  cursor.expired_total = 30;
  cursor.mark_delete = Position{101, 39};
  const auto found = findings_of(cluster.poll(kStart + kHour), "delayed_outlives_ttl");
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kCritical);
  CHECK(detail_of<std::int64_t>(found[0], "expired_undelivered") == 30);
  CHECK(cluster.fires(kStart + 20 * kHour, "delayed_outlives_ttl"));
  cursor.delayed_entries = 0;
  CHECK_FALSE(cluster.fires(kStart + 26 * kHour, "delayed_outlives_ttl"));
}

}  // namespace ttl_test
