#pragma once
// Whether anything refers to a ledger: what its own metadata names, held against the documents of that. Pure.

#include <cstdint>
#include <optional>
#include <vector>

#include "inventory/topics/topic_cache_entry.h"
#include "model/stored_ledgers.h"

namespace tidemark::inventory {

// What was read of one topic; documents from before `since_ms` may show a reference and prove none missing.
struct LedgerReferences {
  TimeMs since_ms = 0;
  std::vector<const TopicCacheEntry*> facts;                  // its own; of a schema its partitions', too
  bool gone = false;                                          // no list, no sweep and no metadata has it
  const std::vector<std::int64_t>* schema_ledgers = nullptr;  // read since; null: were not
};

// Empty: something refers to it.
std::optional<model::Unreferenced> why_loose(const model::StoredLedger& ledger, const LedgerReferences& papers);

}  // namespace tidemark::inventory
