// Checks that scenarios are deterministic and that subscriptions behave as their ground truth says.

#include "sim/scenarios/scenarios.h"

#include <chrono>
#include <map>
#include <set>

#include "sim/clock.h"
#include "support/catch.h"
#include "support/incident_scenarios.h"
#include "support/rare_scenarios.h"
#include "support/test_cluster.h"
#include "support/virtual_clock.h"

namespace scenarios_test {

using namespace tidemark;
using namespace tidemark::sim;

namespace {

constexpr TimeMs kStart = 1'767'225'600'000;
constexpr TimeMs kHour = 3'600'000;
constexpr TimeMs kDay = 24 * kHour;

ClusterOptions coarse() {
  auto options = incident_cluster_options(kStart, /*seed=*/7);
  options.world.step = std::chrono::minutes{5};
  return options;
}

// The state of a subscription at one point in time.
struct SubscriptionState {
  std::int64_t index = 0;
  TimeMs flow = 0;
  bool connected = false;
};

SubscriptionState state_of(const test::TestCluster& cluster, const GroundTruth& truth) {
  const auto& sub = *cluster.world().find(truth.topic)->find(truth.subscription);
  return {sub.cursor.mark_delete_index(), sub.flow_ms, !sub.consumers.empty()};
}

}  // namespace

TEST_CASE("for 100 simulated days, each subscription connects and advances as its scenario declares", "[slow]") {
  test::VirtualClock clock(kStart);
  test::TestCluster cluster(coarse(), clock);
  std::map<std::string, SubscriptionState> abandoned;
  std::map<std::string, TimeMs> last_moved;
  std::map<std::string, std::int64_t> index;
  std::set<std::string> seen_scenarios;
  for (int day = 1; day <= 100; ++day) {
    cluster.advance_to(kStart + day * kDay);
    for (const auto& truth : test::ground_truth(cluster.world())) {
      seen_scenarios.insert(truth.scenario);
      const auto name = truth.topic + ' ' + truth.subscription;
      const auto now = state_of(cluster, truth);
      INFO(name << " on day " << day);
      CHECK(truth.connected == now.connected);
      if (truth.abandoned_since) {
        CHECK(*truth.abandoned_since <= cluster.world().now());
        CHECK_FALSE(now.connected);
        const auto before = abandoned.find(name);
        // Only TTL expiry may advance an abandoned cursor.
        if (before != abandoned.end() && truth.scenario != "ttl_dead") CHECK(before->second.index == now.index);
        abandoned[name] = now;
      } else {
        CHECK(abandoned.count(name) == 0);
      }
      if (index.count(name) == 0 || index[name] != now.index) last_moved[name] = cluster.world().now();
      index[name] = now.index;
      if (truth.next_run_ms) CHECK(*truth.next_run_ms >= cluster.world().now() - 5 * 60'000);
      if (truth.scenario == "nightly" || truth.scenario == "spark_alive" || truth.scenario == "live") {
        CHECK(cluster.world().now() - last_moved[name] <= 2 * kDay);
      }
      if (truth.scenario == "weekly") CHECK(cluster.world().now() - last_moved[name] <= 8 * kDay);
    }
  }
  for (const char* scenario :
       {"archive", "delayed", "live", "nightly", "nightly_ended", "pod_leftover", "pod_live", "reader", "spark_alive",
        "spark_dead", "system", "test", "ttl_dead", "unused", "weekly"}) {
    INFO(scenario);
    CHECK(seen_scenarios.count(scenario) == 1);
  }
  CHECK(cluster.world().loads_by_get() == 0);
}

TEST_CASE("each scenario produces its characteristic subscription state", "[slow]") {
  test::VirtualClock clock(kStart);
  test::TestCluster cluster(coarse(), clock);
  cluster.advance_to(kStart + 60 * kDay);
  std::map<std::string, int> count;
  std::int64_t ci = 0;
  for (const auto& truth : test::ground_truth(cluster.world())) {
    ++count[truth.scenario];
    const auto* topic = cluster.world().find(truth.topic);
    const auto* sub = topic->find(truth.subscription);
    INFO(truth.scenario << ": " << truth.topic << ' ' << truth.subscription);
    if (truth.scenario == "spark_alive" || truth.scenario == "spark_dead") {
      CHECK_FALSE(sub->has_dispatcher);
      CHECK(sub->flow_ms == 0);
      CHECK(sub->mark_delete_advanced_ms == 0);
    }
    if (truth.scenario == "archive") CHECK_FALSE(topic->loaded());
    if (truth.scenario == "unused") CHECK(sub->cursor.backlog(topic->ledger()) == 0);
    if (truth.scenario == "ttl_dead") CHECK(cluster.world().now() - sub->expire_ms < kHour);
    if (truth.scenario == "delayed") CHECK(topic->count_delayed_entries(*sub, cluster.world().now()) > 0);
    if (truth.scenario == "reader") CHECK_FALSE(sub->durable());
    if (truth.scenario == "pod_leftover") {
      // Pod subscriptions have names such as orders-7d9f8b6c5d-x2k4q.
      CHECK(truth.subscription.size() > 17);
      CHECK(sub->cursor.backlog(topic->ledger()) > 0);
    }
  }
  for (const auto* topic : cluster.world().topics()) {
    for (const auto& subscription : topic->subscriptions())
      ci += subscription->name().rfind("ci-build", 0) == 0 ? 1 : 0;
  }
  CHECK(ci <= 2);
  CHECK(count["pod_leftover"] >= 2 * 3 * 4);
  CHECK(count["pod_live"] == 6);
}

TEST_CASE("responses depend on the seed but not on how often the simulation is advanced", "[slow]") {
  const auto responses = [](std::uint64_t seed, int advances) {
    test::VirtualClock clock(kStart);
    auto options = incident_cluster_options(kStart, seed);
    options.world.step = std::chrono::minutes{5};
    test::TestCluster cluster(options, clock);
    const TimeMs end = kStart + 12 * kDay + 17 * 60'000;
    for (int i = 1; i <= advances; ++i) {
      clock.set(kStart + (end - kStart) * i / advances);
      cluster.advance_to(clock.now());
    }
    std::string all;
    for (const auto& name : cluster.broker_names()) {
      all += cluster.get(model::Target::kBroker, name, "/admin/v2/broker-stats/topics").body;
    }
    for (const auto* topic : cluster.world().topics()) {
      const std::string path = "/admin/v2/persistent/" + topic->name().substr(13) + '/';
      all += cluster.get(model::Target::kBroker, path + "internal-info").body;
      if (!topic->loaded()) continue;
      const auto owner = cluster.owner_of(topic->name());
      all += cluster.get(model::Target::kBroker, owner, path + "stats").body;
      all += cluster.get(model::Target::kBroker, owner, path + "internalStats").body;
    }
    for (const auto& bookie : cluster.world().bookies().list()) {
      all += cluster.get(model::Target::kBookie, bookie.address(), "/metrics").body;
    }
    return all;
  };
  const auto once = responses(/*seed=*/3, /*advances=*/1);
  CHECK(once.size() > 100'000);
  CHECK((once == responses(/*seed=*/3, /*advances=*/1)));
  CHECK((once == responses(/*seed=*/3, /*advances=*/57)));
  CHECK((once != responses(/*seed=*/4, /*advances=*/1)));
}

TEST_CASE("an abandoned subscription fills the smallest disk until compaction is forced", "[slow]") {
  test::VirtualClock clock(kStart);
  auto options = incident_cluster_options(kStart);
  options.world.step = std::chrono::minutes{15};
  options.world.cache_broker_stats = false;
  test::TestCluster cluster(options, clock);
  const auto& small = cluster.world().bookies().list()[2];
  const auto usage_on = [&](int day) {
    cluster.advance_to(kStart + day * kDay);
    return small.usage_percent();
  };
  const double first = usage_on(5);
  const double second = usage_on(10);
  CHECK(second - first > 10);
  CHECK(usage_on(15) - second > 10);
  CHECK(small.writable());
  CHECK(usage_on(26) > 95);
  CHECK_FALSE(small.writable());
  CHECK(usage_on(33) > 95);
  CHECK(small.bytes_awaiting_compaction() > small.live_bytes());
  CHECK(usage_on(35) < 50);
  CHECK(small.writable());
  for (const auto& other : cluster.world().bookies().list()) CHECK(other.writable());
}

TEST_CASE("a hung broker never responds") {
  test::VirtualClock clock(kStart);
  test::TestCluster cluster(coarse(), clock);
  cluster.world().brokers()[1].set_hanging(true);
  CHECK(cluster.reply(model::Target::kBroker, "broker-1:8080", {"/admin/v2/clusters"}).lost);
  CHECK_FALSE(cluster.reply(model::Target::kBroker, "broker-0:8080", {"/admin/v2/clusters"}).lost);
}

TEST_CASE("namespace policies include the backlog quota and replication clusters") {
  test::VirtualClock clock(kStart);
  test::TestCluster cluster(coarse(), clock);
  const auto policies = [&](const std::string& ns) {
    return cluster.get(model::Target::kBroker, "/admin/v2/namespaces/" + ns).body;
  };
  CHECK(policies("shop/limited").find(R"("limitSize":5368709120)") != std::string::npos);
  std::string stats;  // Only the topic owner returns a body.
  for (const auto& broker : cluster.broker_names()) {
    stats += cluster.get(model::Target::kBroker, broker, "/admin/v2/persistent/shop/limited/orders-0/stats").body;
  }
  CHECK(stats.find(R"("backlogQuotaLimitSize":5368709120)") != std::string::npos);
  CHECK(policies("shop/geo").find(R"("replication_clusters":["demo","east","west"])") != std::string::npos);
}

TEST_CASE("the topic owner deletes a subscription only if it has no consumers") {
  test::VirtualClock clock(kStart);
  test::TestCluster cluster(coarse(), clock);
  clock.advance(std::chrono::hours{48});
  const std::string topic = "persistent://analytics/archive/year-2018";
  const std::string path = "/admin/v2/persistent/analytics/archive/year-2018/subscription/";
  cluster.advance_to(clock.now());
  REQUIRE(cluster.world().find(topic)->find("loader") != nullptr);
  const auto remove = [&cluster](const std::string& broker, const std::string& at) {
    return cluster.reply(model::Target::kBroker, broker, {at, "DELETE"});
  };
  const auto owner = cluster.owner_of(topic);
  for (const auto& broker : cluster.broker_names()) {
    if (broker == owner) continue;
    CHECK(remove(broker, path + "loader").status == 307);
  }
  CHECK(remove(owner, path + "unknown").status == 404);
  CHECK(remove(owner, path + "lo%2561der").status == 204);  // Pulsar URL-decodes the name twice.
  CHECK(cluster.world().find(topic)->find("loader") == nullptr);
  const auto live = cluster.owner_of("persistent://shop/core/payments-0");
  CHECK(remove(live, "/admin/v2/persistent/shop/core/payments-0/subscription/svc-shipments").status == 412);
  CHECK(remove(owner, "/admin/v2/persistent/analytics/archive/year-2018").status == 405);
}

TEST_CASE("the admin API switches a bookie between read-only and writable") {
  test::VirtualClock clock(kStart);
  test::TestCluster cluster(coarse(), clock);
  const auto bookie = cluster.world().bookies().list().front().address();
  const auto put = [&](std::string_view body) {
    return cluster.reply(model::Target::kBookie, bookie, {"/api/v1/bookie/state/readonly", "PUT", body}).status;
  };
  const auto metrics_contain = [&](std::string_view text) {
    clock.advance(std::chrono::hours{1});
    return cluster.get(model::Target::kBookie, bookie, "/metrics").body.find(text) != std::string::npos;
  };
  CHECK(put(R"({"readOnly":true})") == 200);
  CHECK(metrics_contain("bookie_SERVER_STATUS 0"));
  CHECK(put(R"({"readOnly":false})") == 200);
  CHECK(metrics_contain("bookie_SERVER_STATUS 1"));
}

TEST_CASE("a scaled clock does not advance while it is paused") {
  ScaledClock clock(kStart, 1e9);
  clock.pause();
  const auto paused_at = clock.now();
  for (int i = 0; i < 1000; ++i) REQUIRE(clock.now() == paused_at);
  clock.resume();
  CHECK(clock.now() >= paused_at);
  while (clock.now() == paused_at) continue;
}

TEST_CASE("system topics appear in broker stats, and in topic lists only on request") {
  test::VirtualClock clock(kStart);
  test::TestCluster cluster(coarse(), clock);
  clock.advance(std::chrono::hours{1});
  std::string broker_stats;
  for (const auto& name : cluster.broker_names()) {
    broker_stats += cluster.get(model::Target::kBroker, name, "/admin/v2/broker-stats/topics").body;
  }
  CHECK(broker_stats.find("persistent://shop/orders/__change_events") != std::string::npos);
  CHECK(broker_stats.find("__system_reader-reader-") != std::string::npos);
  const std::string list = "/admin/v2/persistent/shop/orders";
  const auto listed = [&](const std::string& path) { return cluster.get(model::Target::kBroker, path).body; };
  CHECK(listed(list).find("__change_events") == std::string::npos);
  CHECK(listed(list + "?includeSystemTopic=true").find("__change_events") != std::string::npos);
}

TEST_CASE("all_scenarios has 200 topics, 600 cursors and every client type", "[slow]") {
  test::VirtualClock clock(kStart);
  auto options = coarse();
  options.scenarios = all_scenarios();
  test::TestCluster cluster(options, clock);
  std::set<std::string> seen_scenarios;
  std::size_t cursors = 0;
  for (int day = 1; day <= 70; ++day) {
    cluster.advance_to(kStart + day * kDay);
    const auto truths = test::ground_truth(cluster.world());
    cursors = truths.size();
    for (const auto& truth : truths) {
      seen_scenarios.insert(truth.scenario);
      INFO(truth.topic << ' ' << truth.subscription << " on day " << day);
      CHECK(truth.connected == state_of(cluster, truth).connected);
      if (truth.scenario == "key_shared_slow") CHECK(state_of(cluster, truth).connected);
    }
  }
  CHECK(cluster.world().topics().size() >= 200);
  CHECK(cursors >= 600);
  const std::set<std::string> all{
      "archive",       "ci_job",           "compaction",  "dedup",        "delayed",       "delayed_mix", "failover",
      "function",      "key_shared_slow",  "live",        "monthly",      "monthly_ended", "never_used",  "nightly",
      "nightly_ended", "offload_leftover", "paused",      "pod_leftover", "pod_live",      "reader",      "replicator",
      "service_ended", "spark_alive",      "spark_daily", "spark_dead",   "spark_on_ttl",  "system",      "test",
      "ttl_dead",      "unused",           "weekly",      "weekly_ended"};
  CHECK(seen_scenarios == all);
}

}  // namespace scenarios_test
