#pragma once
// Polls the simulated cluster through the production Inventory, using its request scheduler and JSON decoders but no
// HTTP.

#include <memory>

#include "fault_injector.h"
#include "history/history.h"
#include "poller/inventory/inventory.h"
#include "support/faulty_cluster.h"
#include "support/poll.h"
#include "support/virtual_clock.h"

namespace tidemark::weeks {

class InventorySource {
 public:
  // `cluster` and its `clock` must outlive the source. poll() advances the clock.
  InventorySource(test::FaultyCluster& cluster, test::VirtualClock& clock, Duration interval, Duration abandoned_after);
  // The same with all options. Their `seed` is ignored.
  InventorySource(test::FaultyCluster& cluster, test::VirtualClock& clock, inventory::Options options);

  // Advances the cluster to the time `at` and returns its snapshot. `at` must increase with every call.
  std::shared_ptr<const testing::Poll> poll(TimeMs at, const InjectedFaults& injected, FaultInjector& injector);
  // Like poll(), but injects no faults and also reads the bookies. The topics are in inventory().topics().
  // Without `reads_topics`, the per-topic requests stay queued, as in a poll that runs out of time.
  std::shared_ptr<const model::Snapshot> poll_with_bookies(TimeMs at, bool reads_topics);

  // Replaces history(), and monitors its topics, as a daemon with a state file does. Call before the first poll.
  void restore(history::SavedHistory saved);

  inventory::Inventory& inventory() { return inventory_; }
  // The history whose table the inventory uses. Evaluate inventory().topics() with it, and the result of poll() with
  // another one.
  history::History& history() { return history_; }

 private:
  void begin_poll(TimeMs at, const InjectedFaults& injected);
  void set_faults(const InjectedFaults& injected);
  void send(const inventory::Request& request);
  void fetch_topology();
  void fetch_broker_stats(const InjectedFaults& injected, FaultInjector& injector);
  void fetch_bookies();
  void inspect_topics();

  test::FaultyCluster& cluster_;
  test::VirtualClock& clock_;
  history::History history_;
  inventory::Inventory inventory_;
  TimeMs now_ = 0;  // Poll time on Tidemark's skewed clock.
  bool lost_ = false;
};

}  // namespace tidemark::weeks
