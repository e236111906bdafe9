#pragma once
// Decodes GET /schemas/{topic}/metadata (Pulsar 4.0+). The request does not load the topic.

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace tidemark::pulsar {

// Returns the IDs of the ledgers that store the topic's schema versions. An empty body means that there is no schema.
Result<std::vector<std::int64_t>> decode_schema_metadata(std::string_view body);

}  // namespace tidemark::pulsar
