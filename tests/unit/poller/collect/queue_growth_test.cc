#include <algorithm>
#include <chrono>

#include "poller/inventory/options.h"
#include "unit/poller/collect/simulated_cluster.h"

namespace queue_growth_test {

using namespace std::chrono_literals;
using namespace tidemark;
using collect::QueueKind;
using testing::SimulatedCluster;

constexpr collect::RequestLimits kScanLimits{
    .stats_in_flight = 2, .stats_per_second = 500, .metadata_per_second = 500, .max_stats_in_flight = 16};

TEST_CASE("queue growth: only a command with the setting auto may send more than at first") {
  inventory::Options options;
  CHECK(options.max_stats_in_flight() == 2);
  options.is_awaited = true;
  CHECK(options.stats_in_flight() == 2);
  CHECK(options.max_stats_in_flight() == 16);
  options.memory = inventory::MemoryBudget::for_command(/*process_bytes=*/64 << 20);
  CHECK(options.max_stats_in_flight() == 2);
  options.memory = {};
  options.requests_in_flight = 3;
  CHECK(options.stats_in_flight() == 3);
  CHECK(options.max_stats_in_flight() == 3);
}

TEST_CASE("queue growth: a scan reaches its rate limit on a distant broker") {
  SimulatedCluster cluster;
  cluster.client.set_limits(kScanLimits);
  cluster.queue_kind = GENERATE(QueueKind::kStats, QueueKind::kOther);
  cluster.latency_without_topic = 30ms;
  cluster.add(1000, {.latency = 30ms});
  const Duration took = cluster.scan();
  CHECK(took >= 2s);
  CHECK(took < 3s);
  CHECK(cluster.most_in_flight <= kScanLimits.max_stats_in_flight);
  CHECK(cluster.missed() == 0);
}

TEST_CASE("queue growth: the queue without a rate limit does not grow for a nearby broker") {
  SimulatedCluster cluster;
  cluster.client.set_limits(kScanLimits);
  cluster.queue_kind = QueueKind::kOther;
  cluster.add(1000, {.latency = 2ms});
  cluster.scan();
  CHECK(cluster.most_in_flight == kScanLimits.stats_in_flight);
}

TEST_CASE("queue growth: a grown queue shrinks when the broker slows down") {
  SimulatedCluster cluster;
  cluster.client.set_limits(kScanLimits);
  cluster.queue_kind = GENERATE(QueueKind::kStats, QueueKind::kOther);
  cluster.latency_without_topic = 30ms;
  cluster.add(1000, {.latency = 30ms});
  int most_in_flight_while_slow = 0;
  cluster.overload = [&](Duration at, int in_flight) {
    if (at > 6s) most_in_flight_while_slow = std::max(most_in_flight_while_slow, in_flight);
    return at > 1s ? 800ms : 0ms;
  };
  cluster.scan();
  CHECK(cluster.most_in_flight >= 12);
  CHECK(most_in_flight_while_slow >= 1);
  CHECK(most_in_flight_while_slow <= 2);
  CHECK(cluster.missed() == 0);
}

}  // namespace queue_growth_test
