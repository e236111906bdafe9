#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "results/evaluation.h"
#include "results/storage_ranking.h"

namespace tidemark::results {

// Tells the next poll whether it can reuse a topic's result instead of evaluating it again. See detect::RowReuse.
struct ReuseHints {
  // While the topic's inputs are unchanged, its result can be reused until this time. 0 means no reuse.
  TimeMs valid_until_ms = 0;
  bool steady = false;  // the cursors need no new evaluation if only the topic's size and message rates change
};

// Builds an Evaluation from the per-topic results of one poll, and computes the namespace and cluster totals. Topics
// must be added in name order. Not thread-safe.
class Builder {
 public:
  // `previous` is the result of the previous poll, or null. `previous` and `out` must outlive the builder, and
  // `out.at_ms` must be set.
  Builder(Evaluation& out, const Evaluation* previous, std::size_t topics);

  // Begins adding the topic `name`. Returns the ReuseHints that the previous poll stored for it, or nullptr if the
  // topic is new.
  const ReuseHints* start(std::string_view name);
  // Adds the current topic by copying its result from the previous poll. If `traffic` is not null, it replaces the
  // copied size and message rates.
  void reuse_previous_result(const TopicTraffic* traffic, ReuseHints hints);
  // Adds the current topic's result, and completes `topic.totals` from its cursors. Returns true if the result equals
  // that of the previous poll, apart from the topic's size and message rates.
  bool add(Topic& topic);
  // Records whether the next poll may reuse the result of the most recently added topic.
  void set_hints(ReuseHints hints);
  // Keeps the view, verdict details and findings of the topic that was added last. If `topic.view` is null, the names
  // in `topic` need to be valid only during the call.
  void keep_details(Topic topic, std::vector<model::Finding> findings);

  // Stores the topics, their findings, the totals and the coverage in the evaluation.
  void finish(const model::Snapshot& snapshot) &&;

 private:
  // Adds the totals of one partitioned topic to `sum`. `partitions` are indices in `rows_`.
  void add_partitioned_topic(std::span<const std::size_t> partitions, Totals& sum);
  // Adds consecutive topics to their namespace's totals: row `first`, and the following rows whose names have the same
  // prefix up to the last slash. Skips the partitions marked in `added`. Returns the index of the first row after them.
  std::size_t add_namespace_rows(std::size_t first, std::vector<bool>& added);
  void compute_totals();

  Evaluation& out_;
  std::shared_ptr<std::vector<TopicRow>> rows_;
  const Evaluation* previous_;
  std::size_t next_previous_row_index_ = 0;  // index of the first row of `previous_` that start() has not passed
  const TopicRow* previous_row_ = nullptr;   // the current topic's row in the previous poll
  StorageRanking storage_;
};

}  // namespace tidemark::results
