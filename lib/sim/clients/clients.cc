#include "sim/clients/clients.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/clients/client_context.h"

namespace tidemark::sim {

Client run_once(TimeMs at, const std::function<void(World&)>& action) {
  return [=](World& world) {
    if (world.now() < at) return at;
    action(world);
    return kNever;
  };
}

Client steady_service(const SubscriptionSpec& spec, int consumers, Duration restart_every, std::uint64_t seed,
                      bool durable) {
  return make_topic_client(spec, seed, [=](const ClientContext& c) -> TimeMs {
    if (c.connected()) return c.disconnect_until(c.now + c.random.between(60'000, 300'000));
    if (!durable) c.spec.subscription = spec.subscription + c.random.letters(10, kHexDigits);
    c.subscribe(Start::kLatest, CreatedBy::kClient, durable);
    c.connect_many(consumers, kServiceSubnet);
    return c.now + restart_every.count() + c.random.between(0, restart_every.count() / 2);
  });
}

Client pod_deployment(const std::string& topic, const std::string& app, int replicas, Duration deploy_every,
                      std::uint64_t seed) {
  return make_topic_client({topic, "", "pod_live"}, seed,
                           [=, pods = std::vector<std::string>()](const ClientContext& c) mutable {
                             for (const auto& pod : std::exchange(pods, {})) {
                               c.spec.subscription = pod;
                               c.truth().scenario = "pod_leftover";
                               c.abandon();
                             }
                             const std::string prefix = app + '-' + c.random.letters(10, kPodLetters) + '-';
                             for (int i = 0; i < replicas; ++i) {
                               c.spec.subscription = pods.emplace_back(prefix + c.random.letters(5, kPodLetters));
                               c.connect(pods.back(), kTemporarySubnet);
                             }
                             return c.next_time_with_jitter(deploy_every);
                           });
}

Client cursor_resetting_job(const SubscriptionSpec& spec, Duration every, OptionalTime stops, std::uint64_t seed) {
  return make_topic_client(spec, seed, [=](const ClientContext& c) -> TimeMs {
    if (const auto* subscription = c.subscription()) {
      // The job commits a position slightly before the end of the topic and never moves backwards.
      const std::int64_t read = c.topic.ledger().end_index() - c.random.between(0, 20);
      c.topic.reset_cursor(c.spec.subscription, std::max(subscription->cursor.mark_delete_index(), read), c.at);
    }
    c.subscribe(Start::kLatest, CreatedBy::kAdmin);
    return c.disconnect_until(c.now + every.count(), stops);
  });
}

Client periodic_job(const SubscriptionSpec& spec, Duration period, Duration offset, Duration duration,
                    OptionalTime stops, std::uint64_t seed) {
  return make_topic_client(spec, seed, [=, last_end = TimeMs{0}](const ClientContext& c) mutable -> TimeMs {
    auto& truth = c.truth();
    truth.period = period;
    if (c.subscription() == nullptr) {
      c.subscribe();
    } else if (!c.connected()) {
      c.connect(c.spec.subscription, kServiceSubnet);
      return c.now + duration.count();
    } else if (truth.runs++ > 0) {
      truth.longest_pause = std::max(truth.longest_pause, Duration{c.at - last_end});
    }
    last_end = c.at;
    const Duration next = ((Duration{c.now} - offset) / period + 1) * period + offset;
    return c.disconnect_until(next.count() + c.random.between(0, std::min<TimeMs>(period.count() / 48, 1'800'000)),
                              stops);
  });
}

Client one_shot_consumer(const SubscriptionSpec& spec, const OneShotSchedule& plan, std::uint64_t seed) {
  return make_topic_client(spec, seed, [=](const ClientContext& c) -> TimeMs {
    if (c.now < plan.at) return plan.at;
    if (c.connected()) {
      c.abandon();
      if (plan.unsubscribes) c.topic.unsubscribe(c.spec.subscription, c.at);
      return plan.repeat_every ? c.now + plan.repeat_every->count() : kNever;
    }
    if (plan.repeat_every) c.spec.subscription = spec.subscription + '-' + c.random.letters(8, kHexDigits);
    const auto mode = plan.entries_per_minute > 0 ? AckMode::kRateLimited : AckMode::kAll;
    c.connect(spec.subscription, kTemporarySubnet, mode, plan.entries_per_minute);
    return c.now + plan.duration.count();
  });
}

Client stop_publishers(const std::string& topic, TimeMs at, std::optional<Duration> unload_after) {
  return make_topic_client({topic}, 0, [=](const ClientContext& c) -> TimeMs {
    if (c.now < at) return at;
    if (c.topic.publishers().empty()) {
      c.world.unload(c.topic);
      return kNever;
    }
    c.topic.remove_publishers();
    return unload_after ? c.now + unload_after->count() : kNever;
  });
}

Client cluster_operator(Duration restart_every, Duration unload_every, std::uint64_t seed) {
  return [=, random = Random(seed), next_restart = TimeMs{0}, next_unload = TimeMs{0}, broker = std::size_t{0},
          stopped = false](World& world) mutable {
    const TimeMs now = world.now();
    if (next_restart == 0) {
      const auto first_due = [now](Duration every) { return every.count() > 0 ? now + every.count() : kNever; };
      next_restart = first_due(restart_every);
      next_unload = first_due(unload_every);
    }
    if (now >= next_unload) {
      if (const auto topics = world.topics(); !topics.empty()) {
        const auto& chosen = *topics[random.next() % topics.size()];
        world.move_bundle(chosen, world.owner_of(chosen));
      }
      next_unload = now + unload_every.count() + random.between(0, unload_every.count() / 2);
    }
    if (now < next_restart) return std::min(next_restart, next_unload);
    if (std::exchange(stopped, false)) {
      world.start_broker(broker++);
      next_restart = now + 300'000;  // Wait five minutes before stopping the next broker.
    } else if (broker >= world.brokers().size()) {
      broker = 0;
      next_restart = now + restart_every.count();
    } else {
      world.stop_broker(broker);
      stopped = true;
      next_restart = now + 120'000;
    }
    return std::min(next_restart, next_unload);
  };
}

}  // namespace tidemark::sim
