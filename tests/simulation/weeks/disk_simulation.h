#pragma once
// Polls and evaluates one cluster of the `year` simulation. Admin API latency, read cache counters, quotas and bookie
// loss are added directly to the snapshots.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "disk_scenarios.h"
#include "fault_injector.h"
#include "history/history.h"
#include "inventory_source.h"
#include "simulation/age_check.h"
#include "support/evaluate.h"

namespace tidemark::weeks {

class DiskSimulation {
 public:
  DiskSimulation(std::uint64_t seed, Leak leak);

  // Receives the time and the results of each poll.
  using PollCallback = std::function<void(TimeMs at, const results::Evaluation& evaluation)>;
  void run(int days, const PollCallback& on_poll);

  // Continues like a daemon that starts now without a state file.
  void forget_history() { history_ = history::History(); }

  std::int64_t polls() const { return polls_; }
  // Returns the time and description of each confirmed age that exceeded the true age.
  const std::vector<std::pair<TimeMs, std::string>>& age_violations() const { return age_violations_; }

 private:
  bool leak_started() const;
  void add_policies(testing::Poll& snapshot) const;
  void add_bookies(testing::Poll& snapshot);
  model::BookieView view_of(const sim::SimBookie& bookie, TimeMs now) const;
  void advance_read_cache(std::size_t bookie, model::ReadCache& cache) const;
  void add_latencies(testing::Poll& snapshot) const;
  static void add_markers(testing::Poll& snapshot);

  std::uint64_t seed_;
  Leak leak_;
  test::VirtualClock clock_{kYearBegins};
  test::FaultyCluster cluster_;
  sim::World& world_ = cluster_.world();
  FaultInjector injector_;
  history::History history_;
  detector::Thresholds thresholds_;
  detector::Patterns patterns_;
  InventorySource source_{cluster_, clock_, kPollInterval, thresholds_.abandoned_after};
  std::vector<model::ReadCache> caches_;  // One entry per bookie.
  testing::AgeCheck ages_;
  std::vector<std::pair<TimeMs, std::string>> age_violations_;
  std::int64_t polls_ = 0;
};

}  // namespace tidemark::weeks
