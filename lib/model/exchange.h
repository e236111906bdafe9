#pragma once
// One HTTP request and its response. Live polling, recordings and the simulator all deliver their data in this form.

#include <optional>
#include <string>

#include "base/time.h"

namespace tidemark::model {

// The kind of server to which a request is sent.
enum class Target { kBroker, kBookie };

inline const char* name_of(Target target) { return target == Target::kBroker ? "broker" : "bookie"; }

// One HTTP request to a broker or bookie, and its response.
struct Exchange {
  TimeMs at_ms = 0;  // start time of the poll that sent the request
  Target target = Target::kBroker;
  std::string name;                   // "host:port" of the broker or bookie
  std::string path;                   // request path including the query string
  int status = 0;                     // HTTP status; 0 if no response was received
  std::string body;                   // response body; empty if it was decoded while streaming
  std::optional<Duration> took = {};  // request duration; empty if not measured
  bool timed_out = false;
  // True if Tidemark was requesting each topic separately, because the brokers' bulk statistics were unavailable.
  bool per_topic = false;
  // The remaining members are not saved in recordings.
  std::string reason = {};   // the explanation in an error response; empty if it has none
  std::string error = {};    // why no response was received, with the URL
  bool too_large = false;    // the response exceeded poll.max_response_bytes
  bool was_refused = false;  // the server's host rejected the connection
};

}  // namespace tidemark::model
