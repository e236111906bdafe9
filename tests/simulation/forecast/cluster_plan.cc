#include "cluster_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/units.h"
#include "sim/clients/client_context.h"

namespace tidemark::generated {
namespace {

constexpr double kMinutesPerDay = 1440;

// Returns 0 for a Monday and 6 for a Sunday. The epoch began on a Thursday.
std::size_t weekday_of(TimeMs at) { return static_cast<std::size_t>((at / kDay + 3) % 7); }

// A partition, or a topic without partitions.
struct Partition {
  std::string name;
  double traffic_share = 1;
};

std::vector<Partition> partitions_of(const TopicPlan& topic) {
  std::vector<Partition> partitions;
  for (int i = 0; i < topic.partitions; ++i)
    partitions.push_back({fmt::format("{}-partition-{}", topic.name(), i), 1.0 / topic.partitions});
  // The busiest small topic has eleven times the traffic of the quietest.
  double weights = 0;
  const auto weight_of = [&](int index) { return 1 / (index + 0.1 * topic.small_topics); };
  for (int i = 0; i < topic.small_topics; ++i) weights += weight_of(i);
  for (int i = 0; i < topic.small_topics; ++i)
    partitions.push_back({fmt::format("{}-{}", topic.name(), i), weight_of(i) / weights});
  if (partitions.empty()) partitions.push_back({topic.name()});
  return partitions;
}

double entries_per_minute(const TopicPlan& topic, const Partition& partition, double bytes_per_day) {
  return bytes_per_day / static_cast<double>(topic.entry_bytes) * partition.traffic_share / kMinutesPerDay;
}

double usual_entries_per_minute(const TopicPlan& topic, const Partition& partition, TimeMs created_ms, TimeMs at) {
  const double weekday_factor = weekday_of(at) >= 5 ? topic.weekend_share : 1;
  const double growth_factor = 1 + topic.traffic_growth * static_cast<double>(at - created_ms) / kDay;
  return entries_per_minute(topic, partition, topic.bytes_per_day) * weekday_factor * growth_factor;
}

sim::Client connected_producers(const TopicPlan& plan, const Partition& partition) {
  return sim::make_topic_client({partition.name}, 0, [plan, partition](const sim::ClientContext& c) {
    const double entries = usual_entries_per_minute(plan, partition, c.topic.ledger().created_ms(), c.now);
    sim::PublishRate usual{entries, plan.entry_bytes, plan.daily_swing};
    const DelayedDelivery delayed = plan.delayed.value_or(DelayedDelivery{});
    if (c.now >= delayed.start_ms) usual.deliver_after = Duration{delayed.delay_ms};
    const auto backfill = plan.backfill.value_or(Backfill{});
    const TimeMs backfill_end = backfill.start_ms + backfill.length_ms;
    if (c.topic.publishers().empty() || c.now == backfill_end) {
      c.topic.remove_publishers();
      c.topic.add_publisher("app", "/10.10.0.1:40000", usual, c.at);
    }
    c.topic.set_rate(usual);
    if (c.now == backfill.start_ms) {
      const double per_day = backfill.bytes * kDay / static_cast<double>(backfill.length_ms);
      c.topic.add_publisher("backfill", "/10.10.0.2:40000",
                            {entries_per_minute(plan, partition, per_day), plan.entry_bytes}, c.at);
    }
    TimeMs next = (c.now / kDay + 1) * kDay;
    for (const TimeMs change : {backfill.start_ms, backfill_end, delayed.start_ms}) {
      if (change > c.now) next = std::min(next, change);
    }
    return next;
  });
}

// The producer is connected too briefly to appear in the broker's statistics.
sim::Client cron_producer(const TopicPlan& plan, const Partition& partition, std::uint64_t seed) {
  return sim::make_topic_client({partition.name}, seed, [plan, partition](const sim::ClientContext& c) {
    constexpr TimeMs kMinute = 60'000;
    const double minutes = static_cast<double>(plan.batch_interval_ms) / kMinute;
    const double per_minute = usual_entries_per_minute(plan, partition, c.topic.ledger().created_ms(), c.now);
    const double entries = per_minute * minutes * (0.8 + 0.4 * c.random.fraction());
    const TimeMs from = std::min(std::max(c.at - kMinute, c.topic.loaded_ms()), c.at);
    c.topic.publish(std::llround(entries), plan.entry_bytes, from, c.at);
    return c.now + plan.batch_interval_ms;
  });
}

// A consumer that keeps up until `fails_ms`, and then becomes slow or disconnects.
sim::Client consumer(const sim::SubscriptionSpec& spec, TimeMs fails_ms, std::int64_t slow_entries_per_minute) {
  return sim::make_topic_client(spec, sim::hash_string(spec.topic), [=](const sim::ClientContext& c) {
    if (!c.connected() && c.subscription() == nullptr) {
      c.connect(c.spec.subscription, sim::kServiceSubnet);
      return fails_ms;
    }
    if (slow_entries_per_minute == 0) return c.abandon();
    for (auto& connected : c.subscription()->consumers) {
      connected.ack_mode = sim::AckMode::kRateLimited;
      connected.entries_per_minute = slow_entries_per_minute;
    }
    return sim::kNever;
  });
}

sim::Client offloader(const Offloader& plan, const Partition& partition) {
  return sim::make_topic_client({partition.name}, 0, [plan](const sim::ClientContext& c) {
    if (c.now >= plan.fails_ms.value_or(sim::kNever)) {
      c.topic.fail_offload(c.at);
    } else {
      c.topic.offload(c.now - plan.age_ms);
    }
    return c.now + kHour;
  });
}

sim::Client client_of(const TopicPlan& topic, const Partition& partition, std::uint64_t seed) {
  const auto& plan = *topic.subscription;
  const sim::SubscriptionSpec spec{partition.name, plan.name(), plan.name(), sim::SubscriptionType::kShared};
  if (plan.period_ms > 0) {
    return sim::periodic_job(spec, Duration{plan.period_ms}, Duration{plan.offset_ms}, Duration{kStep}, plan.fails_ms,
                             seed);
  }
  return consumer(spec, plan.fails_ms.value_or(sim::kNever),
                  std::llround(plan.speed * entries_per_minute(topic, partition, topic.bytes_per_day)));
}

void add_topic(sim::World& world, const TopicPlan& topic) {
  world.ns(topic.ns) = topic.policies;
  if (topic.partitions > 0) world.create_partitioned(topic.name(), topic.partitions);
  const auto seed = world.seed() ^ sim::hash_string(topic.ns);
  for (const Partition& partition : partitions_of(topic)) {
    world.create_topic(partition.name);
    if (topic.has_healthy_consumer)
      world.add_client(
          consumer({partition.name, "service", "service", sim::SubscriptionType::kShared}, sim::kNever, 0));
    if (topic.subscription) world.add_client(client_of(topic, partition, seed));
    world.add_client(topic.batch_interval_ms > 0 ? cron_producer(topic, partition, seed)
                                                 : connected_producers(topic, partition));
    if (topic.offloader) world.add_client(offloader(*topic.offloader, partition));
  }
}

sim::Client outside_writer(const OutsideGrowth& growth) {
  return [growth](sim::World& world) {
    if (world.now() < growth.start_ms) return growth.start_ms;
    const auto bytes = std::llround(growth.bytes_per_day * kStep / kDay);
    for (auto& bookie : world.bookies().list()) {
      if (growth.is_ledgers) {
        bookie.add(bytes, 0, 1);
      } else {
        bookie.add_other_files(bytes);
      }
    }
    return world.now() + kStep;
  };
}

// A rolling restart takes less than one simulation step.
void restart_brokers(sim::World& world) {
  for (std::size_t i = 0; i < world.brokers().size(); ++i) {
    world.stop_broker(i);
    world.start_broker(i);
  }
}

void restart_bookies(sim::World& world) {
  for (auto& bookie : world.bookies().list()) bookie.restart(world.now());
}

std::string bytes_text(double bytes) { return format_bytes(std::llround(bytes)); }
std::string duration_text(TimeMs length) { return format_duration(Duration{length}); }

std::string describe_policies(const sim::NamespacePolicies& policies) {
  std::string text;
  if (const auto& retention = policies.retention) {
    text += "; retention";
    if (retention->minutes >= 0) text += " " + duration_text(retention->minutes * 60'000);
    if (retention->megabytes >= 0) text += " " + format_bytes(retention->megabytes << 20) + " per partition";
    if (retention->minutes < 0 && retention->megabytes < 0) text += " unlimited";
  }
  if (policies.ttl_seconds) text += "; TTL " + duration_text(*policies.ttl_seconds * 1000);
  if (policies.quota_bytes) {
    text += fmt::format("; quota {} per partition ({})", format_bytes(*policies.quota_bytes),
                        policies.quota_policy == sim::QuotaPolicy::kEvictBacklog ? "evicts" : "holds producers");
  }
  return text;
}

std::string describe_topic(const ClusterPlan& plan, const TopicPlan& topic) {
  auto text = fmt::format("  {:<12} {:>9}/day x{}", topic.ns, bytes_text(topic.bytes_per_day),
                          topic.policies.write_quorum.value_or(sim::BrokerSettings{}.write_quorum));
  if (topic.partitions > 0) text += fmt::format("; {} partitions", topic.partitions);
  if (topic.small_topics > 0) text += fmt::format("; {} topics", topic.small_topics);
  if (topic.entry_bytes < 1000) text += fmt::format("; entries of {} bytes", topic.entry_bytes);
  if (topic.traffic_growth > 0) text += fmt::format("; traffic grows {:.1f}% per day", 100 * topic.traffic_growth);
  if (topic.batch_interval_ms > 0) text += "; batch every " + duration_text(topic.batch_interval_ms);
  if (topic.daily_swing > 0) text += fmt::format("; daily swing {:.0f}%", 100 * topic.daily_swing);
  if (topic.weekend_share < 1) text += fmt::format("; weekends {:.0f}%", 100 * topic.weekend_share);
  text += describe_policies(topic.policies);
  if (const auto& backfill = topic.backfill) {
    text += fmt::format("; backfill of {} on day {:.1f} for {}", bytes_text(backfill->bytes),
                        plan.day_of(backfill->start_ms), duration_text(backfill->length_ms));
  }
  if (const auto& delayed = topic.delayed) {
    text += fmt::format("; delayed by {} from day {:.1f}", duration_text(delayed->delay_ms),
                        plan.day_of(delayed->start_ms));
  }
  if (const auto& offloader = topic.offloader) {
    text += "; offloaded after " + duration_text(offloader->age_ms);
    if (offloader->fails_ms) text += fmt::format(" until day {:.1f}", plan.day_of(*offloader->fails_ms));
  }
  if (const auto& sub = topic.subscription) {
    text += fmt::format("; {}'{}'", topic.has_healthy_consumer ? "" : "only ", sub->name());
    if (sub->period_ms > 0) {
      const TimeMs next =
          plan.daemon_start_ms + sub->period_ms - (plan.daemon_start_ms - sub->offset_ms) % sub->period_ms;
      text += fmt::format(" due on day {:.1f}", plan.day_of(next));
    }
    if (sub->fails_ms) {
      text += sub->speed > 0 ? fmt::format(" slows to {:.0f}%", 100 * sub->speed) : " stops";
      text += fmt::format(" on day {:.1f}", plan.day_of(*sub->fails_ms));
    }
  }
  return text + "\n";
}

}  // namespace

std::string SubscriptionPlan::name() const {
  if (period_ms > 7 * kDay) return "monthly-invoices";
  if (period_ms > 0) return period_ms > kDay ? "weekly-report" : "nightly-load";
  return speed > 0 ? "enricher" : "crm-sync";
}

const Backfill* ClusterPlan::surge() const {
  for (const TopicPlan& topic : topics) {
    if (topic.backfill && topic.backfill->is_surge) return &*topic.backfill;
  }
  return nullptr;
}

std::int64_t ClusterPlan::capacity_at(std::size_t bookie, TimeMs at) const {
  const double factor = enlargement && at >= enlargement->at_ms ? enlargement->factor : 1;
  return std::llround(static_cast<double>(disk_bytes.at(bookie)) * factor);
}

sim::WorldOptions world_options(const ClusterPlan& plan) {
  sim::WorldOptions options;
  options.seed = plan.seed;
  options.start_ms = plan.created_ms;
  options.step = Duration{kStep};
  options.brokers = plan.brokers;
  options.bookies.clear();
  for (const auto bytes : plan.disk_bytes) options.bookies.push_back({.capacity_bytes = bytes});
  options.bookie_settings = plan.bookie_settings;
  options.bookie_settings.exports_summaries = false;
  options.stripes_ledgers = plan.stripes_ledgers;
  options.entry_header_bytes = plan.entry_header_bytes;
  options.cache_broker_stats = false;  // The cluster does not change between a step and the poll after it.
  return options;
}

void populate(sim::World& world, const ClusterPlan& plan) {
  for (const auto& topic : plan.topics) add_topic(world, topic);
  if (plan.outside) world.add_client(outside_writer(*plan.outside));
  for (const TimeMs at : plan.broker_restarts) world.add_client(sim::run_once(at, restart_brokers));
  for (const TimeMs at : plan.bookie_restarts) world.add_client(sim::run_once(at, restart_bookies));
  if (!plan.enlargement) return;
  world.add_client(sim::run_once(plan.enlargement->at_ms, [plan](sim::World& enlarged) {
    auto& bookies = enlarged.bookies().list();
    for (std::size_t i = 0; i < bookies.size(); ++i) bookies[i].resize(plan.capacity_at(i, enlarged.now()));
  }));
}

std::string describe(const ClusterPlan& plan) {
  constexpr std::array kWeekdays{"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"};
  auto text = fmt::format(
      "Seed {}. The daemon starts on day 0, a {} at {:02}:{:02}. The cluster was created on day {:.1f}.\nDisks:",
      plan.seed, kWeekdays.at(weekday_of(plan.daemon_start_ms)), plan.daemon_start_ms % kDay / kHour,
      plan.daemon_start_ms % kHour / 60'000, plan.day_of(plan.created_ms));
  for (const auto bytes : plan.disk_bytes) text += "  " + format_bytes(bytes);
  text += "\nEvents:\n";
  if (const auto& outside = plan.outside) {
    text += fmt::format("  day {:.1f}: {} start to add {}/day to each bookie\n", plan.day_of(outside->start_ms),
                        outside->is_ledgers ? "orphan ledgers" : "other files", bytes_text(outside->bytes_per_day));
  }
  if (const auto& enlargement = plan.enlargement)
    text +=
        fmt::format("  day {:.1f}: disks are enlarged x{:.2f}\n", plan.day_of(enlargement->at_ms), enlargement->factor);
  for (const TimeMs at : plan.broker_restarts) text += fmt::format("  day {:.1f}: brokers restart\n", plan.day_of(at));
  for (const TimeMs at : plan.bookie_restarts) text += fmt::format("  day {:.1f}: bookies restart\n", plan.day_of(at));
  for (const auto& restart : plan.daemon_restarts) {
    text += fmt::format("  day {:.1f}: the daemon stops for {} and {} its state\n", plan.day_of(restart.stop_ms),
                        duration_text(restart.start_ms - restart.stop_ms), restart.keeps_state ? "keeps" : "loses");
  }
  text += "Topics (weekday traffic, write quorum):\n";
  for (const auto& topic : plan.topics) text += describe_topic(plan, topic);
  return text;
}

}  // namespace tidemark::generated
