#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "model/results/evaluation.h"

namespace tidemark::results {

// Finds the topics, namespaces and owning teams that store the most data. Not thread-safe.
class StorageRanking {
 public:
  static constexpr std::size_t kLargestTopics = 20;

  // Adds the stored bytes to the totals of the teams that own them. Call once for each partition or non-partitioned
  // topic.
  void add_owners(const StorageOwners& owners, const StoredBytes& stored);
  // Adds the topic to the ranking if it is among the largest. Call once per topic, with the sum of its partitions.
  void add_topic(std::string_view name, const StoredBytes& stored);
  // Returns all of Storage except the disks and the notes. The totals of `evaluation` must be complete.
  Storage finish(const Evaluation& evaluation) &&;

 private:
  std::map<std::string, StoredBytes, std::less<>> owners_;
  std::vector<StorageShare> topics_;  // largest first
  std::int64_t min_topic_bytes_ = 0;  // a topic must be larger than this to enter `topics_`
};

}  // namespace tidemark::results
