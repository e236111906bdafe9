#pragma once

#include <vector>

#include "inventory/topics/assemble.h"
#include "inventory/topics/topic_cache_entry.h"
#include "model/snapshot.h"

namespace tidemark::inventory {

// Merges the cursors from all cached responses of a topic, sorted by name. A cursor exists if it appears in the newest
// response that could list it. Broker stats that lack a cursor are treated as one stats period old.
// Replaces `view.cursors`; `view.loaded` must be set.
void merge_cursors(const TopicCacheEntry& topic, const TopicResponses& responses, const AssembleContext& context,
                   model::TopicView& view);

}  // namespace tidemark::inventory
