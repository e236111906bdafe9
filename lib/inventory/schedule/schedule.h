#pragma once
// Which topics deserve documents of their own, and when. Asking costs the broker, so a topic that nothing changes on is
// asked ever more rarely: 1, 2, 4 and then every 6 hours (docs/design.md section 3), or sooner where verdicts are drawn
// from shorter windows than the default ones.

#include "base/time.h"
#include "inventory/topics/topic_cache_entry.h"

namespace tidemark::inventory {

Suspicion suspicion_of(const pulsar::BrokerStatsTopic& topic);

// How long an answer is good for. A place that must stand for `abandoned_after` is never older than a 32nd of that, one
// that must stand for `stuck_after` than a third.
struct RefreshIntervals {
  RefreshIntervals(Duration abandoned_after, Duration stuck_after);

  Duration once;
  Duration frozen;          // doubled while nothing changes
  Duration frozen_longest;  // as far as this
  Duration deviating;
  Duration info;  // of what is not loaded
};

// After a sweep: makes the topic due when it is more suspicious than it was, when something moved (`ask_now`), or when
// its time has come.
void plan_after_sweep(TopicCacheEntry& facts, bool ask_now, TimeMs now, const RefreshIntervals& times);

// After its documents came: when to ask again. `changed`: they were not what they had been.
void plan_after_documents(TopicCacheEntry& facts, bool changed, TimeMs now, const RefreshIntervals& times);

// After an internal-info came.
void plan_after_info(TopicCacheEntry& facts, TimeMs now, const RefreshIntervals& times);

}  // namespace tidemark::inventory
