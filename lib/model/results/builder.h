#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "model/results/evaluation.h"
#include "model/results/storage_ranking.h"
#include "model/snapshot.h"
#include "model/topic_view.h"

namespace tidemark::results {

// Builds an Evaluation from the per-topic results of one poll, and computes the namespace and cluster totals. Topics
// must be added in name order. Not thread-safe.
class Builder {
 public:
  // `out` must outlive the builder, and `out.at_ms` must be set. `topics` is the expected number of topics.
  Builder(Evaluation& out, std::size_t topics);

  // Adds a topic that is already packed.
  void add(TopicRow row);
  // Completes `topic.totals` from its cursors, and adds the topic. The result is valid until the next topic is added.
  const TopicRow& add(Topic& topic, model::TopicView&& view, StoredView stored = StoredView::kWhole);
  // Stores the topics, the totals and the coverage in the evaluation.
  void finish(const model::Snapshot& snapshot) &&;

 private:
  // Adds the totals of one partitioned topic to `sum`. `partitions` are indices of rows.
  void add_partitioned_topic(std::span<const std::size_t> partitions, Totals& sum);
  void compute_totals();

  Evaluation& out_;
  std::vector<TopicRow> rows_;  // finish() moves them to the evaluation
  StorageRanking storage_;
};

}  // namespace tidemark::results
