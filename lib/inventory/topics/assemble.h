#pragma once
// Merges the cached responses of a topic into a model::TopicView. Per-topic responses take precedence over broker stats
// from the same poll, because brokers refresh those stats only once per stats period.

#include <memory>
#include <optional>

#include "base/time.h"
#include "inventory/clock_offset.h"
#include "inventory/topics/topic_cache_entry.h"
#include "model/snapshot.h"

namespace tidemark::inventory {

struct AssembleContext {
  TimeMs now = 0;
  Duration stats_period{60000};         // maximum age of broker stats when they are read
  const ClockOffset* clocks = nullptr;  // broker clock offsets; nullptr disables the correction
  bool broker_stats_complete = false;   // every broker reported all its topics in this poll
  // Whether broker stats are available. Without them, only per-topic responses show whether a topic is loaded.
  bool has_broker_stats = false;
  model::CursorNames cursor_names = {};
  // How long a topic counts as loaded after a successful stats request. Set only in the per-topic access modes.
  std::optional<Duration> per_topic_max_age = {};
  bool infers_unloaded = false;  // stored metadata must show whether a topic is unloaded; see ClusterState
};

// Merges a topic's cached responses into an immutable TopicView, with all timestamps on the local clock.
std::shared_ptr<const model::TopicView> assemble(const TopicCacheEntry& entry, const AssembleContext& context);

// Like assemble(), but overwrites `view` and reuses its allocations. `responses` must be those of `entry`.
void assemble_into(model::TopicView& view, const TopicCacheEntry& entry, const TopicResponses& responses,
                   const AssembleContext& context);

// Sets only the members of `view` that TopicSource::traffic_view() provides.
void assemble_traffic_into(model::TopicView& view, const TopicCacheEntry& entry,
                           const pulsar::BrokerStatsTopic& broker_stats);

// Merges the cursors from all cached responses of a topic, sorted by name. A cursor exists if it appears in the newest
// response that could list it. Broker stats that lack a cursor are treated as one stats period old.
// Replaces `view.cursors`; `view.loaded` must be set.
void merge_cursors(const TopicCacheEntry& topic, const TopicResponses& responses, const AssembleContext& context,
                   model::TopicView& view);

}  // namespace tidemark::inventory
