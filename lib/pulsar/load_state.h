#pragma once

#include <cstdint>

#include "pulsar/internal_info.h"

namespace tidemark::pulsar {

enum class LoadHint : std::uint8_t { kLoaded, kUnloaded, kUnknown };

// Infers from stored metadata whether a broker has the topic loaded. A load rewrites the topic's metadata, and a clean
// unload rewrites the metadata of every cursor (observed on Pulsar 2.10, 3.0 and 4.x). Thread-safe.
//
// Returns kUnknown if the topic has no cursors or the metadata has no dates. The result is wrong in two known cases:
//   - The topics of a crashed broker give kLoaded.
//   - A loaded topic gives kUnloaded if the properties of all its subscriptions were updated together, until the next
//     acknowledgement or ledger rollover.
LoadHint infer_load_state(const InternalInfo& info);

}  // namespace tidemark::pulsar
