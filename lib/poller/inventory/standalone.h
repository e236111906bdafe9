#pragma once

#include <span>
#include <string>

#include "model/namespace_view.h"

namespace tidemark::inventory {

// True if the cluster is Pulsar standalone and its bookies run inside the broker's process. Such a bookie has no HTTP
// port, so it can be neither monitored nor compacted. `bookie_ids` and `brokers` are the brokers' lists. Thread-safe.
bool has_only_embedded_bookies(const model::BrokerDefaults& defaults, std::span<const std::string> bookie_ids,
                               std::span<const std::string> brokers);

}  // namespace tidemark::inventory
