#pragma once
// Decides when to inspect a topic, that is, when to request its stats and internalStats. Inspections cost broker CPU,
// so the interval for an unchanged backlog without consumers grows from 1 to 6 hours by default.

#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "base/time.h"
#include "poller/inventory/options.h"
#include "topics/topic_record.h"

namespace tidemark::inventory {

// How often a topic's statistics are requested, depending on its condition. Lowering the `abandoned_after` or
// `stuck_after` threshold below its default shortens the intervals.
struct RefreshIntervals {
  RefreshIntervals(Duration abandoned_after, Duration stuck_after);

  // The request interval for a topic with a subscription that has neither consumers nor a backlog.
  Duration no_consumer;
  // The initial request interval for a backlog without consumers. It doubles up to max_for_idle_backlog while no cursor
  // moves.
  Duration min_for_idle_backlog;
  Duration max_for_idle_backlog;
  Duration large;  // the longest request interval for a large topic; see TopicRecord::is_large()
  // The request interval for a topic with an anomaly, such as acknowledgement holes or a consumer that looks stuck.
  Duration anomaly;
  // The longest unacknowledged_span_seconds() that counts as messages in flight, and not as an anomaly.
  Duration max_in_flight;
  Duration info;  // the shortest interval between internal-info requests for a topic
  // The interval between internal-info requests for an unloaded topic. It can be long, because the topic changes only
  // while it is loaded, and broker stats show every loaded topic.
  Duration unloaded;
  // The longest request interval for a topic with TopicRecord::has_subscription_warning.
  Duration with_warning = max_for_idle_backlog;
};

// Selects a topic's RefreshIntervals. If detect.overrides lowers `abandoned_after` on the topic, the
// intervals are derived from the lowest such value. Immutable.
class IntervalsByTopic {
 public:
  explicit IntervalsByTopic(const Options& options);

  const RefreshIntervals& for_topic(const topics::TopicRecord& entry) const {
    for (const auto& [selector, intervals] : override_intervals_) {
      if (selector.matches_topic(entry.name)) return intervals;
    }
    return default_intervals_;
  }

 private:
  RefreshIntervals default_intervals_;
  std::vector<std::pair<config::Selector, RefreshIntervals>>
      override_intervals_;  // for lowered thresholds, shortest first
};

// True if a subscription of the topic has a warning, and it is time to read its properties again.
bool is_warning_due(const topics::TopicRecord& entry, TimeMs now, const RefreshIntervals& intervals);

// Returns the topics for which `is_second` is false and true in turns, so that neither kind waits for the other.
std::vector<topics::TopicRecord*> take_turns(std::span<topics::TopicRecord* const> entries,
                                             const std::function<bool(const topics::TopicRecord&)>& is_second);

// Schedules the topic's stats and internalStats requests if `force` is set. For a topic that looks unhealthy, also
// schedules them if its condition got worse or its refresh interval has elapsed.
void schedule_after_broker_stats(topics::TopicRecord& entry, bool force, TimeMs now, const RefreshIntervals& intervals);

// Call after a topic's stats response. Sets the time until its stats and internalStats are requested again.
void schedule_after_inspection(topics::TopicRecord& entry, TimeMs now, const RefreshIntervals& intervals);

// Sets the time until the topic's next internal-info request.
void schedule_after_info(topics::TopicRecord& entry, TimeMs now, const RefreshIntervals& intervals);

}  // namespace tidemark::inventory
