#pragma once
// Adds up the predicted storage growth of all topics.

#include <map>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"

namespace tidemark::detector {

// How many days ahead the predicted growth is averaged. A disk that is likely to fill in that time gets a warning.
inline constexpr double kOutlookDays = 10;

// Returns the forecast's time axis in days from now: 0 to about 365, in steps that start at two hours and get longer.
// Each vector in Growth::gained_bytes has one value per element.
std::span<const double> forecast_days();

// Adds the topic's predicted growth to `growth.gained_bytes` if `factor` is 1, or subtracts it if `factor` is -1.
void add_projected_growth(const results::TopicProjection& topic, double factor, results::Growth& growth);

// Accumulates the expected growth of all topics in one poll, without storing each topic. Not thread-safe.
class GrowthSum {
 public:
  // Growth::gained_bytes is costly and only used for disk forecasts, so it stays 0 if the snapshot has no bookies.
  explicit GrowthSum(const model::Snapshot& snapshot) : has_bookies_(!snapshot.bookies.empty()) {}

  // Adds a topic that is forecast individually; see needs_own_projection(). If `topic.projection` is empty, the topic's
  // size is counted as data whose growth is unknown.
  void add(const results::Topic& topic, const std::string& ns);

  // Returns the total growth. Estimates the topics that were not passed to add() from their namespace's publish rate,
  // and records that rate in `store`. `evaluation` must have the totals of all topics.
  results::Growth finish(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                         const Thresholds& thresholds, history::TimeSeriesStore& store) &&;

 private:
  // Sums over the topics of one namespace that were passed to add(). Sizes count one copy.
  struct AddedTopics {
    double count = 0;
    double bytes = 0;
    double bytes_per_day = 0;
  };
  // Identifies a GrowthSource by cause, permanence, namespace, subscription group and topic.
  using SourceKey = std::tuple<results::GrowthCause, results::Permanence, std::string, std::string, std::string>;

  // Adds the estimated growth of the namespace's topics that were not passed to add().
  void add_unprojected_topics(const std::string& ns, const results::TopicTotals& all, const model::Retention& retention,
                              const history::TimeSeriesStore& store, const Thresholds& thresholds);
  void add_projection(results::TopicProjection topic, const std::string& ns, std::string_view name,
                      std::span<const model::CursorVerdict> cursors);

  bool has_bookies_;
  results::Growth growth_;
  std::map<std::string, AddedTopics, std::less<>> added_by_namespace_;
  std::map<SourceKey, results::GrowthSource> sources_;
};

}  // namespace tidemark::detector
