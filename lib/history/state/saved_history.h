#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string_view>
#include <utility>
#include <vector>

#include "history/clock.h"
#include "history/removal_log.h"
#include "history/series/time_series_store.h"
#include "history/state/packed_history.h"
#include "model/results/topic_row.h"

namespace tidemark::history {

class SavedTopic {
 public:
  SavedTopic(std::string_view name, topics::PackedHistory packed);
  // Shares the name with the topic's result, so that a snapshot of a large cluster copies no names.
  SavedTopic(const results::TopicRow& result, topics::PackedHistory packed)
      : history(std::move(packed)), starts_with_name_(result.bytes()) {}

  std::string_view name() const;

  topics::PackedHistory history;

 private:
  model::SharedBytes starts_with_name_;
};

// Everything that the state file holds about a cluster. It does not change with the History that it was copied from, so
// another thread may use it.
struct SavedHistory {
  ClockSample clock;
  TimeSeriesStore series{std::numeric_limits<std::size_t>::max()};
  std::vector<SavedTopic> topics;  // sorted by name
  // Rises whenever data about a consumer is erased because the configuration does not allow it. Earlier snapshots then
  // must not be kept. It is not written to the file, so it starts at 0.
  std::int64_t consumer_erasures = 0;
  RemovalLog removals = {};

  // Visit every topic.
  std::size_t cursors() const;
  std::size_t bytes() const;  // approximate memory use

  // Records that later polls may have been lost, as in a crash. Such a poll may have seen a consumer, so Tidemark's own
  // polls no longer prove that a cursor was inactive until its next poll. Unpacks every topic.
  void mark_crash();
};

}  // namespace tidemark::history
