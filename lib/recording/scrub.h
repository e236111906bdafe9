#pragma once
// Removes client addresses, roles, passwords and client metadata from responses before they are recorded.

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "pulsar/paths.h"
#include "recording/anonymous_names.h"

namespace tidemark::recording {

// Returns `json` with its sensitive fields emptied. A broker or bookie configuration keeps only the keys that Tidemark
// decodes. Fails if `json` is malformed, or if a list endpoint did not return a list of strings. Thread-safe.
Result<std::string> scrub(pulsar::Endpoint endpoint, std::string_view json);

// True for the broker and bookie configuration endpoints, whose responses contain secrets.
bool is_configuration_endpoint(pulsar::Endpoint endpoint);

// Returns the kind of names that `endpoint` lists, or nullopt if its response is not a list of names.
std::optional<NameKind> kind_listed_by(pulsar::Endpoint endpoint);

}  // namespace tidemark::recording
