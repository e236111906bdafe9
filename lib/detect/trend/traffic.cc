#include "detect/trend/traffic.h"

#include <algorithm>
#include <optional>

#include "base/rounded.h"

namespace tidemark::detect {
namespace {

// Of this load; empty where nothing was published in it.
std::optional<double> bytes_per_message(const model::TopicView& topic) {
  if (topic.messages_in.value_or(0) <= 0 || topic.bytes_in.value_or(0) <= 0) return std::nullopt;
  return static_cast<double>(*topic.bytes_in) / static_cast<double>(*topic.messages_in);
}

// Of a rate of messages. What no topic takes or sends is no rate.
double bytes_of(double rate, double each) {
  constexpr double kMost = 1e15;
  const auto bytes = rate * each;
  return bytes > 0 && bytes < kMost ? bytes : 0;
}

bool takes_writes(const model::BookieView& bookie) { return bookie.status.value_or(1) == 1; }

}  // namespace

bool is_broker_away(const model::Snapshot& snapshot) {
  constexpr Duration kDay{86400000};
  return std::any_of(snapshot.brokers.begin(), snapshot.brokers.end(), [&](const model::BrokerView& broker) {
    return broker.degraded_since_ms != 0 && snapshot.at_ms - broker.degraded_since_ms < kDay.count();
  });
}

bool is_outage(const model::Snapshot& snapshot) {
  if (is_broker_away(snapshot)) return true;
  const auto needed = snapshot.defaults.ensemble.value_or(1);
  if (static_cast<std::int64_t>(snapshot.bookies.size()) < needed) return false;  // the list is not the cluster's
  return !snapshot.bookies.empty() &&
         std::count_if(snapshot.bookies.begin(), snapshot.bookies.end(), takes_writes) < needed;
}

void observe_traffic(const model::Snapshot& snapshot, const Thresholds& limits, history::TimeSeriesStore& figures) {
  if (is_outage(snapshot)) return;
  double in = 0;
  double out = 0;
  bool known = false;
  for (const auto& topic : snapshot.topics) {
    if (topic->loaded != model::Loaded::kYes) continue;
    known = true;
    const auto each = bytes_per_message(*topic).value_or(0);
    in += bytes_of(topic->rate_in, each);
    for (const auto& cursor : topic->cursors) out += bytes_of(cursor.rate_out, each);
  }
  if (!known) return;
  figures.add(kPublished, snapshot.at_ms, rounded(in), limits.disk_window);
  figures.add(kDispatched, snapshot.at_ms, rounded(out), limits.disk_window);
}

}  // namespace tidemark::detect
