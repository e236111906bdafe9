#include "detect/trend/traffic.h"

#include <algorithm>
#include <optional>

#include "base/rounded.h"
#include "model/reachable_bookies.h"

namespace tidemark::detect {
namespace {

bool is_writable(const model::BookieView& bookie) { return bookie.status.value_or(1) == 1; }

// Returns the bytes per second written to all bookies since the last poll, or nullopt if a bookie's rate is unknown.
std::optional<double> observe_writes(const model::Snapshot& snapshot, history::TimeSeriesStore& store) {
  double sum = 0;
  bool known = !snapshot.bookies.empty();
  for (const auto& bookie : model::reachable_bookies(snapshot)) {
    if (!bookie.logs.written_bytes) return std::nullopt;
    const auto name = "written " + bookie.name;
    const auto* before = store.find(name);
    const auto bytes = *bookie.logs.written_bytes;
    known = known && before != nullptr && before->last_ms() < snapshot.at_ms && before->last_value() <= bytes;
    if (known)
      sum += 1000 * static_cast<double>(bytes - before->last_value()) /
             static_cast<double>(snapshot.at_ms - before->last_ms());
    store.add(name, snapshot.at_ms, bytes, snapshot.interval);
  }
  return known ? std::optional(sum) : std::nullopt;
}

// Returns true if a broker is unavailable or too few bookies are writable. Consumers then disconnect and producers
// retry, so the reported rates are misleading.
bool is_outage(const model::Snapshot& snapshot) {
  if (is_broker_unavailable(snapshot)) return true;
  const auto needed = snapshot.defaults.ensemble.value_or(1);
  // If fewer bookies are known than the ensemble size, assume that the bookie list is incomplete.
  if (static_cast<std::int64_t>(snapshot.bookies.size()) < needed) return false;
  return !snapshot.bookies.empty() &&
         std::count_if(snapshot.bookies.begin(), snapshot.bookies.end(), is_writable) < needed;
}

}  // namespace

bool is_broker_unavailable(const model::Snapshot& snapshot) {
  constexpr Duration kDay{86400000};
  return std::any_of(snapshot.brokers.begin(), snapshot.brokers.end(), [&](const model::BrokerView& broker) {
    return broker.degraded_since_ms != 0 && snapshot.at_ms - broker.degraded_since_ms < kDay.count();
  });
}

void observe_traffic(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                     const Thresholds& thresholds, history::TimeSeriesStore& store) {
  if (!snapshot.scope.is_whole_cluster()) {
    const auto written = observe_writes(snapshot, store);
    if (written && !is_outage(snapshot))
      store.add(kPublished, snapshot.at_ms, rounded(*written), thresholds.disk_window);
    return;
  }
  if (is_outage(snapshot)) return;
  const auto& all = evaluation.totals().topics;
  if (all.loaded == 0) return;
  store.add(kPublished, snapshot.at_ms, rounded(all.published_bytes_per_second), thresholds.disk_window);
  store.add(kDispatched, snapshot.at_ms, rounded(all.dispatched_bytes_per_second), thresholds.disk_window);
}

}  // namespace tidemark::detect
