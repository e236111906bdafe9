#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/exchange.h"
#include "sim/cluster.h"

namespace tidemark::test {

// A simulated cluster that tests can query without HTTP. Not thread-safe.
class TestCluster : public sim::SimulatedCluster {
 public:
  using SimulatedCluster::SimulatedCluster;

  // Sends a GET request to the broker or bookie `name`. The status is 0 if that node is down, unknown or hangs.
  model::Exchange get(model::Target target, std::string_view name, std::string_view path) {
    auto response = reply(target, name, sim::Query{path});
    if (response.lost) response = {};
    return {world().now(), target, std::string(name), std::string(path), response.status, std::move(response.body)};
  }

  // Sends a GET request to the first running broker, or to the first bookie.
  model::Exchange get(model::Target target, std::string_view path) {
    if (target == model::Target::kBookie) return get(target, world().bookies().list().at(0).address(), path);
    advance_to(clock().now());
    for (const auto& broker : world().brokers()) {
      if (broker.up()) return get(target, broker.address(), path);
    }
    return get(target, world().brokers().at(0).address(), path);
  }

  std::vector<std::string> broker_names() const {
    std::vector<std::string> names;
    for (const auto& broker : world().brokers()) names.push_back(broker.address());
    return names;
  }

  // Returns the address of the broker that owns `topic`, or "" for an unknown topic.
  std::string owner_of(std::string_view topic) {
    const auto* found = world().find(topic);
    return found == nullptr ? std::string{} : world().brokers()[world().owner_of(*found)].address();
  }
};

// Returns the true state of every existing subscription that a simulated client created.
inline std::vector<sim::GroundTruth> ground_truth(const sim::World& world) {
  std::vector<sim::GroundTruth> result;
  result.reserve(world.ground_truths().size());
  for (const auto& [key, recorded] : world.ground_truths()) {
    const auto* topic = world.find(key.first);
    const auto* subscription = topic == nullptr ? nullptr : topic->find(key.second);
    if (subscription == nullptr) continue;
    auto& truth = result.emplace_back(recorded);
    truth.topic = key.first;
    truth.subscription = key.second;
    truth.connected = !subscription->consumers.empty();
  }
  return result;
}

// Acknowledges the next `entries` unacknowledged entries of a subscription, which must exist.
inline void ack_next(sim::Topic& topic, std::string_view subscription, std::int64_t entries, TimeMs now) {
  for (const auto& run : topic.find(subscription)->cursor.next_unacked(topic.ledger(), entries))
    topic.ack_range(subscription, run.from, run.to, now);
}

}  // namespace tidemark::test
