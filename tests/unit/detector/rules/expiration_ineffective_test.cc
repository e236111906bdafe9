#include "unit/builders/cluster_builder.h"

namespace expiration_ineffective_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct Period {
  int hours = 0;
  int hours_between_loads = 0;  // 0 if the topic is not reloaded
};

// An inactive subscription and an expiration time of one day.
struct ExpiringSubscription : ClusterBuilder {
  model::CursorView& cursor;

  explicit ExpiringSubscription(const char* version) : cursor(add_cursor({.name = "sub", .mark_delete = {102, 9}})) {
    snapshot.version = version;
    snapshot.interval = Duration{kHour};
    ns.expiration_minutes = 24 * 60;
  }
  ExpiringSubscription(const ExpiringSubscription&) = delete;
  ExpiringSubscription& operator=(const ExpiringSubscription&) = delete;

  void load(TimeMs at) {
    ++topic.epoch;
    topic.epoch_started_ms = at;
  }

  // Polls hourly and returns the last findings.
  std::vector<model::Finding> findings_after(const Period& period) {
    testing::Evaluated evaluation;
    for (int hour = 0; hour <= period.hours; ++hour) {
      const auto now = kStart + hour * kHour;
      if (period.hours_between_loads != 0 && hour % period.hours_between_loads == 0) load(now);
      evaluation = poll(now);
    }
    return findings_of(evaluation, "expiration_ineffective");
  }
};

}  // namespace

TEST_CASE("expiration_ineffective fires if topic loads keep restarting the expiration timer") {
  struct Row {
    const char* version;
    bool fires;
  };
  for (const auto& row : {Row{.version = "2.10.5", .fires = false}, Row{.version = "3.0.7", .fires = false},
                          Row{.version = "3.2.4", .fires = true}, Row{.version = "4.0.7", .fires = true},
                          Row{.version = "4.2.4", .fires = true}, Row{.version = "5.0.1", .fires = false},
                          Row{.version = "", .fires = false}}) {
    INFO(row.version);
    ExpiringSubscription cluster(row.version);
    const auto found = cluster.findings_after({.hours = 25, .hours_between_loads = 5});
    REQUIRE(found.empty() != row.fires);
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(found[0].ns == "acme/shop");
    CHECK(found[0].cause == model::FindingCause::kReloaded);
    CHECK(detail_of<std::int64_t>(found[0], "reloads") == 5);
    CHECK(detail_of<std::int64_t>(found[0], "subscriptions") == 1);
    CHECK(detail_of<std::string>(found[0], "worst_cursor") == "sub");
  }
}

TEST_CASE("expiration_ineffective requires an overdue subscription and a known cause") {
  CHECK(ExpiringSubscription("4.0.7").findings_after({.hours = 24, .hours_between_loads = 5}).empty());
  CHECK(ExpiringSubscription("4.0.7").findings_after({.hours = 30}).empty());
  ExpiringSubscription connected("4.0.7");
  connected.cursor.consumers = 1;
  CHECK(connected.findings_after({.hours = 30, .hours_between_loads = 5}).empty());
  ExpiringSubscription off("4.0.7");
  off.ns.expiration_minutes = 0;
  CHECK(off.findings_after({.hours = 30, .hours_between_loads = 5}).empty());
  ExpiringSubscription kept("4.0.7");
  kept.cursor.properties["tidemark.keep"] = "yearly";
  CHECK(kept.findings_after({.hours = 30, .hours_between_loads = 5}).empty());
  // The last topic load is older than the expiration time, so it is not the cause.
  ExpiringSubscription settled("4.0.7");
  settled.load(kStart - kHour);
  CHECK(settled.findings_after({.hours = 30}).empty());
}

TEST_CASE("expiration_ineffective counts only the topic loads since the subscription's last activity") {
  ExpiringSubscription cluster("4.0.7");
  cluster.cursor.consumers = 1;
  CHECK(cluster.findings_after({.hours = 10, .hours_between_loads = 2}).empty());
  cluster.cursor.consumers = 0;
  testing::Evaluated evaluation;
  for (int hour = 11; hour <= 40; ++hour) {
    if (hour % 10 == 0) cluster.load(kStart + hour * kHour);
    evaluation = cluster.poll(kStart + hour * kHour);
  }
  const auto found = findings_of(evaluation, "expiration_ineffective");
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::int64_t>(found[0], "reloads") == 3);
}

TEST_CASE("unloaded topics and replicated subscriptions never expire, on any version") {
  for (const auto* version : {"2.10.5", "4.0.7", "5.0.1"}) {
    INFO(version);
    ExpiringSubscription unloaded(version);
    unloaded.topic.loaded = model::Loaded::kNo;
    auto found = unloaded.findings_after({.hours = 25});
    REQUIRE(found.size() == 1);
    CHECK(found[0].cause == model::FindingCause::kUnloaded);
    CHECK(found[0].summary.ends_with("because brokers do not check unloaded topics."));
    ExpiringSubscription replicated(version);
    replicated.cursor.replicated = true;
    found = replicated.findings_after({.hours = 25});
    REQUIRE(found.size() == 1);
    CHECK(found[0].cause == model::FindingCause::kReplicated);
    CHECK(found[0].summary.ends_with("because replicated subscriptions never expire."));
  }
}

TEST_CASE("expiration_ineffective counts a subscription on a partitioned topic once") {
  ExpiringSubscription cluster("4.0.7");
  cluster.cursor.replicated = true;
  Evaluated evaluation;
  for (int hour = 0; hour <= 25; ++hour) evaluation = cluster.poll_partitions(kStart + hour * kHour, 3);
  const auto found = findings_of(evaluation, "expiration_ineffective");
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::int64_t>(found[0], "subscriptions") == 1);
  CHECK(found[0].summary.starts_with("1 subscription did not expire"));
}

TEST_CASE("expiration_ineffective names the inactive partition when the other partitions are healthy") {
  const int inactive = GENERATE(0, 1, 2);
  ExpiringSubscription cluster("4.0.7");
  cluster.thresholds = {};  // the open ledger of a healthy partition is then too small for a finding
  cluster.cursor.replicated = true;
  const auto consume_others = [&](int partition, model::TopicView& view) {
    if (partition == inactive) return;
    view.ledgers = model::Ledgers{{view.ledgers.list().back()}};
    view.cursors[0].consumers = 1;
    view.cursors[0].mark_delete = kCaughtUp;
    view.cursors[0].backlog_entries = 0;
  };
  Evaluated evaluation;
  for (int hour = 0; hour <= 25; ++hour) evaluation = cluster.poll_partitions(kStart + hour * kHour, 3, consume_others);
  REQUIRE(evaluation.totals().cursors[model::State::kOk] == 2);
  const auto found = findings_of(evaluation, "expiration_ineffective");
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::int64_t>(found[0], "subscriptions") == 1);
  CHECK(detail_of<std::string>(found[0], "worst_topic") ==
        cluster.topic.name + "-partition-" + std::to_string(inactive));
}

}  // namespace expiration_ineffective_test
