#pragma once

#include <cstddef>
#include <deque>
#include <set>
#include <string>

#include "poller/inventory/cluster_state.h"

namespace tidemark::inventory {

// Selects the topics to read when broker stats are unavailable: all topics in rotation, each at most once per poll.
class TopicSweep {
 public:
  // `state` must outlive the sweep.
  explicit TopicSweep(ClusterState& state) : state_(state) {}

  // Refills the queue for a new poll: first the topics that were never read, then the rest, resuming where the previous
  // poll stopped. Topics that are due for a warning take every second place. If broker stats are available, no sweep is
  // needed and the queue is left empty.
  void rebuild();
  // Removes the next topic. Requires a queue that is not empty.
  const topics::TopicRecord& next();
  const std::deque<topics::TopicRecord*>& queue() const { return queue_; }

  // Whether to request the stats or internalStats of a topic, given the responses for it in this poll.
  bool should_request(const pulsar::Route& route) const;

 private:
  ClusterState& state_;
  std::deque<topics::TopicRecord*> queue_;
  std::string last_topic_;
  std::set<const topics::TopicRecord*> out_of_turn_;  // queued early for a warning; they do not advance the rotation
};

}  // namespace tidemark::inventory
