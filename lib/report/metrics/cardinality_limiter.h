#pragma once
// Chooses the cursors that get their own Prometheus series. To avoid flapping, a cursor that no longer qualifies keeps
// its series for up to 24 hours. A cursor taken over from another Tidemark instance also gets a series for up to 24
// hours. The number of these extra series is capped. Not thread-safe.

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
    // The selected cursors, in the order of Evaluation::cursors.
    std::vector<const model::CursorVerdict*> cursors;
    // Number of cursors that have a finding but get no series of their own.
    std::size_t suppressed = 0;
  };

  // Selects the cursors that get their own series. Cursors with findings are ranked by their topic's reclaimable bytes,
  // and the top `max` are selected. Up to `max` more are kept from the last 24 hours. The result points into
  // `evaluation`.
  Selection select(const model::Evaluation& evaluation, std::size_t max, TimeMs now);

 private:
  // When each cursor last qualified for its own Prometheus series.
  std::unordered_map<std::string, TimeMs> last_chosen_;
};

}  // namespace tidemark::report
