#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <tuple>
#include <vector>

#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// Keeps the full views, verdicts and findings of as many topics as fit in a memory budget. Topics with a critical
// finding come first, followed by those with the most reclaimable bytes. The other topics keep only their row and are
// counted in Evaluation::omitted. Not thread-safe.
class DetailSelector {
 public:
  // `evaluation` must outlive the selector.
  DetailSelector(model::Evaluation& evaluation, std::size_t max_bytes)
      : evaluation_(evaluation), max_bytes_(max_bytes) {}

  // Takes the verdicts, findings and pauses out of the evaluation. They must all belong to `topic`, whose row was added
  // last.
  void offer(std::shared_ptr<const model::TopicView> topic, const model::PinnedTotals& pinned);

  // Puts the details of the selected topics back into the evaluation and returns their views, sorted by name. Also
  // unpacks the verdicts of their other partitions, because reports merge a subscription across partitions.
  std::vector<std::shared_ptr<const model::TopicView>> finish();

 private:
  struct Details {
    std::size_t row = 0;  // index in Evaluation::rows
    std::shared_ptr<const model::TopicView> topic;
    std::vector<model::CursorVerdict> verdicts;
    std::vector<model::Finding> findings;
    std::vector<model::Pause> pauses;
    std::size_t memory_bytes = 0;
    bool critical = false;
    std::int64_t reclaimable_bytes = 0;
    std::int64_t pinned_bytes = 0;
  };

  static bool ranks_higher(const Details& a, const Details& b);
  void omit(const Details& details);
  std::vector<model::TopicRow*> partitions_of(const Details& details);
  std::size_t mark_expanded_rows();

  model::Evaluation& evaluation_;
  std::size_t max_bytes_;
  std::size_t used_bytes_ = 0;
  std::vector<Details> kept_;  // a heap with the lowest-ranking topic on top
};

}  // namespace tidemark::detect
