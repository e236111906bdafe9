#include "unit/builders/cluster_builder.h"
#include "unit/builders/selectors.h"

namespace expiration_at_risk_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr const char* kRule = "expiration_at_risk";

// A consumer that connects for one hour every third day, until day 9.
struct PeriodicConsumer : ClusterBuilder {
  model::CursorView* cursor;

  PeriodicConsumer() {
    snapshot.interval = Duration{kDay};
    ns.expiration_minutes = 4 * 1440;
    cursor = &add_cursor({.name = "sub", .mark_delete = {102, 9}});
    for (int day = 0; day <= 9; day += 3) {
      cursor->consumers = 1;
      poll(kStart + day * kDay);
      cursor->consumers = 0;
      poll(kStart + day * kDay + kHour);
    }
  }

  std::vector<model::Finding> findings_on_day(double day) {
    return findings_of(poll(kStart + static_cast<TimeMs>(day * kDay)), kRule);
  }
};

}  // namespace

TEST_CASE("expiration_at_risk fires if a subscription could expire before its periodic consumer returns") {
  PeriodicConsumer cluster;
  SECTION("expiration is shorter than 1.5 times the longest pause") {
    const auto found = cluster.findings_on_day(11);
    REQUIRE(found.size() == 1);
    CHECK(found[0].cursor == "sub");
    CHECK(detail_of<std::int64_t>(found[0], "longest_pause_seconds") == 3 * kDay / 1000);
    CHECK(detail_of<std::int64_t>(found[0], "latest_return_seconds") == 4.5 * kDay / 1000);
    CHECK(found[0].summary ==
          "Its consumer has paused for 3d, and may return as late as 4d 12h. The expiration time is 4d. "
          "The broker can expire it on " +
              format_iso8601(kStart + 13 * kDay).substr(0, 10) + " at " + format_iso8601(kStart).substr(11, 5) +
              " UTC.");
    CHECK(detail_of<std::int64_t>(found[0], "expiration_minutes") == 4 * 1440);
    CHECK(detail_of<std::int64_t>(found[0], "expires_ms") == kStart + 13 * kDay);
  }
  SECTION("the consumer is no longer expected") { CHECK(cluster.findings_on_day(14).empty()); }
  SECTION("expiration is long enough") {
    cluster.ns.expiration_minutes = 5 * 1440;
    CHECK(cluster.findings_on_day(11).empty());
  }
  SECTION("the broker default applies") {
    cluster.ns.expiration_minutes.reset();
    cluster.snapshot.defaults.expiration_minutes = 1440;
    CHECK(cluster.findings_on_day(11).size() == 1);
    cluster.snapshot.defaults.expiration_minutes = 0;
    CHECK(cluster.findings_on_day(11).empty());
  }
  SECTION("the topic's own time overrides the namespace's") {
    auto& own = cluster.snapshot.topic_policies[cluster.topic.name].expiration_minutes;
    own = 0;
    CHECK(cluster.findings_on_day(10).empty());
    cluster.ns.expiration_minutes = 30 * 1440;
    own = 4 * 1440;
    const auto found = cluster.findings_on_day(11);
    REQUIRE(found.size() == 1);
    CHECK(detail_of<std::int64_t>(found[0], "expiration_minutes") == 4 * 1440);
  }
  SECTION("a consumer is connected") {
    cluster.cursor->consumers = 1;
    CHECK(cluster.findings_on_day(11).empty());
  }
  SECTION("there is no backlog") {
    cluster.cursor->mark_delete = kCaughtUp;
    CHECK(cluster.findings_on_day(11).empty());
  }
  SECTION("the subscription is replicated") {
    cluster.cursor->replicated = true;
    CHECK(cluster.findings_on_day(11).empty());
  }
  SECTION("the topic is unloaded") {
    cluster.topic.loaded = model::Loaded::kNo;
    CHECK(cluster.findings_on_day(11).size() == 1);
  }
}

TEST_CASE("expiration_at_risk warns in one poll about a subscription that Tidemark would keep") {
  ClusterBuilder cluster;
  cluster.ns.expiration_minutes = 4 * 1440;
  model::CursorView& cursor = cluster.add_cursor({.name = "close", .flow_ms = kStart - 3 * kDay});
  const auto allow_pause = [&](std::chrono::days pause) {
    cluster.thresholds.overrides = {{.selector = by_subscription("close"), .abandoned_after = pause}};
  };
  std::string_view reason;
  SECTION("an unmarked subscription") {}
  SECTION("the property") {
    cursor.properties["tidemark.keep"] = "monthly";
    reason = "silenced";
    SECTION("with a backlog") {}
    SECTION("without a backlog") { cursor.mark_delete = kCaughtUp; }
    SECTION("with a consumer") { cursor.consumers = 1, reason = {}; }
    SECTION("replicated") { cursor.replicated = true, reason = {}; }
    SECTION("without an expiration") { cluster.ns.expiration_minutes = 0, reason = {}; }
  }
  SECTION("a silence") {
    cluster.thresholds.silences = {{.selector = by_subscription("close"), .silence = {.reason = "monthly"}}};
    reason = "silenced";
  }
  SECTION("a dead-letter topic") {
    cluster.topic.name += "-billing-DLQ";
    reason = "protected";
  }
  SECTION("an override") {
    allow_pause(std::chrono::days{35});
    reason = "overridden";
    SECTION("that is longer than the expiration time") {}
    SECTION("that ends before the expiration time") { cluster.ns.expiration_minutes = 60 * 1440, reason = {}; }
  }

  const auto found = findings_of(cluster.poll(kStart), kRule);
  REQUIRE(found.size() == (reason.empty() ? 0U : 1U));
  if (reason.empty()) return;
  CHECK(found[0].severity == model::Severity::kWarning);
  CHECK(detail_of<std::string_view>(found[0], "kept_because") == reason);
  CHECK(detail_of<std::int64_t>(found[0], "expires_ms") == kStart + kDay);
}

}  // namespace expiration_at_risk_test
