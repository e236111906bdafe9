#pragma once
// Interface for polling a simulated cluster.

#include <memory>

#include "fault_injector.h"
#include "support/poll.h"

namespace tidemark::weeks {

class SnapshotSource {
 public:
  virtual ~SnapshotSource() = default;

  // Advances the cluster to the time `at` and returns its snapshot. `at` must increase with every call.
  virtual std::shared_ptr<const testing::Poll> poll(TimeMs at, const InjectedFaults& injected,
                                                    FaultInjector& injector) = 0;
};

}  // namespace tidemark::weeks
