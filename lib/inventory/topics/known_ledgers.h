#pragma once
// A topic's ledgers from the newest of its documents that list them, with the size of the last one where any told it.

#include "inventory/topics/topic_cache_entry.h"
#include "model/ledgers.h"
#include "model/snapshot.h"

namespace tidemark::inventory {

model::Ledgers known_ledgers(const TopicCacheEntry& facts, model::Loaded loaded);

}  // namespace tidemark::inventory
