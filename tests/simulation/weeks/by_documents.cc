#include "by_documents.h"

#include <string>

namespace tidemark::weeks {
namespace {

// What the configured URL names: whichever broker is up.
const std::string kService = "pulsar:8080";

constexpr Duration kAnswerTakes{20};

inventory::Options options_of(Duration interval) {
  inventory::Options options;
  options.seed = kService;
  options.interval = interval;
  return options;
}

}  // namespace

ByDocuments::ByDocuments(sim::SimulatedCluster& cluster, sim::VirtualClock& clock, Duration interval)
    : cluster_(cluster), clock_(clock), inventory_(options_of(interval)) {}

std::shared_ptr<const model::Snapshot> ByDocuments::poll(TimeMs at, const InjectedFaults& weather, Sky& sky) {
  clock_.set(at);
  cluster_.advance_to(at);
  now_ = at + weather.skew.count();
  lost_ = weather.lost;
  set_faults(weather);
  inventory_.begin_poll(now_);
  topology();
  sweeps(weather, sky);
  inventory_.reconcile();
  topology();
  // The topics' own documents come later than the sweep, sometimes after the world has moved on.
  clock_.advance(std::chrono::seconds{45});
  suspects();
  return inventory_.end_poll();
}

void ByDocuments::set_faults(const InjectedFaults& weather) {
  auto& faults = cluster_.faults();
  faults.clear();
  if (weather.failing_broker) {
    sim::FaultRule rule;
    rule.name = cluster_.world().brokers()[*weather.failing_broker].address();
    faults.add(rule);
  }
  if (weather.errors > 0) {
    sim::FaultRule rule;
    rule.status = 500;
    rule.path_contains = "/admin/v2/persistent/";
    rule.probability = weather.errors;
    faults.add(rule);
  }
  if (weather.truncated > 0) {
    sim::FaultRule rule;
    rule.kind = sim::FaultKind::kTruncated;
    rule.probability = weather.truncated;
    faults.add(rule);
  }
}

void ByDocuments::ask(const inventory::Request& ask) {
  auto exchange =
      ask.name == kService ? cluster_.get(ask.target, ask.path) : cluster_.get(ask.target, ask.name, ask.path);
  clock_.advance(kAnswerTakes);
  exchange.at_ms = now_;
  exchange.name = ask.name;
  if (lost_) {
    exchange.status = 0;
    exchange.body.clear();
  }
  // A document that is no good is one of the faults; the survey has noted it.
  static_cast<void>(inventory_.ingest(exchange));
}

void ByDocuments::topology() {
  for (auto asks = inventory_.scheduler().topology_requests(); !asks.empty();
       asks = inventory_.scheduler().topology_requests()) {
    for (const auto& one : asks) ask(one);
  }
}

void ByDocuments::sweeps(const InjectedFaults& weather, Sky& sky) {
  bool first = true;
  for (const auto& one : inventory_.scheduler().broker_stats_requests()) {
    ask(one);
    if (first && weather.moves_a_bundle) sky.move_a_bundle(cluster_.world());
    first = false;
  }
}

void ByDocuments::suspects() {
  for (const auto& broker : inventory_.state().topology.brokers()) {
    for (auto asks = inventory_.scheduler().next_inspection(broker); !asks.empty();
         asks = inventory_.scheduler().next_inspection(broker)) {
      for (const auto& one : asks) ask(one);
    }
  }
  while (const auto info = inventory_.scheduler().next_metadata_request()) ask(*info);
}

}  // namespace tidemark::weeks
