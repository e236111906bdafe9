#pragma once
// Renders admin API response bodies with the fields and types of Pulsar 4.0.7. tests/unit/sim/response_schema_test.cc
// compares them with responses from a real broker.

#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace tidemark::sim {

class JavaJson;
class Topic;
class World;

// Renders /admin/v2/broker-stats/topics for the loaded topics that `broker` owns.
std::string broker_stats_response(World& world, std::size_t broker);

// These functions render the admin API responses for one topic. `earliest` corresponds to the query parameter
// getEarliestTimeInBacklog.
std::string stats_response(const Topic& topic, const std::string& owner, TimeMs now, bool earliest = false,
                           std::int64_t quota_bytes = -1);
std::string internal_stats_response(const Topic& topic);
std::string internal_info_response(const Topic& topic, TimeMs now);
std::string partitioned_internal_info_response(const World& world, const std::string& parent, TimeMs now);

std::string policies_response(const World& world, const std::string& ns);
std::string runtime_configuration_response(const World& world);
std::string bookies_response(const World& world);
std::string list_response(const std::vector<std::string>& items);
// Renders the body of an admin API error: {"reason": "..."}.
std::string admin_error_body(std::string_view reason);

// Writes the `replication` field, which is the same in topic stats and broker stats.
void write_replication(JavaJson& json, const Topic& topic);

// Formats a timestamp without trailing zeros, for example "2026-11-29T21:43:13.91Z".
std::string java_time(TimeMs at);

// Formats a timestamp with nanoseconds. The digits below a millisecond are derived from `salt`.
std::string java_nano_time(TimeMs at, std::string_view salt);

}  // namespace tidemark::sim
