#pragma once
// Reduces a response to what Tidemark's decoders read, before it is recorded. Anything else could be a secret. The
// consumers' addresses, roles and metadata are read, but are not recorded either.

#include <string>
#include <string_view>

#include "base/result.h"
#include "pulsar/paths.h"

namespace tidemark::recording {

// Returns the recorded form of a response as a JSON value. For Endpoint::kBrokerStats, `body` is one topic. Fails if
// `body` does not have the endpoint's format. Thread-safe.
Result<std::string> scrub(pulsar::Endpoint endpoint, std::string_view body);

}  // namespace tidemark::recording
