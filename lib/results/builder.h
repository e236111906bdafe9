#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "results/evaluation.h"
#include "results/storage_ranking.h"

namespace tidemark::results {

// What the evaluator remembers about a topic to skip it in the next poll. See detect::RowReuse.
struct ReuseHints {
  // While the topic's inputs are unchanged, its result can be reused until this time. 0 means no reuse.
  TimeMs valid_until_ms = 0;
  bool steady = false;  // the verdicts stay the same while only the topic's traffic changes
};

// Stores the topics of one poll in an Evaluation, and adds them up. Topics must be added in name order. Not
// thread-safe.
class Builder {
 public:
  // `previous` is the result of the previous poll, or null. `previous` and `out` must outlive the builder, and
  // `out.at_ms` must be set. `max_detail_bytes` limits the memory used by keep_details().
  Builder(Evaluation& out, const Evaluation* previous, std::size_t topics, std::size_t max_detail_bytes);

  // Makes `name` the current topic. Returns its hints from the previous poll, or nullptr if it is new.
  const ReuseHints* start(std::string_view name);
  // Adds the current topic with its result from the previous poll, and with new `traffic` unless that is null.
  void repeat(const TopicTraffic* traffic, ReuseHints hints);
  // Adds the current topic, and completes `topic.totals` from its cursors. Returns true if only its traffic differs
  // from the previous poll.
  bool add(Topic& topic);
  // Stores the hints of the topic that was added last.
  void set_hints(ReuseHints hints);
  // Keeps the view, verdict details and findings of the topic that was added last. If memory runs out, topics with a
  // critical finding are kept first, followed by those with the most reclaimable bytes. The others are counted in
  // Evaluation::omitted.
  void keep_details(Topic topic, std::vector<model::Finding> findings);
  // Like keep_details(), but ignores the memory limit. Do not mix the two in one evaluation. If `topic.view` is null,
  // the names in `topic` need to be valid only during the call.
  void keep_without_limit(Topic topic, std::vector<model::Finding> findings);

  // Stores the topics, their findings, the totals and the coverage in the evaluation.
  void finish(const model::Snapshot& snapshot) &&;

 private:
  struct DetailedTopic {
    std::size_t row = 0;  // index in `rows_`
    TopicPtr topic;
    std::vector<model::Finding> findings;
    std::size_t memory_bytes = 0;
    bool critical = false;
  };

  static bool ranks_higher(const DetailedTopic& a, const DetailedTopic& b);
  void omit(const DetailedTopic& details);
  void store(std::size_t row, TopicPtr topic, std::vector<model::Finding> findings);
  // Adds the totals of one partitioned topic to `sum`. `partitions` are indices in `rows_`.
  void add_partitioned_topic(std::span<const std::size_t> partitions, Totals& sum);
  // Adds row `first` and the following rows of its folder (see model::is_in_folder) to their namespace's totals.
  // `added` marks the partitions that are already counted. Returns the index of the next row.
  std::size_t add_folder(std::size_t first, std::vector<bool>& added);
  void compute_totals();

  Evaluation& out_;
  std::shared_ptr<std::vector<TopicRow>> rows_;
  const Evaluation* previous_;
  std::size_t next_previous_row_index_ = 0;  // index of the first row of `previous_` that start() has not passed
  const TopicRow* previous_row_ = nullptr;   // the current topic's row in the previous poll
  std::size_t max_detail_bytes_;
  std::size_t detail_bytes_ = 0;
  std::vector<DetailedTopic> detailed_topics_;  // a heap with the lowest-ranking topic on top
  StorageRanking storage_;
};

}  // namespace tidemark::results
