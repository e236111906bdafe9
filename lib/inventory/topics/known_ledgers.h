#pragma once
// A topic's ledgers from the newest of its documents that list them, with the size of the last one where any told it.

#include "model/ledgers.h"
#include "model/snapshot.h"
#include "inventory/topics/topic_cache_entry.h"

namespace tidemark::inventory {

model::Ledgers known_ledgers(const TopicCacheEntry& facts, model::Loaded loaded);

}  // namespace tidemark::inventory
