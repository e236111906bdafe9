#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "cleanup/apply/cluster_reader.h"
#include "model/snapshot.h"
#include "plan/plan.h"

namespace tidemark::cleanup {

// Compares the storage that removals should free with what the brokers delete. Not thread-safe.
class StorageMeter {
 public:
  // Records the removal of `subscriptions` from `topic`. `frees` is the storage that the removal is predicted to free.
  // `before` and `topic` describe the state before the removal.
  void add(const model::Snapshot& before, const model::TopicView& topic,
           const std::set<std::string_view>& subscriptions, const model::FreedStorage& frees);

  // Measures one topic with metadata that was read after its last removal. nullopt means that the topic is gone.
  void observe(const std::string& topic, const std::optional<pulsar::InternalInfo>& stored);

  // Measures how much the brokers have deleted so far. Returns true once every topic that can be measured has freed at
  // least its predicted bytes.
  bool measure(ClusterReader& cluster);

  model::FreedStorage predicted() const;
  model::FreedStorage freed() const;  // as of the last measure()

 private:
  struct Topic {
    std::map<std::int64_t, model::Ledger> released;  // closed ledgers that only the removed subscriptions needed, by ID
    // The size of a scalable topic before the removals. Such a topic lists no ledgers, so the drop in size is measured
    // instead. Cleared once the predicted bytes are freed.
    std::optional<std::int64_t> size_before;
    model::FreedStorage predicted;
    model::FreedStorage freed;
  };

  void measure_topic(ClusterReader& cluster, const std::string& name);

  std::map<std::string, Topic> topics_;
};

}  // namespace tidemark::cleanup
