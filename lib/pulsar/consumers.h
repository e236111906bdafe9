#pragma once

#include <map>
#include <string>
#include <string_view>

namespace tidemark::pulsar {

// Maps subscription names to a consumer in the form of model::encode_consumer().
using EncodedConsumers = std::map<std::string, std::string>;

// Returns the longest-connected consumer of each subscription that has one. `json` is one topic of the broker stats, or
// a topic stats response. Only the latter has the role, since Pulsar 4.0. The result is empty if `json` is malformed.
// This is separate from the other decoders because consumers change rarely, and most polls can skip it. Thread-safe.
EncodedConsumers decode_consumers(std::string_view json);

}  // namespace tidemark::pulsar
