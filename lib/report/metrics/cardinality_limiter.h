#pragma once
// Chooses the cursors that get their own Prometheus series. A chosen cursor keeps its series for 24 hours, so that
// series near the limit do not flap. A cursor taken over from another instance also gets a series for 24 hours, so that
// Prometheus records its latest activity. Not thread-safe.

#include <cstddef>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/time.h"
#include "model/finding.h"

namespace tidemark::report {

class CardinalityLimiter {
 public:
  struct Selection {
    std::vector<const model::CursorVerdict*> cursors;  // In the order of Evaluation::cursors.
    std::size_t suppressed = 0;                        // Cursors that have a finding but were not selected.
  };

  // Selects the `max` cursors with findings whose topics have the most reclaimable bytes, plus up to `max` cursors that
  // were selected in the last 24 hours. The result points into `evaluation`.
  Selection select(const model::Evaluation& evaluation, std::size_t max, TimeMs now);

 private:
  std::unordered_map<std::string, TimeMs> last_chosen_;  // When each cursor was last among the top `max`.
};

}  // namespace tidemark::report
