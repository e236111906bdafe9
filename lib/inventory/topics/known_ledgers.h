#pragma once
// Determines a topic's ledgers from its newest cached responses, including the size of the last ledger if known.

#include "inventory/topics/topic_cache_entry.h"
#include "model/ledgers.h"
#include "model/snapshot.h"

namespace tidemark::inventory {

model::Ledgers known_ledgers(const TopicCacheEntry& entry, const TopicResponses& responses, model::Loaded loaded);

}  // namespace tidemark::inventory
