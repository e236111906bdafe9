#include "inventory_source.h"

#include <string>
#include <utility>

namespace tidemark::weeks {
namespace {

// The configured service address. Requests to it go to any running broker.
const std::string kService = "pulsar:8080";

constexpr Duration kResponseTime{20};

inventory::Options options_of(Duration interval, Duration abandoned_after) {
  inventory::Options options;
  options.interval = interval;
  options.abandoned_after = abandoned_after;
  return options;
}

inventory::Options with_service_address(inventory::Options options) {
  options.seed = kService;
  return options;
}

}  // namespace

InventorySource::InventorySource(test::FaultyCluster& cluster, test::VirtualClock& clock, Duration interval,
                                 Duration abandoned_after)
    : InventorySource(cluster, clock, options_of(interval, abandoned_after)) {}

InventorySource::InventorySource(test::FaultyCluster& cluster, test::VirtualClock& clock, inventory::Options options)
    : cluster_(cluster), clock_(clock), inventory_(with_service_address(std::move(options)), history_.table()) {}

void InventorySource::restore(history::SavedHistory saved) {
  history_.restore(std::move(saved));
  inventory_.restore_topics();
}

std::shared_ptr<const testing::Poll> InventorySource::poll(TimeMs at, const InjectedFaults& injected,
                                                           FaultInjector& injector) {
  begin_poll(at, injected);
  fetch_topology();
  fetch_broker_stats(injected, injector);
  inventory_.reconcile();
  fetch_topology();
  // Topic requests follow the broker stats with a delay, so the cluster may change in between.
  clock_.advance(std::chrono::seconds{45});
  inspect_topics();
  return testing::end_poll(inventory_);
}

std::shared_ptr<const model::Snapshot> InventorySource::poll_with_bookies(TimeMs at, bool reads_topics) {
  begin_poll(at, {});
  fetch_topology();
  for (const auto& request : inventory_.scheduler().broker_stats_requests()) send(request);
  inventory_.reconcile();
  fetch_bookies();
  if (reads_topics) inspect_topics();
  return inventory_.end_poll();
}

void InventorySource::begin_poll(TimeMs at, const InjectedFaults& injected) {
  clock_.set(at);
  cluster_.advance_to(at);
  now_ = at + injected.skew.count();
  lost_ = injected.lost;
  set_faults(injected);
  inventory_.begin_poll(now_);
}

void InventorySource::set_faults(const InjectedFaults& injected) {
  auto& faults = cluster_.faults();
  faults.clear();
  if (injected.failing_broker) {
    test::FaultRule rule;
    rule.name = cluster_.world().brokers()[*injected.failing_broker].address();
    faults.add(rule);
  }
  if (injected.errors > 0) {
    test::FaultRule rule;
    rule.status = 500;
    rule.path_contains = "/admin/v2/persistent/";
    rule.probability = injected.errors;
    faults.add(rule);
  }
  if (injected.truncated > 0) {
    test::FaultRule rule;
    rule.kind = test::FaultKind::kTruncated;
    rule.probability = injected.truncated;
    faults.add(rule);
  }
}

void InventorySource::send(const inventory::Request& request) {
  auto exchange = request.name == kService ? cluster_.get(request.target, request.path)
                                           : cluster_.get(request.target, request.name, request.path);
  clock_.advance(kResponseTime);
  exchange.at_ms = now_;
  exchange.name = request.name;
  if (lost_) {
    exchange.status = 0;
    exchange.body.clear();
  }
  // Decode errors are expected from injected faults, and Inventory records them itself.
  static_cast<void>(inventory_.ingest(exchange));
}

void InventorySource::fetch_topology() {
  for (auto requests = inventory_.scheduler().topology_requests(); !requests.empty();
       requests = inventory_.scheduler().topology_requests()) {
    for (const auto& request : requests) send(request);
  }
}

void InventorySource::fetch_broker_stats(const InjectedFaults& injected, FaultInjector& injector) {
  bool first = true;
  for (const auto& request : inventory_.scheduler().broker_stats_requests()) {
    send(request);
    if (first && injected.moves_bundle) injector.move_random_bundle(cluster_.world());
    first = false;
  }
}

void InventorySource::fetch_bookies() {
  for (auto requests = inventory_.scheduler().bookie_requests(); !requests.empty();
       requests = inventory_.scheduler().bookie_requests()) {
    for (const auto& request : requests) send(request);
  }
}

void InventorySource::inspect_topics() {
  for (const auto& broker : inventory_.state().topology.brokers()) {
    for (auto requests = inventory_.scheduler().next_inspection(broker); !requests.empty();
         requests = inventory_.scheduler().next_inspection(broker)) {
      for (const auto& request : requests) send(request);
    }
  }
  while (const auto info = testing::next_metadata_request(inventory_)) send(*info);
}

}  // namespace tidemark::weeks
