#pragma once
// Decides when to inspect a topic, that is, when to request its stats and internalStats. Inspections cost broker CPU,
// so the interval for an unchanged backlog without consumers grows from 1 to 6 hours by default.

#include "base/time.h"
#include "inventory/topics/topic_cache_entry.h"

namespace tidemark::inventory {

// Classifies a topic by its current broker stats alone.
InspectionReason inspection_reason(const pulsar::BrokerStatsTopic& topic);

// Times between inspections. They shrink with the detection thresholds, so that a cursor position is never older than
// 1/32 of `abandoned_after` or, for a possibly stuck cursor, 1/3 of `stuck_after`.
struct RefreshIntervals {
  RefreshIntervals(Duration abandoned_after, Duration stuck_after);

  Duration no_consumer;
  Duration backlog_min;  // this interval doubles while no cursor moves
  Duration backlog_max;
  Duration anomaly;
  Duration info;  // between internal-info requests for an unloaded topic
};

// Makes an inspection due if `force` is set, the topic's condition got worse, or its refresh interval has elapsed.
void schedule_after_broker_stats(TopicCacheEntry& entry, bool force, TimeMs now, const RefreshIntervals& intervals);

// Sets the time until the topic's next inspection.
void schedule_after_inspection(TopicCacheEntry& entry, TimeMs now, const RefreshIntervals& intervals);

// Sets the time until the topic's next internal-info request.
void schedule_after_info(TopicCacheEntry& entry, TimeMs now, const RefreshIntervals& intervals);

}  // namespace tidemark::inventory
