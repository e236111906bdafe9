#pragma once

#include <string_view>
#include <vector>

#include "base/time.h"
#include "history/series/time_series_store.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Storage growth that will stop, for example when a namespace's oldest data reaches its retention time or TTL.
// Forecasts must not extrapolate it beyond `ends_ms`.
struct TemporaryGrowth {
  TimeMs ends_ms = 0;
  double share = 0;  // fraction of the total growth of all namespaces
  // Name of the growing namespace. The cluster snapshot owns the string.
  std::string_view ns;
  // True if the growing data is acknowledged messages, which are deleted after the retention time. False for all other
  // data, such as backlog, which is assumed to be deleted after the message TTL or retention time, whichever is longer.
  bool acknowledged = true;
};

// Returns the storage growth since `from` that will stop once data reaches its retention time or TTL, sorted by end
// time.
std::vector<TemporaryGrowth> temporary_growths(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                               TimeMs from);

// True if most of the topics' growth since `from` is acknowledged data under a retention time. Such data rises in a new
// cluster and in every working week, and then levels off.
bool is_mostly_retention(const model::Snapshot& snapshot, const history::TimeSeriesStore& store, TimeMs from);

}  // namespace tidemark::detect
