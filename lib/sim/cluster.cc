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

}  // namespace tidemark::sim
