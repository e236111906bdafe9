#pragma once

#include <optional>
#include <vector>

#include "poller/collect/limits.h"
#include "poller/inventory/schedule/request.h"

namespace tidemark::collect {

// Remembers successful requests (canaries) to one endpoint of a server. When another request is slow or fails,
// repeating a canary shows whether the whole server is affected or only that request's topic. Not thread-safe.
class Canaries {
 public:
  struct Canary {
    inventory::Request request;
    Duration took;
  };

  enum class Latency { kUnknown, kNormal, kHigh };

  // Records a successful request. After every nine requests, compares their median latency with tolerated_latency().
  // A very slow request counts as high latency at once, because an overloaded server needs long for nine responses.
  Latency add(const inventory::Request& request, Duration took, Instant now);

  // Returns the highest latency that counts as normal: twice the lowest median latency, plus 20 ms. The median includes
  // the network delay, so a distant broker does not count as slow. After six hours above this limit, the current median
  // becomes the new baseline.
  Duration tolerated_latency() const;
  const std::optional<Canary>& fastest() const { return fastest_; }
  const std::optional<Canary>& latest() const { return latest_; }

 private:
  std::optional<Canary> fastest_;
  std::optional<Canary> latest_;
  std::vector<Duration> recent_latencies_;  // the latencies since the last median was computed
  Duration lowest_median_ = std::chrono::hours{1};
  Instant last_normal_latency_time_;
};

}  // namespace tidemark::collect
