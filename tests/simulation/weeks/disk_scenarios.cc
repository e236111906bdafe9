#include "disk_scenarios.h"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "sim/broker/topic.h"
#include "sim/clients/clients.h"
#include "sim/scenarios/scenario_builder.h"

namespace tidemark::weeks {
namespace {

using std::chrono::hours;
using std::chrono::minutes;

constexpr int kFreshDay = 40;     // The day on which a new namespace starts receiving traffic.
constexpr int kReplacedDay = 70;  // The day on which a bookie is replaced.

constexpr std::int64_t kUnknownPerHour = std::int64_t{32} << 20;  // Unexplained bytes per bookie.

TimeMs on_day(double day) { return kYearBegins + static_cast<TimeMs>(day * static_cast<double>(kDayMs)); }

class DiskScenarioBuilder : private sim::ScenarioBuilder {
 public:
  explicit DiskScenarioBuilder(sim::World& world) : ScenarioBuilder(world, sim::mix(world.seed() ^ 0x9)) {}

  void build(Leak leak) {
    healthy();
    switch (leak) {
      case Leak::kNone:
        return;
      case Leak::kPinned:
      case Leak::kExpiry:
        pinned(500);
        return delayed("contracts", 0, hours{72}, kLeakDay);
      case Leak::kFull:
        pinned(1000);
        return removed_when_full();
      case Leak::kUnexplained:
        return unexplained();
      case Leak::kGarbage:
        return at(kLeakDay, [](sim::World& world) {
          for (auto& bookie : world.bookies().list()) bookie.suspend_compaction(true);
        });
      case Leak::kReplication:
        quota();
        return replication();
      case Leak::kLagging:
        return lagging();
      case Leak::kSubscriptions:
        return at(kLeakDay, [seed = random_.next()](sim::World& world) {
          world.add_client(sim::pod_deployment(kBusyTopic, "payments", 3, hours{12}, seed));
        });
      case Leak::kLost:
        return at(kLeakDay, [](sim::World& world) { world.bookies().list()[2].set_read_only(true); });
      case Leak::kMarkers:
      case Leak::kSlowBroker:
      case Leak::kThrash:
        return;  // DiskSimulation adds these faults directly to the snapshots.
    }
  }

 private:
  void at(double day, const std::function<void(sim::World&)>& action) { add(sim::run_once(on_day(day), action)); }

  std::string topic(const std::string& ns, const std::string& local, double per_minute, std::int64_t bytes,
                    bool live = true) {
    sim::PublishRate rate{.per_minute = per_minute, .entry_bytes = bytes, .daily_variation = 0.5};
    const auto name = create_topic_with_traffic(ns, local, rate, live);
    rates_[name] = rate;
    return name;
  }

  void healthy() {
    // Three days of retention in iot/ingest account for most of the disk usage.
    world_.ns("iot/ingest").retention = sim::RetentionPolicy{3 * 1440, -1};
    for (int i = 0; i < 6; ++i) topic("iot/ingest", "sensors-" + std::to_string(i), 250, 2048);
    for (int i = 0; i < 5; ++i) topic("shop/core", "payments-" + std::to_string(i), 100, 1024);
    topic(kQuotaNamespace, "mail", 120, 1024, false);
    add_steady_service({make_topic_name(kQuotaNamespace, "mail"), "mailer", "live", sim::SubscriptionType::kShared}, 2);
    world_.ns("shop/reminders").ttl_seconds = kTtlSeconds;
    delayed("appointments", 3, hours{5}, 0);
    job("nightly-0", hours{24}, 60);
    job("nightly-1", hours{24}, 60);
    job("weekly", hours{24 * 7}, 100);
    fresh();
    add(sim::cluster_operator(hours{24 * 20}, hours{24 * 4}, random_.next()));
    weekends();
    bursts();
    bookies();
  }

  // Adds a topic with `immediate_per_minute` normal messages. Delayed messages start on day `from`.
  void delayed(const std::string& local, double immediate_per_minute, Duration delay, double from) {
    sim::PublishRate rate{.per_minute = immediate_per_minute};
    const auto name = create_topic_with_traffic("shop/reminders", local, rate);
    rate.per_minute = 3;
    rate.deliver_after = delay;
    at(from, [name, rate](sim::World& world) {
      auto& topic = *world.find(name);
      topic.add_publisher("reminders", "/10.10.9.8:41000", rate, world.operation_time(topic));
    });
  }

  void job(const std::string& name, Duration period, double per_minute) {
    const auto feed = topic("analytics/batch", name + "-feed", per_minute, 2048);
    add(sim::periodic_job({feed, name + "-export", name, sim::SubscriptionType::kFailover}, period, hours{3},
                          minutes{60}, std::nullopt, random_.next()));
  }

  // Adds a namespace with 14 days of retention that has no traffic before kFreshDay.
  void fresh() {
    world_.ns("fresh/feed").retention = sim::RetentionPolicy{14 * 1440, -1};
    for (int i = 0; i < 3; ++i) {
      const auto name = make_topic_name("fresh/feed", "clicks-" + std::to_string(i));
      world_.create_topic(name);
      at(kFreshDay, [name](sim::World& world) {
        auto& topic = *world.find(name);
        sim::PublishRate rate{.per_minute = 40, .entry_bytes = 2048, .daily_variation = 0.5};
        topic.add_publisher("fresh", "/10.10.9.9:41000", rate, world.operation_time(topic));
      });
    }
  }

  // Reduces traffic on weekends and increases it by 50% per year.
  void weekends() {
    auto rates = std::make_shared<std::map<std::string, sim::PublishRate>>(rates_);
    add([rates](sim::World& world) {
      const auto weekday = (world.now() / kDayMs + 4) % 7;  // Day 0 of the week is Sunday.
      const double years = static_cast<double>(world.now() - kYearBegins) / (365.0 * static_cast<double>(kDayMs));
      const double factor = (weekday == 0 || weekday == 6 ? 0.4 : 1) * (1 + years / 2);
      for (const auto& [name, base] : *rates) {
        auto* topic = world.find(name);
        auto rate = base;
        rate.per_minute *= factor;
        if (!topic->publishers().empty()) topic->set_rate(rate);
      }
      return (world.now() / kDayMs + 1) * kDayMs;
    });
  }

  // Publishes a large batch to a random topic about every twelve days.
  void bursts() {
    auto random = std::make_shared<sim::Random>(random_.next());
    add([random](sim::World& world) {
      if (world.now() > on_day(1)) {
        const auto name = make_topic_name("iot/ingest", "sensors-" + std::to_string(random->between(0, 5)));
        auto& topic = *world.find(name);
        if (topic.loaded()) topic.publish(120'000, 2048, world.operation_time(topic) - 1, world.operation_time(topic));
      }
      return world.now() + random->between(10 * kDayMs, 14 * kDayMs);
    });
  }

  void bookies() {
    for (int i = 1; i < 12; ++i) {
      at(33.3 * i, [i](sim::World& world) {
        auto& bookies = world.bookies().list();
        bookies[static_cast<std::size_t>(i) % bookies.size()].restart(world.now());
      });
    }
    at(kReplacedDay, [](sim::World& world) { world.bookies().list()[1].replace("bookie-9:8000", world.now()); });
  }

  // Adds a busy topic with a subscription that is abandoned on kLeakDay.
  void pinned(double per_minute) {
    const auto name = topic(kLeakingNamespace, "orders", per_minute, 2048);
    const sim::OneShotSchedule plan{.at = on_day(kLeakDay)};
    add(sim::one_shot_consumer({name, "debug-anna", "test"}, plan, random_.next()));
  }

  // Deletes the abandoned subscription six hours after too few bookies remain writable for an ensemble.
  void removed_when_full() {
    auto since = std::make_shared<TimeMs>(0);
    add([since](sim::World& world) {
      const auto& bookies = world.bookies().list();
      const auto writable =
          std::count_if(bookies.begin(), bookies.end(), [](const auto& bookie) { return bookie.writable(); });
      if (*since == 0 && writable < world.settings().ensemble) *since = world.now();
      if (*since == 0 || world.now() - *since < Duration{hours{6}}.count()) return world.now() + kPollInterval.count();
      auto& topic = *world.find(kLeakingTopic);
      topic.unsubscribe("debug-anna", world.operation_time(topic));
      return sim::kNever;
    });
  }

  // From kLeakDay on, the consumer is slower than the publisher.
  void lagging() {
    const auto name = topic(kLeakingNamespace, "orders", 500, 2048, false);
    auto& topic = *world_.find(name);
    topic.subscribe("billing", sim::SubscriptionType::kShared, sim::Start::kLatest, world_.operation_time(topic));
    sim::SimConsumer consumer;
    consumer.name = "billing-1";
    topic.connect("billing", consumer, world_.operation_time(topic));
    at(kLeakDay, [name](sim::World& world) {
      for (auto& slow : world.find(name)->find("billing")->consumers) {
        slow.ack_mode = sim::AckMode::kRateLimited;
        slow.entries_per_minute = 100;
      }
    });
  }

  void unexplained() {
    add([](sim::World& world) {
      if (world.now() < on_day(kLeakDay)) return on_day(kLeakDay);
      for (auto& bookie : world.bookies().list()) bookie.add(kUnknownPerHour, 0, kUnknownPerHour / 1024);
      return world.now() + Duration{hours{1}}.count();
    });
  }

  // Adds a subscription without consumers to a topic that has a backlog quota.
  void quota() {
    at(kLeakDay, [](sim::World& world) {
      auto& mail = *world.find(make_topic_name(kQuotaNamespace, "mail"));
      mail.subscribe("archiver", sim::SubscriptionType::kShared, sim::Start::kLatest, world.operation_time(mail));
    });
  }

  void replication() {
    const auto name = topic(kLeakingNamespace, "orders", 500, 2048);
    auto up = std::make_shared<bool>(false);
    add([=](sim::World& world) {
      auto& topic = *world.find(name);
      const std::string cursor = std::string(sim::SimSubscription::kReplicatorPrefix) + "west";
      if (!*up) {
        topic.subscribe(cursor, sim::SubscriptionType::kExclusive, sim::Start::kLatest, world.operation_time(topic));
        sim::SimConsumer link;
        link.name = "remote";
        topic.connect(cursor, link, world.operation_time(topic));
        *up = true;
        return on_day(kLeakDay);
      }
      topic.disconnect(cursor, "remote", world.operation_time(topic));
      return sim::kNever;
    });
  }

  std::map<std::string, sim::PublishRate> rates_;
};

}  // namespace

std::vector<Scenario> leaks() {
  using model::Severity;
  constexpr Duration kAgeQuota = std::chrono::seconds{kAgeQuotaSeconds};
  constexpr auto kInfo = Severity::kInfo;
  constexpr auto kWarning = Severity::kWarning;
  constexpr auto kCritical = Severity::kCritical;
  const Duration day = hours{24};
  const Duration hour = hours{1};
  return {
      // A backlog does not count as lasting growth until detect.abandoned_after has passed.
      {Leak::kPinned,
       "pinned",
       15,
       {{"disk_growth_flat_traffic", "pinned", kWarning, 10 * day},
        {"disk_full_forecast", "", kWarning, 10 * day},
        {"quota_forecast", "age", kWarning, kAgeQuota / 2 + 12 * hour}}},
      {Leak::kLagging,
       "lagging",
       15,
       {{"disk_growth_flat_traffic", "lagging", kInfo, 9 * day}, {"disk_full_forecast", "", kWarning, 10 * day}}},
      {Leak::kGarbage, "garbage", 15, {{"disk_growth_flat_traffic", "unexplained", kWarning, 8 * day}}},
      {Leak::kReplication,
       "replication",
       15,
       {{"disk_growth_flat_traffic", "replication", kInfo, 9 * day},
        {"disk_full_forecast", "", kWarning, 8 * day},
        {"stalled", "", kCritical, 8 * day},
        {"quota_forecast", "size", kWarning, 7 * day},
        {"leftover_replicator", "", kWarning, (kUnlistedDay - kLeakDay) * day + 2 * hour}}},
      {Leak::kSubscriptions, "subscriptions", 9, {{"subscription_count_growth", "", kWarning, 7 * day}}},
      {Leak::kUnexplained, "unexplained", 15, {{"disk_growth_flat_traffic", "unexplained", kWarning, 8 * day}}},
      {Leak::kFull,
       "full",
       12,
       {{"disk_full_forecast", "", kWarning, 7 * day},
        {"disk_full_forecast", "", kCritical, 8 * day},
        {"bookie_read_only", "", kCritical, 10 * day},
        {"writable_bookies_low", "", kCritical, 11 * day},
        {"reclaim_pending", "", kInfo, 11 * day},
        {"reclaim_stuck", "", kWarning, 11 * day}}},
      {Leak::kLost, "lost", 2, {{"bookie_unregistered", "", kCritical, hour}}},
      // The extra hours allow for ledger rollover, because message age is known only per closed ledger.
      {Leak::kExpiry,
       "expiry",
       4,
       {{"ttl_overdue", "", kWarning, day + 12 * hour},
        {"ttl_retention", "unacknowledged", kInfo, day + 12 * hour},
        {"delayed_outlives_ttl", "", kWarning, day},
        {"delayed_outlives_ttl", "", kCritical, day + 6 * hour}}},
      {Leak::kMarkers, "markers", 2, {{"growth_without_publishers", "", kInfo, 2 * hour}}},
      {Leak::kSlowBroker, "slow broker", 2, {{"admin_api_stall", "", kWarning, 2 * hour}}},
      {Leak::kThrash, "thrash", 2, {{"read_cache_thrash", "", kWarning, hour}}},
  };
}

sim::WorldOptions world_options(std::uint64_t seed, Leak leak) {
  sim::WorldOptions result;
  result.seed = seed;
  result.start_ms = kYearBegins;
  result.step = kPollInterval;
  result.brokers = 3;
  result.cache_broker_stats = false;
  sim::BookieOptions bookie;
  bookie.capacity_bytes = std::int64_t{20} << 30;
  result.bookies.assign(4, bookie);
  // With Leak::kFull, nearly every entry log contains live data, so deleting ledgers frees little space.
  result.bookie_settings.share_freed_by_gc = leak == Leak::kFull ? 0.02 : 0.9;
  return result;
}

void add_disk_scenario(sim::World& world, Leak leak) { DiskScenarioBuilder(world).build(leak); }

}  // namespace tidemark::weeks
