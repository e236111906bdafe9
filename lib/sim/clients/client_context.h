#pragma once
// Helpers for writing simulated clients.

#include <fmt/format.h>

#include <utility>

#include "sim/clients/clients.h"
#include "sim/random.h"
#include "sim/world.h"

namespace tidemark::sim {

// Each kind of simulated consumer has its own subnet. These values are the second octet of its IP address.
inline constexpr int kServiceSubnet = 20;
inline constexpr int kTemporarySubnet = 30;

// The data passed to a simulated client each time it runs. Changes to `spec` and `random` persist between runs.
struct ClientContext {
  World& world;
  Topic& topic;
  SubscriptionSpec& spec;
  Random& random;
  TimeMs now = world.now();                 // Current simulated time, used to schedule the client's next run.
  TimeMs at = world.operation_time(topic);  // Timestamp for the client's operations: `now` with per-topic jitter.

  SimSubscription* subscription() const { return topic.find(spec.subscription); }
  GroundTruth& truth() const { return world.find_or_add_ground_truth(spec.topic, spec.subscription); }
  bool connected() const { return subscription() != nullptr && !subscription()->consumers.empty(); }

  // Returns a random time between 0.5 and 1.5 intervals from now.
  TimeMs next_time_with_jitter(Duration interval) const {
    return now + interval.count() / 2 + random.between(0, interval.count());
  }

  void subscribe(Start start = Start::kLatest, CreatedBy by = CreatedBy::kClient, bool durable = true) const {
    topic.subscribe(spec.subscription, spec.type, start, at, by, durable);
    truth().scenario = spec.scenario;
  }

  // Connects a consumer with a random address, creating the subscription if needed.
  void connect(const std::string& name, int subnet, AckMode mode = AckMode::kAll, std::int64_t per_minute = 0) const {
    subscribe();
    const auto block = random.between(0, 31);
    const auto host = random.between(1, 254);
    const auto address = fmt::format("/10.{}.{}.{}:{}", subnet, block, host, random.between(32'768, 60'999));
    topic.connect(
        spec.subscription,
        {.name = name, .address = address, .team = spec.team, .ack_mode = mode, .entries_per_minute = per_minute}, at);
    truth().next_run_ms.reset();
  }

  void connect_many(int consumers, int subnet, AckMode mode = AckMode::kAll) const {
    for (int i = 0; i < consumers; ++i) connect(random.letters(5, kHexDigits), subnet, mode);
  }

  void disconnect() const {
    while (connected()) topic.disconnect(spec.subscription, std::string(subscription()->consumers.front().name), at);
  }

  // Disconnects all consumers and marks the subscription as abandoned. Returns kNever, so the client never runs again.
  TimeMs abandon() const {
    disconnect();
    truth().abandoned_since = at;
    truth().next_run_ms.reset();
    return kNever;
  }

  // Disconnects all consumers and returns `next` as the client's next run time. If `next` is at or after the client's
  // end time `stops`, abandons the subscription and returns kNever.
  TimeMs disconnect_until(TimeMs next, OptionalTime stops = {}) const {
    if (next >= stops.value_or(kNever)) return abandon();
    disconnect();
    truth().next_run_ms = next;
    return next;
  }
};

// Creates a simulated client for the topic in `spec`. `run` performs the client's next action and returns when to call
// it again. The client stops when the topic is deleted.
inline Client make_topic_client(SubscriptionSpec spec, std::uint64_t seed,
                                const std::function<TimeMs(const ClientContext&)>& run) {
  return [run, current = std::move(spec), random = Random(seed)](World& world) mutable {
    auto* topic = world.find(current.topic);
    return topic == nullptr ? kNever : run({world, *topic, current, random});
  };
}

}  // namespace tidemark::sim
