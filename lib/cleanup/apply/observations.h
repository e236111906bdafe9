#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "base/result.h"
#include "cleanup/apply/cluster_reader.h"
#include "cleanup/apply/live_topic.h"
#include "cleanup/apply/namesakes.h"
#include "plan/plan.h"

namespace tidemark::cleanup {

// Everything that a dry run needs to decide on the removals from one topic. An error is kept like any other result.
struct ObservedTopic {
  std::set<const plan::PlannedRemoval*> removals;     // those for which it was read
  std::optional<LiveTopic> topic;                     // empty if its metadata or its policies could not be read
  std::optional<Error> error;                         // also set if its positions, consumers or messages could not
  std::map<std::string_view, Error> function_errors;  // by subscription
};

// What the runs of one plan have read. Dry runs that share it read each topic once, and then decide from memory. A run
// that removes subscriptions needs its own, and uses only the namesakes. Not thread-safe.
class Observations {
 public:
  // `plan` must outlive this object, and its members must not move.
  explicit Observations(const plan::Plan& plan) : namesakes_(plan) {}

  Namesakes& namesakes() { return namesakes_; }

  // Reads the topic that all `removals` belong to, unless it has been read for all of them. Loads no partition.
  void read_topic(ClusterReader& cluster, const plan::Removals& removals);
  // read_topic() must have read it.
  ObservedTopic& topic(std::string_view name) { return topics_.at(name); }

 private:
  Namesakes namesakes_;
  std::map<std::string_view, ObservedTopic> topics_;
};

}  // namespace tidemark::cleanup
