#pragma once
// Entry point of the simulator: a Pulsar cluster that follows a clock and handles admin API requests in memory. Not
// thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/exchange.h"
#include "sim/responses/request_handler.h"
#include "sim/scenarios/scenarios.h"
#include "sim/world.h"

namespace tidemark::sim {

class SimulatedCluster {
 public:
  // The clock must outlive the cluster and start at or after options.world.start_ms.
  SimulatedCluster(const ClusterOptions& options, const Clock& clock);
  virtual ~SimulatedCluster() = default;

  // Advances the simulation to `now`. reply() does this automatically, using the clock's time.
  void advance_to(TimeMs now) { world_.advance_to(now); }

  // Sends a request to the broker or bookie `name`, such as "broker-0:8080". The status is 0 if that node is down or
  // unknown. Tests override reply() to inject faults.
  virtual Reply reply(model::Target target, std::string_view name, const Query& query);

  World& world() { return world_; }
  const World& world() const { return world_; }
  const Clock& clock() const { return clock_; }

 private:
  const Clock& clock_;
  World world_;
};

}  // namespace tidemark::sim
