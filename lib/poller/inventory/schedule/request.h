#pragma once

#include <algorithm>
#include <array>
#include <string>

#include "model/exchange.h"
#include "pulsar/paths.h"

namespace tidemark::inventory {

// An HTTP GET request. The collect library sends it and returns the result as a model::Exchange.
struct Request : pulsar::Route {
  model::Target target = model::Target::kBroker;
  std::string name;  // "host:port" of the broker or bookie
  std::string path;
  bool is_optional = false;  // if true, the request gets one attempt, with a short timeout
};

inline Request topic_request(pulsar::Endpoint endpoint, const std::string& broker, std::string_view topic,
                             pulsar::PolicyQuery query = pulsar::PolicyQuery::kLocal) {
  return {pulsar::topic_route(endpoint, topic), model::Target::kBroker, broker,
          pulsar::topic_path(topic, endpoint, query)};
}

// Whether the response grows with the number of topics, and is therefore decoded as it arrives.
inline bool is_streamed(pulsar::Endpoint endpoint) {
  using pulsar::Endpoint;
  return endpoint == Endpoint::kBrokerStats || endpoint == Endpoint::kLoadedTopics || endpoint == Endpoint::kTopics;
}

// Whether the response describes the subscriptions of one topic.
inline bool reads_subscriptions(pulsar::Endpoint endpoint) {
  using pulsar::Endpoint;
  return endpoint == Endpoint::kStats || endpoint == Endpoint::kInternalStats || endpoint == Endpoint::kInternalInfo ||
         endpoint == Endpoint::kSegmentLayout || endpoint == Endpoint::kSegmentStats;
}

// Whether an internal-info response can mean that the topic does not exist. Brokers then return HTTP 500 instead of
// 404, usually without a reason.
inline bool may_mean_topic_not_found(int status, const std::string& reason) {
  constexpr std::array kNotFoundPhrases{"NotFound", "not found", "NoNode", "not exist"};
  const auto is_in_reason = [&](const char* phrase) { return reason.find(phrase) != std::string::npos; };
  if (status != 500) return status == 404;
  return reason.empty() || std::ranges::any_of(kNotFoundPhrases, is_in_reason);
}

// Describes a request that did not return HTTP 200.
inline std::string describe_failure(const model::Exchange& exchange) {
  if (exchange.status == 0) return exchange.path + " did not respond";
  return exchange.path + " returned HTTP " + std::to_string(exchange.status);
}

}  // namespace tidemark::inventory
