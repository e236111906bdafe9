#pragma once
// One Tidemark instance without its I/O. This is the only part of dense_faults that uses the history's interface.

#include <optional>
#include <string>
#include <string_view>

#include "exporter/cardinality_limiter.h"
#include "inventory_source.h"
#include "scraped_metrics.h"
#include "support/evaluate.h"

namespace tidemark::weeks {

class Instance {
 public:
  explicit Instance(Duration abandoned_after);

  testing::Evaluated evaluate(const testing::Poll& poll);
  // Returns the cluster's metrics in the Prometheus text format.
  std::string metrics(const testing::Poll& poll, const results::Evaluation& evaluation);

  // Writes the history to a state file and reads it back. Also restores its topics in the new `source`.
  // Throws std::runtime_error on failure.
  void restart_with_state(const testing::Poll& last_poll, InventorySource& source);
  // Reads what another instance has exported. Call before the first poll. Throws std::runtime_error on failure.
  void restore(const ScrapedMetrics& prometheus, std::string_view cluster, TimeMs now);

 private:
  std::optional<history::History> history_{std::in_place};
  detector::Thresholds thresholds_;
  detector::Patterns patterns_;
  exporter::CardinalityLimiter limiter_;
};

}  // namespace tidemark::weeks
