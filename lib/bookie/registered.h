#pragma once
// Decodes GET /api/v1/bookie/list_bookies: the writable or read-only bookies that are registered in the metadata store.
// Any bookie can serve the list, so it also shows whether an unreachable bookie is still registered.

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace tidemark::bookie {

// Returns the bookie IDs, by default "host:port" with the data port. Fails if the body is not such a list.
Result<std::vector<std::string>> decode_registered(std::string_view body);

}  // namespace tidemark::bookie
