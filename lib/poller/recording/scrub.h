#pragma once
// Removes client addresses, roles, passwords and client metadata from responses before they are recorded.

#include <string>
#include <string_view>

#include "base/result.h"
#include "pulsar/paths.h"

namespace tidemark::recording {

// Returns `json` with its sensitive fields emptied. A broker or bookie configuration keeps only the keys that Tidemark
// decodes. Fails if `json` is malformed, or if a list endpoint did not return a list of strings. Thread-safe.
Result<std::string> scrub(pulsar::Endpoint endpoint, std::string_view json);

}  // namespace tidemark::recording
