#pragma once
// Persists the last status of each bookie. Without it, restarting Tidemark while a read-only bookie is unreachable
// would resolve the alert.

#include <string>
#include <vector>

#include "history/series/time_series_store.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Saves the status of every bookie whose status is known.
void observe_bookie_status(const model::Snapshot& snapshot, history::TimeSeriesStore& store);

struct KnownBookie {
  std::string name;
  int status = 0;       // value of the bookie_SERVER_STATUS metric
  TimeMs since_ms = 0;  // when the bookie entered this status
};

// Returns the bookies saved by the most recent poll, sorted by name.
std::vector<KnownBookie> known_bookies(const history::TimeSeriesStore& store);

}  // namespace tidemark::detect
