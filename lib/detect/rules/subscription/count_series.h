#pragma once
// The time series of subscription counts, which exist per topic, namespace and tenant.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "detect/rules/rule_state.h"
#include "model/states.h"

namespace tidemark::detect {

// The numbers of subscriptions without and with a consumer.
inline constexpr SeriesTable kIdleCount{"idle"};
inline constexpr SeriesTable kConnectedCount{"connected"};

// A topic needs this many idle subscriptions to get its own time series. This saves memory.
inline constexpr std::int64_t kMinIdlePerTopic = 3;
// Counts are exported to Prometheus and read from it for this many topics, those with the most idle subscriptions.
inline constexpr std::size_t kMaxCountedTopics = 200;

// Returns the name of the series for the topic, namespace or tenant `name`.
inline std::string count_series(const SeriesTable& table, model::Level level, std::string_view name) {
  return table.name(model::name_of(level)).append(" ").append(name);
}

}  // namespace tidemark::detect
