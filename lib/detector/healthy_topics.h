#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "detector/forecast/growth.h"
#include "history/history.h"
#include "model/results/topic.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// The one shortcut of the evaluation. A topic is healthy if it has no finding, and its consumers are connected and have
// at most the messages in flight. A poll then only updates its totals. It is evaluated again when more than its traffic
// changes, and periodically to refresh the backlog and the rate that its subscriptions show.
//
// The rules do not know about it. tests/simulation/compact compares the results with those of evaluating every topic in
// every poll.
class HealthyTopics {
 public:
  // `before` is the snapshot of the previous poll, or null. The arguments must outlive this object.
  HealthyTopics(const model::Snapshot& snapshot, const model::Snapshot* before, const history::History& history,
                GrowthSum& growth);

  // Carries a topic's history and result over to this poll, and adds it to the growth. Returns false, and changes
  // nothing, if the topic must be evaluated instead.
  bool try_carry_over(topics::TopicRecord& record, topics::Change change);

  // Returns what later polls need to carry over an evaluation that had no findings.
  topics::CarryOver prepare(const model::TopicView& view, const results::Topic& result,
                            const history::Topic& history) const;

 private:
  void find_changed_namespaces(const model::Snapshot& before);
  // True if the topic was in the previous poll, which was recent, and is loaded and has the same policies.
  bool is_unchanged(const topics::TopicRecord& record) const;
  bool has_harmless_traffic(const topics::TopicRecord& record) const;
  bool is_due(const topics::TopicRecord& record) const;

  const model::Snapshot& snapshot_;
  const history::History& history_;
  GrowthSum& growth_;
  std::int64_t min_recorded_bytes_;  // the forecast samples a topic of this size in every poll; 0 if it samples none
  OptionalTime previous_poll_ms_;    // empty if a poll was missed, or the broker settings have changed
  std::set<std::string, std::less<>> changed_namespaces_;
  results::Totals totals_;  // reused for each topic
};

}  // namespace tidemark::detector
