#pragma once
// The values that both topic stats and broker stats report. Sizes are in bytes.

#include <algorithm>
#include <cstdint>

#include "sim/broker/topic.h"
#include "sim/responses/java_json.h"

namespace tidemark::sim {

// Both overloads return the average message size in the last simulation step, or 0 if nothing was published.
inline double average_message_size(const Publisher& publisher) {
  return publisher.published_last_step > 0 ? static_cast<double>(publisher.rate.entry_bytes) : 0.0;
}
inline double average_message_size(const Topic& topic) {
  if (topic.published_last_step() <= 0) return 0;
  return static_cast<double>(topic.bytes_last_step()) / static_cast<double>(topic.published_last_step());
}

// Returns the subscription's `type` field, which is "None" until a consumer connects after the topic was loaded.
inline const char* type_name(const SimSubscription& subscription) {
  return subscription.has_dispatcher ? name_of(subscription.requested_type) : "None";
}

// The messages and bytes that the broker sent to consumers.
struct Dispatched {
  double messages = 0;
  double bytes = 0;
};

// Returns the messages and bytes dispatched to all of the topic's subscriptions in the last simulation step.
inline Dispatched dispatched_last_step(const Topic& topic) {
  Dispatched total;
  for (const auto& sub : topic.subscriptions()) {
    total.messages += static_cast<double>(sub->sent_last_step);
    total.bytes += static_cast<double>(sub->bytes_last_step);
  }
  return total;
}

struct ConsumerTotals {
  std::int64_t unacked = 0;
  TimeMs last_consumed_ms = 0;
  TimeMs last_acked_ms = 0;
};

inline ConsumerTotals consumer_totals(const SimSubscription& subscription) {
  ConsumerTotals totals;
  for (const auto& consumer : subscription.consumers) {
    totals.unacked += consumer.unacked;
    totals.last_consumed_ms = std::max(totals.last_consumed_ms, consumer.consumed_ms);
    totals.last_acked_ms = std::max(totals.last_acked_ms, consumer.acked_ms);
  }
  return totals;
}

inline void write_consumer_metadata(JavaJson& json, const SimConsumer& consumer) {
  json.key("metadata").begin_object();
  if (!consumer.team.empty()) json.member("team", consumer.team);
  json.end_object();
}

}  // namespace tidemark::sim
