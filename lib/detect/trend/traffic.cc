#include "detect/trend/traffic.h"

#include <algorithm>
#include <optional>

#include "base/rounded.h"

namespace tidemark::detect {
namespace {

// Returns the mean message size since the topic was loaded, or nullopt if nothing was published.
std::optional<double> bytes_per_message(const model::TopicView& topic) {
  if (topic.messages_in.value_or(0) <= 0 || topic.bytes_in.value_or(0) <= 0) return std::nullopt;
  return static_cast<double>(*topic.bytes_in) / static_cast<double>(*topic.messages_in);
}

// Converts messages per second to bytes per second. Returns 0 for negative or implausibly large rates.
double bytes_of(double rate, double message_size) {
  constexpr double kMaxRate = 1e15;
  const auto bytes = rate * message_size;
  return bytes > 0 && bytes < kMaxRate ? bytes : 0;
}

bool is_writable(const model::BookieView& bookie) { return bookie.status.value_or(1) == 1; }

}  // namespace

bool is_broker_unavailable(const model::Snapshot& snapshot) {
  constexpr Duration kDay{86400000};
  return std::any_of(snapshot.brokers.begin(), snapshot.brokers.end(), [&](const model::BrokerView& broker) {
    return broker.degraded_since_ms != 0 && snapshot.at_ms - broker.degraded_since_ms < kDay.count();
  });
}

bool is_outage(const model::Snapshot& snapshot) {
  if (is_broker_unavailable(snapshot)) return true;
  const auto needed = snapshot.defaults.ensemble.value_or(1);
  // If fewer bookies are known than the ensemble size, assume that the bookie list is incomplete.
  if (static_cast<std::int64_t>(snapshot.bookies.size()) < needed) return false;
  return !snapshot.bookies.empty() &&
         std::count_if(snapshot.bookies.begin(), snapshot.bookies.end(), is_writable) < needed;
}

void observe_traffic(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store) {
  if (is_outage(snapshot)) return;
  double in = 0;
  double out = 0;
  bool known = false;
  for (const auto& topic : snapshot.topics) {
    if (topic->loaded != model::Loaded::kYes) continue;
    known = true;
    const auto message_size = bytes_per_message(*topic).value_or(0);
    in += bytes_of(topic->rate_in, message_size);
    for (const auto& cursor : topic->cursors) out += bytes_of(cursor.rate_out, message_size);
  }
  if (!known) return;
  store.add(kPublished, snapshot.at_ms, rounded(in), thresholds.disk_window);
  store.add(kDispatched, snapshot.at_ms, rounded(out), thresholds.disk_window);
}

}  // namespace tidemark::detect
