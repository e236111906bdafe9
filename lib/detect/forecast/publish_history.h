#pragma once
// Remembers what the largest topics have published. A job or a short retention leaves too few ledgers to show a week.

#include <cstdint>
#include <string_view>
#include <vector>

#include "history/series/time_series_store.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Records the topic's byte counter for `window`. That starts when an inspected topic holds a thousandth of
// `capacity_bytes`, the size of all disks, and ends when it neither holds nor publishes that much. Does nothing if the
// capacity is 0. Needs exclusive access to `store`.
void observe_published(const model::Snapshot& snapshot, const model::TopicView& topic, std::int64_t capacity_bytes,
                       Duration window, history::TimeSeriesStore& store);

// True if observe_published() recorded the topic in the poll at `now`. Thread-safe.
bool is_recorded(const history::TimeSeriesStore& store, std::string_view topic, TimeMs now);

// Returns the bytes that the topic had published over time, counted from any level. The last point is at `until_ms`.
// The result is empty if the record does not cover that time. Thread-safe.
std::vector<history::Point> publish_history(const history::TimeSeriesStore& store, std::string_view topic,
                                            TimeMs until_ms);

}  // namespace tidemark::detect
