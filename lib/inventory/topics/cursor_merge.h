#pragma once

#include <vector>

#include "inventory/topics/assemble.h"
#include "inventory/topics/topic_cache_entry.h"
#include "model/snapshot.h"

namespace tidemark::inventory {

// Merges the cursors from all cached responses of a topic, sorted by name. A cursor exists if it appears in the newest
// response that could list it. Broker stats that lack a cursor are treated as one stats period old.
std::vector<model::CursorView> merge_cursors(const TopicCacheEntry& topic, model::Loaded loaded,
                                             const AssembleContext& context);

}  // namespace tidemark::inventory
