#pragma once
// Namespaces that fill their retention or their TTL: what is acknowledged there, or waits, stays and grows, and stops
// growing once the oldest of it is as old as that allows. No forecast may go on with it for ever.

#include <string_view>
#include <vector>

#include "base/time.h"
#include "history/series/time_series_store.h"
#include "model/snapshot.h"

namespace tidemark::detect {

struct Filling {
  TimeMs ends_ms = 0;
  double share = 0;          // 0..1 of what all namespaces grew by
  std::string_view ns;       // of the snapshot
  bool acknowledged = true;  // else it waits for its TTL
};

// Of the growth since `from`; by their ends. Empty where nothing grew.
std::vector<Filling> fillings(const model::Snapshot& snapshot, const history::TimeSeriesStore& figures, TimeMs from);

}  // namespace tidemark::detect
