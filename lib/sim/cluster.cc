#include "sim/cluster.h"

namespace tidemark::sim {

SimulatedCluster::SimulatedCluster(const ClusterOptions& options, const Clock& clock)
    : clock_(clock), world_(options.world) {
  add_scenarios(world_, options.scenarios);
}

Reply SimulatedCluster::reply(model::Target target, std::string_view name, const Query& query) {
  world_.advance_to(clock_.now());
  Reply reply;
  if (target == model::Target::kBroker) {
    const auto& brokers = world_.brokers();
    for (std::size_t i = 0; i < brokers.size(); ++i) {
      if (brokers[i].address() != name) continue;
      reply = broker_reply(world_, i, query);
      reply.lost = brokers[i].hangs();
    }
  } else {
    const auto& bookies = world_.bookies().list();
    for (std::size_t i = 0; i < bookies.size(); ++i) {
      if (bookies[i].address() == name) reply = bookie_reply(world_, i, query);
    }
  }
  return reply;
}

model::Exchange SimulatedCluster::get(model::Target target, std::string_view name, std::string_view path) {
  auto response = reply(target, name, Query{path});
  if (response.lost) response = {};
  return {world_.now(), target, std::string(name), std::string(path), response.status, std::move(response.body)};
}

model::Exchange SimulatedCluster::get(model::Target target, std::string_view path) {
  if (target == model::Target::kBookie) return get(target, world_.bookies().list().at(0).address(), path);
  world_.advance_to(clock_.now());
  for (const auto& broker : world_.brokers()) {
    if (broker.up()) return get(target, broker.address(), path);
  }
  return get(target, world_.brokers().at(0).address(), path);
}

std::vector<std::string> SimulatedCluster::broker_names() const {
  std::vector<std::string> names;
  for (const auto& broker : world_.brokers()) names.push_back(broker.address());
  return names;
}

std::vector<std::string> SimulatedCluster::bookie_names() const {
  std::vector<std::string> names;
  for (const auto& bookie : world_.bookies().list()) names.push_back(bookie.address());
  return names;
}

std::string SimulatedCluster::owner_of(std::string_view topic) {
  const auto* found = world_.find(topic);
  return found == nullptr ? std::string{} : world_.brokers()[world_.owner_of(*found)].address();
}

}  // namespace tidemark::sim
