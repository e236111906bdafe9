#pragma once
// Tells a request that asks for more than this instance monitors where to look. Thread-safe.

#include <optional>
#include <string>
#include <string_view>

#include "model/snapshot.h"
#include "model/states.h"

namespace tidemark::web {

// What a request asks for. An empty member means all.
struct RequestScope {
  std::string_view ns = {};
  std::string_view topic = {};
  std::optional<model::Level> level = {};
};

// Returns sentences that say which part of `scope` this instance does not monitor, and which shard does.
// Returns nullopt if this instance monitors all of `scope`, so that an empty result means that nothing exists.
std::optional<std::string> describe_unmonitored(const model::Snapshot& snapshot, const RequestScope& scope);

}  // namespace tidemark::web
