#pragma once
// Chooses the cursors that get their own Prometheus series. While the limit allows, a cursor keeps its series for 24
// hours after it was last chosen or restored from Prometheus, so that series do not flap. Not thread-safe.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/results/evaluation.h"

namespace tidemark::exporter {

class CardinalityLimiter {
 public:
  struct Selection {
    // The cursors that get their own Prometheus series, ordered by topic and cursor.
    std::vector<const model::CursorVerdict*> cursors;
    // Number of cursors that have a finding but get no series of their own.
    std::size_t suppressed = 0;
    // The topics of the selected cursors, by name. They own the objects that `cursors` points to.
    std::map<std::string_view, results::TopicPtr> topics;
  };

  // Selects up to `max` cursors with findings to get their own Prometheus series, preferring topics with the most
  // reclaimable bytes. Unused slots go to cursors selected in the last 24 hours. The result points into `evaluation`.
  Selection select(const results::Evaluation& evaluation, std::size_t max, TimeMs now);

 private:
  // When each cursor last qualified for its own Prometheus series, by topic and cursor name.
  std::map<std::string, std::map<std::string, TimeMs, std::less<>>, std::less<>> last_chosen_;
};

}  // namespace tidemark::exporter
