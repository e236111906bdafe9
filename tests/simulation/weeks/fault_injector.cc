#include "fault_injector.h"

namespace tidemark::weeks {
namespace {

constexpr std::array<std::string_view, kFaults> kNames{
    "outage", "lost_poll", "broker_error", "errors", "truncated", "clock_jump", "unload_storm", "bundle_move", "crash"};
constexpr std::int64_t kMaxSkewMs = 90'000;
constexpr std::int64_t kMaxPhaseMs = 240'000;

}  // namespace

std::string_view name_of(Fault fault) { return kNames.at(static_cast<std::size_t>(fault)); }

FaultInjector::FaultInjector(std::uint64_t seed, const FaultRates& rates)
    : rates_(rates), random_(sim::mix(seed ^ 0x5)), moves_(sim::mix(seed ^ 0x6)) {
  skew_ = Duration{random_.between(-kMaxSkewMs, kMaxSkewMs)};
}

bool FaultInjector::happens(double probability, Fault fault) {
  if (random_.fraction() >= probability) return false;
  ++counts_.at(static_cast<std::size_t>(fault));
  return true;
}

InjectedFaults FaultInjector::next(sim::World& world) {
  InjectedFaults injected;
  injected.phase = Duration{random_.between(0, kMaxPhaseMs)};
  restart_crashed(world);
  if (happens(rates_.outage, Fault::kOutage))
    outage_polls_ = static_cast<int>(random_.between(rates_.min_outage_polls, rates_.max_outage_polls));
  injected.lost = happens(rates_.lost_poll, Fault::kLostPoll);
  if (happens(rates_.broker_error, Fault::kBrokerError))
    injected.failing_broker = random_.next() % world.brokers().size();
  if (happens(rates_.errors, Fault::kErrors)) injected.errors = 0.3;
  if (happens(rates_.truncated, Fault::kTruncated)) injected.truncated = 0.2;
  if (happens(rates_.clock_jump, Fault::kClockJump)) skew_ = Duration{random_.between(-kMaxSkewMs, kMaxSkewMs)};
  injected.skew = skew_;
  injected.moves_bundle = happens(rates_.bundle_move, Fault::kBundleMove);
  if (happens(rates_.unload_storm, Fault::kUnloadStorm)) {
    const auto broker = random_.next() % world.brokers().size();
    for (const auto* topic : world.topics()) {
      if (world.owner_of(*topic) == broker) world.unload(*world.find(topic->name()));
    }
  }
  if (!crashed_ && happens(rates_.crash, Fault::kCrash)) {
    const auto broker = random_.next() % world.brokers().size();
    if (world.brokers()[broker].up()) {
      crashed_ = broker;
      world.stop_broker(broker, false);
    }
  }
  injected.outage = outage_polls_ > 0;
  if (injected.outage) --outage_polls_;
  return injected;
}

void FaultInjector::restart_crashed(sim::World& world) {
  if (!crashed_) return;
  if (!world.brokers()[*crashed_].up()) world.start_broker(*crashed_);
  crashed_.reset();
}

void FaultInjector::move_random_bundle(sim::World& world) {
  const auto topics = world.topics();
  if (topics.empty()) return;
  const auto& topic = *topics[moves_.next() % topics.size()];
  const auto to = (world.owner_of(topic) + 1) % world.brokers().size();
  if (world.brokers()[to].up()) world.move_bundle(topic, to);
}

}  // namespace tidemark::weeks
