#pragma once

#include <string>
#include <string_view>

#include "sim/responses/request_handler.h"
#include "sim/world.h"

namespace tidemark::sim {

// Returns the limits of the recorded brokers: a ledger rolls over as soon as it has 20 entries.
inline LedgerLimits twenty_entries_per_ledger() { return {.max_entries = 20, .min_rollover_age = Duration{0}}; }

// A simulated cluster with two brokers and no topics.
struct EmptyWorld {
  static constexpr TimeMs kStart = 1'700'000'040'000;

  static WorldOptions options() {
    WorldOptions result;
    result.start_ms = kStart;
    result.brokers = 2;
    return result;
  }

  // Adds a topic that receives 30 messages per minute.
  Topic& add_busy_topic(const std::string& name) {
    auto& topic = world.create_topic(name);
    topic.add_publisher("p", "/10.0.0.1:1", {.per_minute = 30}, world.operation_time(topic));
    return topic;
  }

  Reply get(std::string_view path, std::size_t broker = 0) { return broker_reply(world, broker, {path}); }
  std::string broker_stats(std::size_t broker) { return get("/admin/v2/broker-stats/topics", broker).body; }

  World world{options()};
};

}  // namespace tidemark::sim
