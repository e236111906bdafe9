#include "sim/scenarios/demo_scenario.h"

#include <chrono>
#include <string>

#include "sim/clients/clients.h"
#include "sim/scenarios/scenario_builder.h"

namespace tidemark::sim {
namespace {

// The publish rates are chosen for this disk size. Retention keeps almost 30% of each disk, and the retired
// service's backlog adds about 3% per day.
constexpr std::int64_t kDemoDiskBytes = std::int64_t{200} << 30;

class DemoScenario : private ScenarioBuilder {
 public:
  explicit DemoScenario(World& world) : ScenarioBuilder(world, mix(world.seed())) {}

  void build() {
    add_healthy_topics();
    add_topic_with_retention();
    add_retired_service();
    add_subscriptions_left_by_pods();
    add_stuck_consumer();
  }

 private:
  // Creates the topic `local` in the namespace of `team`, with one publisher. Returns the full topic name.
  std::string create_team_topic(const std::string& team, const std::string& local, double per_minute) {
    const std::string ns = "shop/" + team;
    world_.ns(ns).properties["owner"] = "team-" + team;
    const PublishRate rate{.per_minute = per_minute, .entry_bytes = 4096, .daily_variation = 0.2};
    return create_topic_with_traffic(ns, local, rate, /*live=*/false);
  }

  void add_healthy_subscription(const std::string& topic, const std::string& subscription) {
    add_steady_service({topic, subscription, "live", SubscriptionType::kShared}, /*consumers=*/2);
  }

  void add_healthy_topics() {
    add_healthy_subscription(create_team_topic("orders", "shipped", /*per_minute=*/120), "tracking");
    add_healthy_subscription(create_team_topic("orders", "returned", /*per_minute=*/15), "warehouse");
    add_healthy_subscription(create_team_topic("payments", "refunds", /*per_minute=*/10), "accounting");
    add_healthy_subscription(create_team_topic("catalog", "stock", /*per_minute=*/90), "search");
    add_healthy_subscription(create_team_topic("users", "logins", /*per_minute=*/60), "fraud-check");
  }

  void add_topic_with_retention() {
    constexpr int kThreeDaysInMinutes = 3 * 24 * 60;
    const std::string clicks = create_team_topic("web", "clicks", /*per_minute=*/3300);
    world_.ns("shop/web").retention = RetentionPolicy{kThreeDaysInMinutes, -1};
    add_healthy_subscription(clicks, "analytics");
  }

  // A service is switched off after one day, and its subscriptions remain. Its successor reads the same topics.
  void add_retired_service() {
    const std::string orders = create_team_topic("orders", "placed", /*per_minute=*/700);
    const std::string payments = create_team_topic("payments", "settled", /*per_minute=*/350);
    const OneShotSchedule first_day{.duration = std::chrono::days{1}, .entries_per_minute = 0};
    for (const std::string& topic : {orders, payments}) {
      add_healthy_subscription(topic, "billing");
      add(one_shot_consumer({topic, "legacy-billing", "service_ended", SubscriptionType::kShared}, first_day,
                            random_.next()));
    }
  }

  // The topic has little traffic, because a default plan does not remove the subscriptions of the latest rollouts.
  void add_subscriptions_left_by_pods() {
    const std::string prices = create_team_topic("catalog", "prices", /*per_minute=*/25);
    add(pod_deployment(prices, "cart", /*replicas=*/3, /*deploy_every=*/std::chrono::days{2}, random_.next()));
  }

  // A consumer stays connected, but acknowledges nothing after day 13.
  void add_stuck_consumer() {
    const std::string emails = create_team_topic("users", "emails", /*per_minute=*/30);
    constexpr std::chrono::days kNeverRestarts{10'000};
    add(steady_service({emails, "mailer", "paused", SubscriptionType::kShared}, /*consumers=*/1, kNeverRestarts,
                       random_.next(), /*durable=*/true));
    add(run_once(world_.now() + 13 * kDay, [emails](World& world) {
      for (SimConsumer& consumer : world.find(emails)->find("mailer")->consumers) consumer.ack_mode = AckMode::kNone;
    }));
  }
};

}  // namespace

ClusterOptions demo_cluster_options(TimeMs start, std::uint64_t seed) {
  ClusterOptions options;
  options.world.seed = seed;
  options.world.start_ms = start;
  // Every bookie stores every entry, so the disk usage does not depend on the random placement of ledgers.
  options.world.settings.ensemble = 3;
  options.world.settings.write_quorum = 3;
  const BookieOptions bookie{.capacity_bytes = kDemoDiskBytes};
  options.world.bookies = {bookie, bookie, bookie};
  options.scenarios = Scenarios::none();
  options.scenarios.add_more = [](World& world) { DemoScenario(world).build(); };
  return options;
}

}  // namespace tidemark::sim
