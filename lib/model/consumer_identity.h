#pragma once

#include <map>
#include <string>

#include "base/time.h"

namespace tidemark::model {

// What a broker reports about the client behind a consumer. A string is empty if it was not reported.
struct ConsumerIdentity {
  std::string name;
  std::string address;
  std::string client_version;
  std::string role;
  std::map<std::string, std::string> metadata;
  TimeMs seen_ms = 0;  // when the consumer was last seen connected

  bool operator==(const ConsumerIdentity&) const = default;
};

}  // namespace tidemark::model
