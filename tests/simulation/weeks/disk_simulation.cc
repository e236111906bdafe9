#include "disk_simulation.h"

#include <utility>

#include "sim/random.h"

namespace tidemark::weeks {
namespace {

constexpr TimeMs kHourMs = 3'600'000;
constexpr Duration kFirstCheck{std::chrono::minutes{10}};  // Delay until a started bookie reports disk usage.
constexpr std::size_t kThrashingBookie = 0;
constexpr std::size_t kLostBookie = 2;
constexpr std::size_t kSlowBroker = 1;

}  // namespace

DiskSimulation::DiskSimulation(std::uint64_t seed, Leak leak)
    : seed_(seed),
      leak_(leak),
      cluster_({world_options(seed, leak), sim::Scenarios::none()}, clock_),
      injector_(seed),
      patterns_(*detector::Patterns::compile({})),
      caches_(world_.bookies().list().size(), model::ReadCache{0, 0, 0, 0}) {
  add_disk_scenario(world_, leak);
}

bool DiskSimulation::leak_started() const { return world_.now() >= kYearBegins + kLeakDay * kDayMs; }

void DiskSimulation::run(int days, const PollCallback& on_poll) {
  for (std::int64_t i = 1; i <= days * (kDayMs / kPollInterval.count()); ++i) {
    const TimeMs at = kYearBegins + i * kPollInterval.count();
    const auto injected = injector_.next(world_);
    if (injected.outage) {
      world_.advance_to(at);
      continue;
    }
    ++polls_;
    const auto seen = source_.poll(at, injected, injector_);
    testing::Poll snapshot = *seen;
    add_policies(snapshot);
    add_bookies(snapshot);
    add_latencies(snapshot);
    if (leak_ == Leak::kMarkers && leak_started()) add_markers(snapshot);
    const auto evaluation = testing::evaluate(snapshot, history_, patterns_, thresholds_);
    history_.evict_expired(snapshot.at_ms);
    const auto reports = testing::age_reports(evaluation);
    for (const auto& violation : ages_.check(world_, reports, {at, injected.skew, injected.fails_requests()}))
      age_violations_.emplace_back(at, violation.text());
    on_poll(at, evaluation);
  }
}

void DiskSimulation::add_policies(testing::Poll& snapshot) const {
  // The quotas exist only in the snapshot. Dating them after the topic stats keeps those from overriding them.
  for (auto& [name, ns] : snapshot.namespaces) ns.quota_since_ms = sim::kNever;
  snapshot.namespaces[kQuotaNamespace].quota =
      model::BacklogQuota{kQuotaBytes, false, std::nullopt, false, true, false};
  const auto leaking = snapshot.namespaces.find(kLeakingNamespace);
  if (leaking == snapshot.namespaces.end()) return;
  auto& ns = leaking->second;
  // The TTL exists only in the snapshot, so the simulated broker expires nothing.
  if (leak_ == Leak::kExpiry) ns.ttl_seconds = kTtlSeconds;
  if (leak_ == Leak::kPinned) {
    ns.quota = model::BacklogQuota{std::nullopt, false, kAgeQuotaSeconds, false, false, true};
  }
  if (leak_ != Leak::kReplication) return;
  ns.policies_at_ms = snapshot.at_ms;
  ns.replication_clusters = {snapshot.cluster};
  if (world_.now() < kYearBegins + kUnlistedDay * kDayMs) ns.replication_clusters.emplace_back("west");
}

// Adds the data that Tidemark would read from the bookies' metrics and admin API.
void DiskSimulation::add_bookies(testing::Poll& snapshot) {
  snapshot.bookies.clear();
  const auto& bookies = world_.bookies().list();
  for (std::size_t i = 0; i < bookies.size(); ++i) {
    auto view = view_of(bookies[i], snapshot.at_ms);
    advance_read_cache(i, caches_[i]);
    view.read_cache = caches_[i];
    if (leak_ == Leak::kLost && leak_started() && i == kLostBookie) {
      view.reachable = false;
      view.status = -1;
    }
    snapshot.bookies.push_back(std::move(view));
  }
}

model::BookieView DiskSimulation::view_of(const sim::SimBookie& bookie, TimeMs now) const {
  model::BookieView view;
  view.name = bookie.address();
  view.reachable = true;
  view.status = bookie.writable() ? 1 : 0;
  view.status_since_ms = now;
  view.capacity_bytes = bookie.options().capacity_bytes;
  if (world_.now() - bookie.started_ms() >= kFirstCheck.count()) {
    view.dir_usage_ratio["_ledgers"] = bookie.usage_percent() / 100;
  }
  if (bookie.active_bytes() > 0) view.live_bytes = bookie.active_bytes();
  view.logs.reclaimed_bytes = bookie.reclaimed_bytes();
  view.logs.collections = bookie.gc_run_count();
  return view;
}

// Advances the read cache counters by one poll. A nightly catch-up read causes many misses but is healthy.
void DiskSimulation::advance_read_cache(std::size_t bookie, model::ReadCache& cache) const {
  constexpr std::int64_t kSeconds = kPollInterval.count() / 1000;
  constexpr std::int64_t kAhead = 100;  // Entries per read-ahead batch.
  const bool thrashes = leak_ == Leak::kThrash && leak_started() && bookie == kThrashingBookie;
  const bool night = world_.now() / kHourMs % 24 == 3;
  const std::int64_t misses = kSeconds * (thrashes ? 500 : night ? 300 : 2);
  *cache.misses += misses;
  *cache.fills += misses;
  *cache.entries += misses * kAhead;
  *cache.hits += thrashes ? misses / 2 : misses * kAhead * 9 / 10;
}

// Sets admin API latencies. Healthy brokers have a single slow poll in one of every 25 hours.
void DiskSimulation::add_latencies(testing::Poll& snapshot) const {
  const auto hour = snapshot.at_ms / kHourMs;
  const auto quarter = static_cast<std::uint64_t>(snapshot.at_ms % kHourMs / kPollInterval.count());
  for (std::size_t i = 0; i < snapshot.brokers.size(); ++i) {
    auto& broker = snapshot.brokers[i];
    if (!broker.reachable) continue;
    const auto hash = sim::mix(seed_ ^ static_cast<std::uint64_t>(hour) ^ i << 7);
    const bool pause = hash % 25 == 0 && hash / 25 % 4 == quarter;
    const bool slow = leak_ == Leak::kSlowBroker && leak_started() && i == kSlowBroker;
    const auto usual = sim::mix(hash ^ quarter) % 40;
    broker.latency_p90_ms = slow || pause ? 1500 : 20 + static_cast<std::int64_t>(usual);
  }
}

// Halves a topic's published bytes so that the rest of its growth looks like broker markers.
void DiskSimulation::add_markers(testing::Poll& snapshot) {
  for (auto& topic : snapshot.topics) {
    if (topic->name != kBusyTopic) continue;
    auto marked = std::make_shared<model::TopicView>(*topic);
    if (marked->bytes_in) *marked->bytes_in /= 2;
    topic = std::move(marked);
  }
}

}  // namespace tidemark::weeks
