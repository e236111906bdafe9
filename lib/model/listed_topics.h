#pragma once
// Inconsistencies between a namespace's topic list, its partitioned topics, stored metadata and loaded topics.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/time.h"

namespace tidemark::model {

// A kind of inconsistency in a namespace's topic list.
enum class ListFault : std::uint8_t {
  kNoPartitions,        // none of a partitioned topic's partitions is listed
  kMissingPartition,    // a partition is not listed although other partitions of the topic are
  kNoPartitionedTopic,  // a partition is listed but its partitioned topic is not
  kNoMetadata,          // a listed topic had no stored metadata in two consecutive checks
  kNotListed,           // a topic is loaded on a broker but is missing from the topic list
  kExcessPartition,     // a listed partition is beyond the partition count of its topic
};
inline constexpr std::array kListFaults{ListFault::kNoPartitions,       ListFault::kMissingPartition,
                                        ListFault::kNoPartitionedTopic, ListFault::kNoMetadata,
                                        ListFault::kNotListed,          ListFault::kExcessPartition};

// Result of one consistency check of a namespace's topic lists.
struct ListCheckResult {
  static constexpr std::size_t kMaxNames = 1000;  // maximum topic names stored per kind of inconsistency

  TimeMs at_ms = 0;
  // Sorted names of the affected topics, with one list per kind of inconsistency (ListFault).
  std::array<std::vector<std::string>, kListFaults.size()> names;

  // Returns the names of the topics that have this inconsistency.
  std::vector<std::string>& topics_with(ListFault fault) { return names.at(static_cast<std::size_t>(fault)); }
  const std::vector<std::string>& topics_with(ListFault fault) const {
    return names.at(static_cast<std::size_t>(fault));
  }
};

}  // namespace tidemark::model
