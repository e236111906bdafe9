#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "history/history.h"
#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::detect {

// The one shortcut of the evaluation, for clusters with many idle topics. A topic without a backlog or a finding keeps
// its record until its stats or policies change, or it is due.
//
// The rules and the forecast do not know about it. A topic is due in every poll while a timer runs on one of its
// cursors, and after an evaluation that had any effect. tests/simulation/compact compares the results with those of
// evaluating every topic in every poll.
class IdleTopics {
 public:
  // `before` is the snapshot of the previous poll, or null. `snapshot` must outlive this object.
  IdleTopics(const model::Snapshot& snapshot, const model::Snapshot* before, const history::HistoryOptions& options);

  // True if no poll was missed, and neither the broker settings nor any policy in the topic's namespace has changed
  // since the previous poll.
  bool has_same_policies(std::string_view topic) const;

  // Returns when a topic is due, if its evaluation in this poll had no effect. Returns 0 if it is not idle.
  TimeMs due_ms(const model::TopicView& view, const results::Topic& result, const history::Topic& history) const;

 private:
  void find_changed_namespaces(const model::Snapshot& before);

  const model::Snapshot& snapshot_;
  Duration growth_window_;
  bool previous_poll_is_comparable_ = false;
  std::set<std::string, std::less<>> changed_namespaces_;
};

}  // namespace tidemark::detect
