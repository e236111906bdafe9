#pragma once
// Calculates the future size of a topic from its results::TopicProjection. On any later day, a topic holds the larger
// of what retention keeps and its largest backlog. All functions are pure.

#include "model/results/forecast.h"

namespace tidemark::detector {

// A future time interval. Both ends are in days from now.
struct DayRange {
  double after = 0;
  double until = 0;
};

// Returns the predicted size of a backlog at `days.until`. If a periodic job consumes the backlog during `days`,
// returns the size just before that run.
double backlog_bytes(const results::BacklogProjection& backlog, const results::Traffic& traffic,
                     results::Scenario scenario, DayRange days);
// True if a consumer that returns may consume the backlog. Only then does backlog_bytes() depend on the scenario.
inline bool may_be_consumed(const results::BacklogProjection& backlog) {
  return backlog.period_days > 0 || backlog.permanence != results::Permanence::kLasting;
}
// Returns the bytes that the retention policy will keep `days` from now, regardless of any backlog.
double retained_bytes(const results::TopicProjection& topic, double days);
// True if the projection names what ends the topic's growth within `days`: an enforced limit, or a consumer that may
// return. False for a topic that merely is not expected to grow.
bool growth_ends_within(const results::TopicProjection& topic, double days);
// Returns the disk space at which the topic's growth ends within `days`. A job with a known schedule counts with its
// largest backlog, and a recent backlog is assumed to be consumed.
double final_disk_bytes(results::TopicProjection topic, double days);
// Returns the topic's size on the bookies, with all copies: the larger of its retained data and its largest
// backlog_bytes(), minus the offloaded data.
double disk_bytes(const results::TopicProjection& topic, results::Scenario scenario, DayRange days);

}  // namespace tidemark::detector
