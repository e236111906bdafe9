#pragma once
// Base class for code that adds topics and clients to a simulated cluster. Each instance has its own random generator.

#include <chrono>
#include <cstdint>
#include <string>

#include "sim/broker/topic.h"
#include "sim/clients/clients.h"
#include "sim/random.h"
#include "sim/scenarios/scenarios.h"
#include "sim/world.h"

namespace tidemark::sim {

class ScenarioBuilder {
 protected:
  ScenarioBuilder(World& world, std::uint64_t seed) : world_(world), random_(seed) {}

  static constexpr TimeMs kDay = 86'400'000;

  // Returns the full name of the topic `local` in the namespace `ns`.
  static std::string make_topic_name(const std::string& ns, const std::string& local) {
    return "persistent://" + ns + '/' + local;
  }

  // Returns a random time in the 12 hours that start `number` days from now.
  TimeMs random_time_on_day(std::int64_t number) { return world_.now() + number * kDay + random_.between(0, kDay / 2); }

  // Creates a topic with one publisher and, if `live` is true, a healthy subscription. Returns the full topic name.
  std::string create_topic_with_traffic(const std::string& ns, const std::string& local, const PublishRate& rate,
                                        bool live = true) {
    const std::string name = make_topic_name(ns, local);
    auto& topic = world_.create_topic(name);
    add_random_publisher(topic, rate);
    if (live) add_steady_service({name, "live", "live", SubscriptionType::kShared}, 2);
    return name;
  }

  // Connects a publisher with a random name and address to `topic`.
  void add_random_publisher(Topic& topic, const PublishRate& rate) {
    topic.add_publisher(
        world_.settings().cluster + '-' + std::to_string(random_.between(0, 99)) + '-' +
            std::to_string(next_producer_++),
        "/10.10.0." + std::to_string(random_.between(1, 254)) + ":41" + std::to_string(random_.between(100, 999)), rate,
        world_.operation_time(topic));
  }

  PublishRate random_rate(double min_per_minute, double max_per_minute) {
    PublishRate rate{.per_minute = min_per_minute + (max_per_minute - min_per_minute) * random_.fraction(),
                     .entry_bytes = random_.between(400, 3000),
                     .daily_variation = 0.2 + 0.6 * random_.fraction()};
    return rate;
  }

  // Adds a healthy service that stays connected to the subscription, except for rare restarts.
  void add_steady_service(const SubscriptionSpec& spec, int consumers, bool durable = true) {
    add(steady_service(spec, consumers, std::chrono::hours{24 * 11}, random_.next(), durable));
  }

  void add(Client client) { world_.add_client(std::move(client)); }

  World& world_;
  Random random_;

 private:
  int next_producer_ = 0;
};

}  // namespace tidemark::sim
