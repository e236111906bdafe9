#pragma once

#include <set>
#include <string>
#include <string_view>

#include "history/history.h"
#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::detect {

// Decides when a topic can keep its verdicts from the previous poll instead of being evaluated. That requires all of
// these:
//
//   - Its policies and the broker settings are unchanged, and no poll was missed.
//   - Its broker stats are unchanged, or only its traffic changed.
//   - Its last evaluation, under those same conditions, changed neither its cursor history nor its verdicts.
//   - It is healthy, and no timer is running on its cursors. See has_steady_cursors().
//
// If the traffic changed, the caller must still update the topic-level history and the traffic totals.
//
// tests/simulation/compact compares the results with those of evaluating every topic in every poll.
class RowReuse {
 public:
  // `before` is the snapshot of the previous poll, or null. The arguments must outlive this object.
  RowReuse(const model::Snapshot& snapshot, const model::Snapshot* before, const history::HistoryOptions& options);

  // True if no poll was missed, and neither the broker settings nor any policy in the topic's namespace has changed
  // since the previous poll.
  bool has_same_settings_and_no_poll_gap(std::string_view topic) const;

  // True if all cursors are healthy and caught up, and only broker-wide stats describe the topic. Neither the passing
  // of time nor a change in traffic can then change the cursors' states.
  bool has_steady_cursors(const results::Topic& topic, const history::Topic& history) const;

  // True if compute_topic_traffic() can compute the topic's size and rates from broker stats alone, without a full
  // evaluation.
  bool broker_stats_determine_totals(const results::Topic& result) const;

  // True if the topic's storage grew by more than its producers published. Such a topic must be evaluated even if all
  // its cursors are healthy, so that growth_without_publishers can report it.
  bool has_unexplained_growth(const history::TopicHistory& history) const {
    return history.growth.unexplained_growth(growth_window_).has_value();
  }

  // Returns the time until which polls need not update the topic's history, provided that its broker stats stay the
  // same. Returns 0 if the next poll must update the history.
  TimeMs valid_until(const history::TopicHistory& history) const {
    return history.growth.result_valid_until(growth_window_);
  }

 private:
  void find_changed_namespaces(const model::Snapshot& before);

  const model::Snapshot& snapshot_;
  Duration growth_window_;
  bool previous_poll_is_comparable_ = false;
  std::set<std::string, std::less<>> changed_namespaces_;
};

}  // namespace tidemark::detect
