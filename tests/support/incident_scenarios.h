#pragma once
// Temporary incidents that cause findings about disks, bookies, brokers and policies. Most are also simulated without
// the fault (`clean`), and that variant must not produce a finding.

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "sim/clients/clients.h"
#include "sim/scenarios/scenario_builder.h"
#include "support/rare_scenarios.h"

namespace tidemark::sim {

// For the `base` "orders", local_name() returns the topic name "orders-0" and scenario_name() returns "orders". If
// `clean` is true, they name the scenario's fault-free variant: "orders-clean-0" and "orders_clean".
inline std::string local_name(const std::string& base, bool clean) { return base + (clean ? "-clean-0" : "-0"); }
inline std::string scenario_name(const std::string& base, bool clean) { return clean ? base + "_clean" : base; }

// Marks a subscription as replicated and writes one marker per second between the times `begins` and `ends`.
inline Client marker_writer(const std::string& topic, const std::string& subscription, TimeMs begins, TimeMs ends) {
  return make_topic_client({topic, subscription}, 0,
                           [=, written_ms = TimeMs{0}](const ClientContext& c) mutable -> TimeMs {
                             constexpr std::int64_t kMarkerBytes = 60;
                             if (c.now < begins) return begins;
                             if (c.now >= ends) return kNever;
                             if (auto* found = c.subscription()) found->replicated = true;
                             if (written_ms != 0)
                               c.topic.write_markers((c.now - written_ms) / 1000, kMarkerBytes, written_ms, c.at);
                             written_ms = c.now;
                             return c.now + c.world.step_length().count();
                           });
}

// Simulates two clients that leave subscriptions behind: a load test that creates many at once, and a daily job that
// creates one per run. For comparison, each is also simulated in a variant that unsubscribes correctly.
class LeakScenarios : private ScenarioBuilder {
 public:
  explicit LeakScenarios(World& world) : ScenarioBuilder(world, mix(world.seed() + 2)) {}

  void build() {
    for (const bool clean : {false, true}) {
      add_load_test(clean);
      add_job_with_subscription_per_run(clean);
    }
  }

 private:
  void add_load_test(bool clean) {
    constexpr int kClients = 8;
    const auto name = create_topic_with_traffic("shop/loadtest", local_name("checkout", clean), random_rate(5, 20));
    const std::string run = "load-test-" + random_.letters(10, kPodLetters) + '-';
    const OneShotSchedule plan{.at = random_time_on_day(12), .unsubscribes = clean};
    for (int client = 0; client < kClients; ++client) {
      add(one_shot_consumer({name, run + random_.letters(5, kPodLetters), scenario_name("burst", clean)}, plan,
                            random_.next()));
    }
  }

  void add_job_with_subscription_per_run(bool clean) {
    const auto name = create_topic_with_traffic("analytics/reports", local_name("sales", clean), random_rate(2, 10));
    const OneShotSchedule plan{.at = random_time_on_day(1),
                               .duration = std::chrono::minutes{20},
                               .entries_per_minute = 0,
                               .unsubscribes = clean,
                               .repeat_every = std::chrono::hours{24}};
    add(one_shot_consumer({name, "report", scenario_name("per_run", clean)}, plan, random_.next()));
  }
};

// Requires two brokers and three bookies. The last bookie must have the smallest disk.
class IncidentScenarios : private ScenarioBuilder {
 public:
  explicit IncidentScenarios(World& world) : ScenarioBuilder(world, mix(world.seed() + 3)) {}

  void build(bool hung_broker) {
    add_full_disk_incident();
    add_bookie_incidents();
    if (hung_broker) add_hung_broker();
    add_backlog_near_quota();
    add_skipped_ttl_expiry();
    add_delay_beyond_ttl();
    add_accumulating_markers();
    add_leftover_replicator();
    add_slow_consumers();
    add_lost_partition();
    add_subscription_cleanup();
  }

 private:
  // Indexes into the simulated cluster's list of brokers or bookies.
  static constexpr std::size_t kFirstNode = 0;
  static constexpr std::size_t kSecondNode = 1;
  static constexpr std::size_t kSmallestBookie = 2;  // Index of the bookie with the smallest disk.

  TimeMs day_to_time(double day) const { return world_.now() + static_cast<TimeMs>(day * static_cast<double>(kDay)); }
  void run_on_day(double day, const std::function<void(World&)>& action) { add(run_once(day_to_time(day), action)); }

  static PublishRate rate(double per_minute, std::int64_t bytes) { return {per_minute, bytes, 0.3}; }

  // Adds a consumer that connects once, on day 1 of the simulation. It unsubscribes only if `clean` is true.
  void add_one_time_consumer(const std::string& topic, const std::string& name, const std::string& scenario,
                             bool clean) {
    const OneShotSchedule plan{.at = day_to_time(1), .unsubscribes = clean};
    add(one_shot_consumer({topic, name, scenario_name(scenario, clean)}, plan, random_.next()));
  }

  void unsubscribe_on_day(double day, const std::string& topic, const std::string& name) {
    run_on_day(day, [=](World& world) {
      if (auto* found = world.find(topic)) found->unsubscribe(name, world.operation_time(*found));
    });
  }

  // An abandoned subscription fills the smallest bookie disk. The subscription is deleted on simulated day 27, but no
  // space is freed until entry log compaction is forced on day 34.
  void add_full_disk_incident() {
    for (const bool clean : {false, true}) {
      const auto topic = create_topic_with_traffic("shop/clicks", local_name("raw", clean), rate(500, 2048));
      add_one_time_consumer(topic, "dashboard-trial", "full_disk", clean);
      if (!clean) unsubscribe_on_day(27, topic, "dashboard-trial");
    }
    run_on_day(34, [](World& world) { world.bookies().list()[kSmallestBookie].force_compaction(); });
  }

  // Simulates bookie incidents. Bookie 1 is unregistered for two days, while bookie 0 only restarts. Later both serve
  // backlog reads, and the read cache of bookie 0 thrashes.
  void add_bookie_incidents() {
    run_on_day(10, [](World& world) {
      world.bookies().list()[kSecondNode].set_registered(false);
      world.bookies().list()[kFirstNode].restart(world.now());
    });
    run_on_day(12, [](World& world) { world.bookies().list()[kSecondNode].set_registered(true); });
    run_on_day(14, [](World& world) {
      world.bookies().list()[kFirstNode].simulate_backlog_reads(400, 0.8);
      world.bookies().list()[kSecondNode].simulate_backlog_reads(400, 97);
    });
    run_on_day(17, [](World& world) {
      for (const auto bookie : {kFirstNode, kSecondNode}) world.bookies().list()[bookie].simulate_backlog_reads(0, 0);
    });
  }

  // Makes the admin API of one broker hang for eight simulated days.
  void add_hung_broker() {
    run_on_day(0.5, [](World& world) { world.brokers()[kSecondNode].set_hanging(true); });
    run_on_day(8.5, [](World& world) { world.brokers()[kSecondNode].set_hanging(false); });
  }

  // An abandoned subscription's backlog grows toward a 5 GiB backlog quota until it is deleted on simulated day 26.
  void add_backlog_near_quota() {
    world_.ns("shop/limited").quota_bytes = std::int64_t{5} << 30;
    for (const bool clean : {false, true}) {
      const auto topic = create_topic_with_traffic("shop/limited", local_name("orders", clean), rate(60, 2048));
      add_one_time_consumer(topic, "audit", "quota", clean);
      if (!clean) {
        unsubscribe_on_day(26, topic, "audit");
      }
    }
  }

  // Adds two topics with a message TTL. The broker fails to expire messages on one of them until simulated day 30.
  void add_skipped_ttl_expiry() {
    const std::string ns = "iot/gps";
    world_.ns(ns).ttl_seconds = 2 * 86'400;
    for (const bool clean : {false, true}) {
      const auto topic = create_topic_with_traffic(ns, local_name("tracks", clean), rate(20, 1024));
      add_one_time_consumer(topic, "map", "ttl_dead", false);
      if (clean) continue;
      world_.find(topic)->suspend_expiry(true);
      run_on_day(30, [topic](World& world) { world.find(topic)->suspend_expiry(false); });
    }
  }

  // Adds two topics with delayed messages. On one of them, the delivery delay exceeds the message TTL.
  void add_delay_beyond_ttl() {
    world_.ns("shop/invitations").ttl_seconds = 3 * 86'400;
    for (const bool clean : {false, true}) {
      auto late = rate(2, 1024);
      late.deliver_after = clean ? std::chrono::hours{12} : std::chrono::hours{24 * 5};
      const auto topic = create_topic_with_traffic("shop/invitations", local_name("sent", clean), late, false);
      add_steady_service({topic, "sender", "invitations", SubscriptionType::kShared}, 1);
      add(stop_publishers(topic, day_to_time(12), std::nullopt));
    }
  }

  // Replicated-subscription markers accumulate on a topic that has no publishers or consumers.
  void add_accumulating_markers() {
    for (const bool clean : {false, true}) {
      const auto topic = make_topic_name("shop/geo", local_name("mirrored", clean));
      world_.create_topic(topic);
      if (clean) {
        add_random_publisher(*world_.find(topic), rate(30, 2048));
        add_steady_service({topic, "mirror", "live", SubscriptionType::kShared}, 2);
      } else {
        add_one_time_consumer(topic, "mirror", "markers", false);
      }
      add(marker_writer(topic, "mirror", day_to_time(1), day_to_time(40)));
    }
  }

  // Adds consumers that lag, pause for days or leave acknowledgment holes. They stay connected, so their subscriptions
  // must not be reported as abandoned.
  void add_slow_consumers() {
    const auto topic = create_topic_with_traffic("shop/events", "mails-0", rate(20, 1024));
    run_on_day(3, [topic](World& world) {
      auto& mails = *world.find(topic);
      mails.subscribe("mailer", SubscriptionType::kShared, Start::kLatest, world.operation_time(mails));
      SimConsumer consumer;
      consumer.name = "mailer-1";
      consumer.address = "/10.50.0.1:41000";
      consumer.ack_mode = AckMode::kRateLimited;
      consumer.entries_per_minute = 10;
      mails.connect("mailer", std::move(consumer), world.operation_time(mails));
    });
    run_on_day(16, [topic](World& world) {
      for (auto& consumer : world.find(topic)->find("mailer")->consumers) consumer.ack_mode = AckMode::kAll;
    });
    add(pausing_service({create_topic_with_traffic("shop/events", "letters-0", rate(5, 1024)), "printer", "paused",
                         SubscriptionType::kShared},
                        1, std::chrono::hours{24 * 3}, std::chrono::hours{24 * 4}, random_.next()));
    add(slow_key_service({create_topic_with_traffic("shop/events", "parcels-0", rate(10, 1024)), "by-customer",
                          "key_shared_slow", SubscriptionType::kKeyShared},
                         3, std::chrono::hours{24 * 10}, random_.next()));
  }

  // Deletes an abandoned subscription on simulated day 14.5, so that `incident_demo` can show freed storage.
  void add_subscription_cleanup() {
    const auto topic = create_topic_with_traffic("shop/events", "returns-0", rate(20, 1024));
    add_one_time_consumer(topic, "migration", "cleanup", false);
    unsubscribe_on_day(14.5, topic, "migration");
  }

  // Deletes one partition of a topic on simulated day 5, and recreates it on day 18.
  void add_lost_partition() {
    const std::string ns = "shop/imports";
    const auto topic = make_topic_name(ns, "feed");
    for (const auto& parent : {topic, make_topic_name(ns, "feed-clean")}) world_.create_partitioned(parent, 3);
    run_on_day(5, [topic](World& world) { world.delete_topic(topic + "-partition-2"); });
    run_on_day(18, [topic](World& world) { world.create_partitioned(topic, 3); });
  }

  // A cluster is removed from the replication policy on day 8, but its replicator cursor remains until day 25.
  void add_leftover_replicator() {
    world_.ns("shop/geo").remote_clusters = {"east", "west"};
    for (const char* remote : {"east", "west"}) {
      const auto topic = create_topic_with_traffic("shop/geo", std::string("orders-") + remote + "-0", rate(10, 1024));
      add(geo_replicator(topic, remote, std::chrono::hours{24 * 1000}, std::chrono::hours{1}, random_.next()));
      if (std::string_view{remote} != "west") continue;
      const auto cursor = std::string(SimSubscription::kReplicatorPrefix) + remote;
      run_on_day(8, [=](World& world) {
        world.ns("shop/geo").remote_clusters = {"east"};
        world.find(topic)->disconnect(cursor, "remote", world.now());
      });
      unsubscribe_on_day(25, topic, cursor);
    }
  }
};

// Returns a cluster with the common workloads, the leaks and all incidents. `hung_broker` selects whether the incidents
// include a broker whose admin API hangs.
inline ClusterOptions incident_cluster_options(TimeMs start, std::uint64_t seed = 1, bool hung_broker = true) {
  ClusterOptions options;
  options.world.seed = seed;
  options.world.start_ms = start;
  options.scenarios.add_more = [hung_broker](World& world) {
    LeakScenarios(world).build();
    IncidentScenarios(world).build(hung_broker);
  };
  // Delay the first bundle unload until day 12, when the broker with the hanging admin API has recovered.
  options.scenarios.unload_every = std::chrono::hours{24 * 12};
  const BookieOptions large{.capacity_bytes = std::int64_t{200} << 30};
  const BookieOptions small{.capacity_bytes = std::int64_t{36} << 30, .all_entry_logs_have_live_data = true};
  options.world.bookies = {large, large, small};
  return options;
}

}  // namespace tidemark::sim
