#pragma once
// Adds up the predicted storage growth of all topics.

#include <map>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "detector/forecast/constants.h"
#include "detector/forecast/topic_pools.h"
#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "model/topic_view.h"
#include "topics/reported_topic.h"

namespace tidemark::detector {

// Returns the forecast's time axis in days from now: 0 to about kForecastHorizon, in steps that start at two hours and
// get longer. Each vector in Growth::gained_bytes has one value per element.
std::span<const double> forecast_days();

// Adds the topic's predicted growth to `growth.gained_bytes` if `factor` is 1, or subtracts it if `factor` is -1.
void add_projected_growth(const results::TopicProjection& topic, double factor, results::Growth& growth);

// Accumulates the expected growth of all topics in one poll, without storing each topic. Not thread-safe.
class GrowthSum {
 public:
  // Growth::gained_bytes is costly and only used for disk forecasts, so it stays 0 if the snapshot has no bookies.
  explicit GrowthSum(const model::Snapshot& snapshot) : has_bookies_(!snapshot.bookies.empty()) {}

  // Adds a topic whose bytes have their causes, and sets the growth of what its cursors hold. If it should have its own
  // projection but has none, its growth is unknown.
  void add(const model::Snapshot& snapshot, const model::TopicView& view, results::Topic& topic);

  // Does the same as add() for a topic that was not evaluated, and has no projection. `has_unread_backlog` is true if a
  // cursor may have a backlog. Its position is unknown.
  void add_healthy(const model::Snapshot& snapshot, const topics::ReportedTopic& topic,
                   const results::TopicTotals& totals, bool has_unread_backlog);

  // Returns the total growth, and records the namespaces' traffic in `store`. `evaluation` must have the totals of all
  // topics.
  results::Growth finish(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                         const Thresholds& thresholds, history::TimeSeriesStore& store) &&;

 private:
  // Identifies a GrowthSource by cause, permanence, namespace, subscription group and topic.
  using SourceKey = std::tuple<model::Cause, results::Permanence, std::string, std::string, std::string>;

  // Pools a topic if it has retained data and a publish rate.
  void add_to_pool(const model::Snapshot& snapshot, std::string_view name, const std::string& ns, std::int64_t bytes_in,
                   const results::TopicTotals& totals);
  // Counts the data whose growth is unknown because something was not read, and returns its size.
  double add_unread_data(const model::Snapshot& snapshot, const results::Topic& topic);
  double add_unread_bytes(std::string_view topic, std::int64_t disk_bytes);
  void add_projection(results::TopicProjection topic, const std::string& ns, std::string_view name,
                      std::span<model::CursorVerdict> cursors);

  bool has_bookies_;
  results::Growth growth_;
  double largest_unread_bytes_ = 0;
  std::map<std::string, TopicPools, std::less<>> pools_;  // by namespace
  std::map<SourceKey, results::GrowthSource> sources_;
};

}  // namespace tidemark::detector
