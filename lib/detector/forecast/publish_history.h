#pragma once
// Records the bytes published to the largest topics. The forecast needs a week of traffic, but a topic with a short
// retention or a periodic consumer keeps too few ledgers to show that.

#include <cstdint>
#include <string_view>
#include <vector>

#include "history/series/time_series_store.h"
#include "model/snapshot.h"
#include "model/topic_view.h"

namespace tidemark::detector {

// Returns the size from which observe_published() records a topic, or 0 if it records none. Thread-safe.
std::int64_t min_recorded_topic_bytes(std::int64_t capacity_bytes);

// Records the topic's published bytes, and keeps the samples for `window`. Recording starts when an inspected topic
// holds 0.1% of `capacity_bytes`, the size of all disks. It ends when the topic neither holds nor publishes that much.
// Does nothing if the capacity is 0. Needs exclusive access to `store`.
void observe_published(const model::Snapshot& snapshot, const model::TopicView& topic, std::int64_t capacity_bytes,
                       Duration window, history::TimeSeriesStore& store);

// Returns the topic's cumulative published bytes up to `until_ms`. Only differences between points are meaningful. The
// result is empty if the recorded samples do not cover `until_ms`. Thread-safe.
std::vector<history::Point> publish_history(const history::TimeSeriesStore& store, std::string_view topic,
                                            TimeMs until_ms);

}  // namespace tidemark::detector
