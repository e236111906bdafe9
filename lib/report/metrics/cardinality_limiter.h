#pragma once
// Chooses the cursors that get their own Prometheus series. To avoid flapping, a chosen cursor keeps its series for up
// to 24 more hours, as does a cursor whose finding was restored from Prometheus. Not thread-safe.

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
    // The cursors that get their own Prometheus series, ordered by topic and cursor.
    std::vector<const model::CursorVerdict*> cursors;
    // Number of cursors that have a finding but get no series of their own.
    std::size_t suppressed = 0;
    // Owns the selected verdicts that had to be unpacked from Evaluation::rows.
    std::vector<model::CursorVerdict> unpacked;
  };

  // Selects the cursors that get their own Prometheus series: the `max` cursors with findings whose topics have the
  // most reclaimable bytes, plus up to `max` that were selected in the last 24 hours. The result points into
  // `evaluation`.
  Selection select(const model::Evaluation& evaluation, std::size_t max, TimeMs now);

 private:
  // When each cursor last qualified for its own Prometheus series.
  std::unordered_map<std::string, TimeMs> last_chosen_;
};

}  // namespace tidemark::report
