#pragma once
// Less common workloads: healthy clients that are easy to misclassify, and more kinds of abandoned subscriptions.

#include <string>
#include <utility>

#include "sim/clients/client_context.h"
#include "sim/scenarios/scenario_builder.h"

namespace tidemark::sim {

inline constexpr int kRemoteSubnet = 40;
inline constexpr int kFaultySubnet = 50;

// A connected service that alternates between consuming normally and acknowledging nothing.
inline Client pausing_service(const SubscriptionSpec& spec, int consumers, Duration works_for, Duration pauses_for,
                              std::uint64_t seed) {
  return make_topic_client(spec, seed, [=, working = false](const ClientContext& c) mutable -> TimeMs {
    if (!c.connected()) c.connect_many(consumers, kFaultySubnet);
    working = !working;
    for (auto& consumer : c.subscription()->consumers) consumer.ack_mode = working ? AckMode::kAll : AckMode::kNone;
    const auto half = (working ? works_for : pauses_for).count() / 2;
    return c.now + half + c.random.between(0, half);
  });
}

// A service that is stuck on one message key. It leaves its five oldest entries unacknowledged for `slow_for`, and
// acknowledges the later entries that it has received.
inline Client slow_key_service(const SubscriptionSpec& spec, int consumers, Duration slow_for, std::uint64_t seed) {
  return make_topic_client(spec, seed, [=, caught_up_ms = TimeMs{0}](const ClientContext& c) mutable -> TimeMs {
    constexpr std::int64_t kSlowEntries = 5;
    if (!c.connected()) {
      c.connect_many(consumers, kFaultySubnet, AckMode::kNone);
      caught_up_ms = c.now;
    } else if (c.topic.loaded()) {
      const auto& cursor = c.subscription()->cursor;
      const bool done = c.now - caught_up_ms >= slow_for.count();
      if (done) caught_up_ms = c.now;
      c.topic.ack_range(c.spec.subscription, cursor.mark_delete_index() + (done ? 0 : kSlowEntries),
                        cursor.read_index(), c.at);
    }
    return c.now + 300'000;
  });
}

// A geo-replicator whose connection to the remote cluster fails periodically.
inline Client geo_replicator(const std::string& topic, const std::string& remote_cluster, Duration up_for,
                             Duration down_for, std::uint64_t seed) {
  const auto cursor = std::string(SimSubscription::kReplicatorPrefix) + remote_cluster;
  return make_topic_client({topic, cursor, "replicator"}, seed, [=](const ClientContext& c) -> TimeMs {
    c.subscribe();
    if (c.connected()) return c.disconnect_until(c.now + down_for.count());
    c.connect("remote", kRemoteSubnet);
    return c.next_time_with_jitter(up_for);
  });
}

struct RetirementPlan {
  TimeMs at = 0;  // Time at which the consumers disconnect.
  int consumers = 1;
  bool leaves_ack_hole = false;
};

// A service that is shut down permanently without unsubscribing.
inline Client retired_service(const SubscriptionSpec& spec, const RetirementPlan& plan, std::uint64_t seed) {
  return make_topic_client(spec, seed, [=](const ClientContext& c) {
    if (!c.connected()) {
      c.connect_many(plan.consumers, kFaultySubnet);
      return plan.at;
    }
    const std::int64_t from = c.subscription()->cursor.mark_delete_index() + 1;
    if (plan.leaves_ack_hole && c.topic.loaded()) c.topic.ack_range(c.spec.subscription, from, from + 3, c.at);
    return c.abandon();
  });
}

// A subscription that is created through the admin API at time `at` and never used.
inline Client unused_subscription(const SubscriptionSpec& spec, TimeMs at) {
  return make_topic_client(spec, 0, [=](const ClientContext& c) {
    if (c.now < at) return at;
    c.subscribe(Start::kEarliest, CreatedBy::kAdmin);
    return c.abandon();
  });
}

// A compaction or deduplication cursor that catches up periodically if its backlog has reached `min_entries`.
inline Client system_cursor(const SubscriptionSpec& spec, Duration every, std::int64_t min_entries) {
  return make_topic_client(spec, 0, [=](const ClientContext& c) {
    if (c.topic.loaded()) {
      c.subscribe(Start::kEarliest);
      const bool due = c.subscription()->cursor.backlog(c.topic.ledger()) >= min_entries;
      if (due) c.topic.ack_range(c.spec.subscription, 0, c.topic.ledger().end_index(), c.at);
    }
    return c.now + every.count();
  });
}

// Periodically moves ledgers older than `min_age` to tiered storage.
inline Client offloader(const std::string& topic, Duration every, Duration min_age) {
  return make_topic_client({topic}, 0, [=](const ClientContext& c) {
    if (c.topic.loaded()) c.topic.offload(c.now - min_age.count());
    return c.now + every.count();
  });
}

// Periodically opens a transaction and keeps it open for `duration`.
inline Client transaction_owner(const std::string& topic, Duration every, Duration duration, std::uint64_t seed) {
  return make_topic_client({topic}, seed, [=](const ClientContext& c) {
    if (c.topic.has_open_transaction()) {
      c.topic.end_transaction();
      return c.next_time_with_jitter(every);
    }
    c.topic.begin_transaction();
    return c.now + duration.count();
  });
}

class RareScenarios : private ScenarioBuilder {
 public:
  explicit RareScenarios(World& world) : ScenarioBuilder(world, mix(world.seed() + 1)) {}

  void build(int fanouts) {
    repeat(fanouts, &RareScenarios::fanout);
    repeat(4, &RareScenarios::failover);
    repeat(2, &RareScenarios::key_shared_slow);
    repeat(2, &RareScenarios::paused);
    repeat(2, &RareScenarios::function);
    repeat(2, &RareScenarios::replicator);
    repeat(2, &RareScenarios::transaction);
    repeat(2, &RareScenarios::transaction_hung);
    repeat(2, &RareScenarios::delayed_mix);
    repeat(2, &RareScenarios::offload);
    repeat(2, &RareScenarios::changelog);
    repeat(4, &RareScenarios::dedup);
    repeat(2, &RareScenarios::spark_daily);
    repeat(2, &RareScenarios::spark_on_ttl);
    repeat(4, &RareScenarios::monthly);
    repeat(2, &RareScenarios::weekly_ended);
    repeat(2, &RareScenarios::monthly_ended);
    repeat(2, &RareScenarios::services_ended);
  }

 private:
  using hours = std::chrono::hours;
  using minutes = std::chrono::minutes;

  void repeat(int times, void (RareScenarios::*scenario)(int)) {
    for (int i = 0; i < times; ++i) (this->*scenario)(i);
  }

  void fanout(int i) {
    const auto name = create_topic_with_traffic("shop/events", "all-" + std::to_string(i), random_rate(10, 60), false);
    for (int s = 0; s < 30; ++s) {
      const auto type = s % 2 == 0 ? SubscriptionType::kShared : SubscriptionType::kExclusive;
      add_steady_service({name, "service-" + std::to_string(s), "live", type}, 1);
    }
  }

  void failover(int i) {
    const auto name = create_topic_with_traffic("shop/core", "ledger-" + std::to_string(i), random_rate(5, 50), false);
    add_steady_service({name, "booking", "failover", SubscriptionType::kFailover}, 3);
  }

  void key_shared_slow(int i) {
    const auto name = create_topic_with_traffic("shop/events", "by-customer-" + std::to_string(i), random_rate(5, 20));
    add(slow_key_service({name, "per-customer", "key_shared_slow", SubscriptionType::kKeyShared}, 3, hours{6 + 70 * i},
                         random_.next()));
  }

  void paused(int i) {
    const auto name = create_topic_with_traffic("shop/events", "mail-" + std::to_string(i), random_rate(2, 8));
    add(pausing_service({name, "mailer", "paused", SubscriptionType::kShared}, 2, hours{24}, hours{24 * (4 + 10 * i)},
                        random_.next()));
  }

  void function(int i) {
    const auto name = create_topic_with_traffic("shop/events", "raw-" + std::to_string(i), random_rate(5, 20));
    add_steady_service({name, "shop/events/enrich-" + std::to_string(i), "function", SubscriptionType::kShared}, 2);
  }

  void replicator(int i) {
    const auto name = create_topic_with_traffic("shop/geo", "replicated-" + std::to_string(i), random_rate(5, 20));
    add(geo_replicator(name, "west", hours{24 * 12}, hours{72}, random_.next()));
  }

  void transaction(int i) {
    const auto name = create_topic_with_traffic("shop/pay", "transfers-" + std::to_string(i), random_rate(5, 20));
    add(transaction_owner(name, hours{12}, hours{3}, random_.next()));
  }

  void transaction_hung(int i) {
    const auto name = create_topic_with_traffic("shop/pay", "settlements-" + std::to_string(i), random_rate(2, 5));
    add(transaction_owner(name, hours{24 * 9}, hours{240}, random_.next()));
  }

  std::string mixed_topic(const std::string& local) {
    auto name = create_topic_with_traffic("shop/events", local, random_rate(2, 6), false);
    auto late = random_rate(1, 3);
    late.deliver_after = hours{5};
    add_random_publisher(*world_.find(name), late);
    return name;
  }

  void delayed_mix(int i) {
    add_steady_service(
        {mixed_topic("appointments-" + std::to_string(i)), "notifier", "delayed_mix", SubscriptionType::kShared}, 2);
  }

  void offload(int i) {
    const auto name = create_topic_with_traffic("analytics/lake", "facts-" + std::to_string(i), random_rate(20, 60));
    add(offloader(name, hours{4}, hours{24}));
    add(retired_service({name, "warehouse-loader", "offload_leftover", SubscriptionType::kFailover},
                        RetirementPlan{random_time_on_day(3 + i), 1}, random_.next()));
  }

  void changelog(int i) {
    const auto name =
        create_topic_with_traffic("analytics/state", "store-changelog-" + std::to_string(i), random_rate(5, 20), false);
    add(system_cursor({name, "__compaction", "compaction"}, hours{6}, 1));
  }

  void dedup(int i) {
    PublishRate rate{.per_minute = 10.0 / 1440};
    const auto name = create_topic_with_traffic("shop/pay", "exactly-once-" + std::to_string(i), rate);
    add(system_cursor({name, "pulsar.dedup", "dedup"}, minutes{10}, 1000));
  }

  void spark_daily(int i) {
    const auto name = create_topic_with_traffic("analytics/streams", "daily-" + std::to_string(i), random_rate(5, 20));
    add(cursor_resetting_job({name, "spark-daily-" + std::to_string(i), "spark_daily"}, hours{24}, std::nullopt,
                             random_.next()));
  }

  void spark_on_ttl(int i) {
    world_.ns("analytics/short").ttl_seconds = 2 * 86'400;
    const auto name = create_topic_with_traffic("analytics/short", "window-" + std::to_string(i), random_rate(5, 20));
    add(cursor_resetting_job({name, "flink-" + std::to_string(i), "spark_on_ttl"}, i % 2 == 0 ? hours{24} : hours{1},
                             std::nullopt, random_.next()));
  }

  // Adds a batch job whose first run is in `first` days.
  void batch(const std::string& scenario, Duration period, std::int64_t first, OptionalTime stops, int i) {
    const auto name =
        create_topic_with_traffic("analytics/batch", scenario + "-feed-" + std::to_string(i), random_rate(2, 10));
    const Duration offset{(world_.now() + first * kDay) % period.count()};
    add(periodic_job({name, scenario + "-export", scenario, SubscriptionType::kFailover}, period, offset, minutes{30},
                     stops, random_.next()));
  }

  void monthly(int i) { batch("monthly", hours{24 * 30}, 1 + i % 5, std::nullopt, i); }
  void weekly_ended(int i) { batch("weekly_ended", hours{24 * 7}, 1 + i, random_time_on_day(25 + i), i); }
  void monthly_ended(int i) { batch("monthly_ended", hours{24 * 30}, 1 + i, random_time_on_day(62 + i), i); }

  void services_ended(int i) {
    const auto number = std::to_string(i);
    const auto core = create_topic_with_traffic("shop/core", "retired-" + number, random_rate(5, 20));
    const auto retire = [&](const std::string& topic, const std::string& name, SubscriptionType type,
                            RetirementPlan plan) {
      add(retired_service({topic, name, "service_ended", type}, plan, random_.next()));
    };
    retire(core, "old-booking", SubscriptionType::kFailover, {random_time_on_day(2 + i), 3});
    retire(core, "old-mailer", SubscriptionType::kShared, {random_time_on_day(4 + i), 2, true});
    retire(core, "shop/core/old-function", SubscriptionType::kShared, {random_time_on_day(6 + i), 1});
    retire(core, "old-keys", SubscriptionType::kKeyShared, {random_time_on_day(9 + i), 2, true});
    retire(mixed_topic("old-appointments-" + number), "old-notifier", SubscriptionType::kShared,
           {random_time_on_day(5 + i), 2});
    add(unused_subscription({core, "planned-" + number, "never_used", SubscriptionType::kShared},
                            random_time_on_day(1)));
  }
};

// Returns a workload with every client type, at least 200 topics and 600 cursors, and daily broker restarts. `fanouts`
// is the number of topics with 30 active subscriptions.
inline Scenarios all_scenarios(int fanouts = 8) {
  Scenarios all;
  all.add_more = [fanouts](World& world) { RareScenarios(world).build(fanouts); };
  all.healthy_topics = 120;
  all.pod_deployments = 4;
  all.tests = all.ci_jobs = all.readers = 6;
  all.nightly = 8;
  all.weekly = all.nightly_ended = all.archives = all.unused = all.ttl = 4;
  all.restart_every = std::chrono::hours{24};
  all.unload_every = std::chrono::hours{24 * 3};
  return all;
}

}  // namespace tidemark::sim
