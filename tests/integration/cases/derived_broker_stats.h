#pragma once
// Builds a broker-stats/topics response from per-topic `stats` responses. The field mapping comes from comparing the
// responses of real brokers, independently of Tidemark's decoders.

#include <map>
#include <string>
#include <string_view>

namespace tidemark::cases {

// Converts one topic's `stats`. Returns an empty string if `stats` is not a JSON object.
std::string to_broker_stats_topic(std::string_view stats);

// Builds the complete response from a map of topic name to JSON object.
std::string broker_stats_response(const std::map<std::string, std::string>& topics);

// Returns `text` as a quoted JSON string.
std::string json_text(std::string_view text);

}  // namespace tidemark::cases
