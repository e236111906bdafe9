#pragma once
// Polls a RecordedCluster with the real request scheduler. Unlike a replay, this sees only the responses it requests.

#include <cstddef>
#include <string>

#include "base/result.h"
#include "daemon/cli/options.h"
#include "recorded_cluster.h"

namespace tidemark::cases {

struct PollOptions {
  daemon::ConfigArguments common;
  std::size_t chunk_bytes = 0;  // size of the chunks in which response bodies arrive; 0 = unchunked
  bool sample_healthy = true;   // whether healthy topics are sampled, at the default rate
};

// Runs the daemon against the cluster over HTTP, and returns the findings JSON of the last poll.
Result<std::string> poll_over_http(RecordedCluster& cluster, PollOptions polling);

}  // namespace tidemark::cases
