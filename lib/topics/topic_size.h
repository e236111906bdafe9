#pragma once

#include <cstdint>

namespace tidemark::topics {

// The properties of a topic that decide how much memory it takes. All are 0 while only its name is known.
struct TopicSize {
  std::uint32_t objects = 0;            // the topic and its subscriptions; see MemoryBudget::object_count_for_name()
  std::uint32_t possible_findings = 0;  // subscriptions that have a finding, or will get one if nothing changes
  std::uint32_t ledgers = 0;            // the length of the topic's complete ledger list; 0 if none is kept
  std::uint32_t packed_bytes = 0;       // the memory of the packed responses, history and results, with all copies
};

}  // namespace tidemark::topics
