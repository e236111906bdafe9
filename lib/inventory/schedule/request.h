#pragma once

#include <string>

#include "model/exchange.h"
#include "pulsar/paths.h"

namespace tidemark::inventory {

// An HTTP GET request. The collect module sends it and returns the result as a model::Exchange.
struct Request : pulsar::Route {
  model::Target target = model::Target::kBroker;
  std::string name;  // "host:port" of the broker or bookie
  std::string path;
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

// Describes a request that did not return HTTP 200.
inline std::string describe_failure(const model::Exchange& exchange) {
  if (exchange.status == 0) return exchange.path + " did not respond";
  return exchange.path + " returned HTTP " + std::to_string(exchange.status);
}

}  // namespace tidemark::inventory
