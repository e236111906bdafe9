#pragma once
// Finds bookies whose garbage collector has stopped, from a single poll. The function is thread-safe.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::detect {

// A bookie whose garbage collector no longer runs.
struct StoppedCollector {
  TimeMs since_ms = 0;          // estimated end of the last garbage collection
  double peer_usage = 0;        // mean disk usage (0 to 1) of the bookies with a working collector
  std::int64_t live_bytes = 0;  // the bookie's live data, estimated from the topics and the other bookies
  // Estimated disk space that a working collector would free. Empty if the disk size is unknown, or if only some topics
  // are monitored.
  std::optional<std::int64_t> deleted_bytes;
};

// Returns, by name, the bookies that have missed several garbage collections and are fuller than the bookies that have
// not. If all bookies are equally late, a clock or an assumed interval is probably wrong, and none is returned.
std::map<std::string, StoppedCollector> find_stopped_collectors(const model::Snapshot& snapshot,
                                                                const results::Evaluation& evaluation);

}  // namespace tidemark::detect
