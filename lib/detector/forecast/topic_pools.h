#pragma once
// Projects the retained data of the topics that have only broker stats: a size and a momentary publish rate, but no
// ledger list. There can be a million of them, so the topics of a namespace that reach their retention size at about
// the same time are projected as one pool.

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "detector/thresholds.h"
#include "history/series/time_series_store.h"
#include "model/policy_values.h"
#include "model/results/evaluation.h"

namespace tidemark::detector {

// Collects the topics of one namespace in one poll. Not thread-safe.
class TopicPools {
 public:
  // Adds a topic with retained data and a publish rate. `bytes_in` is its counter of published bytes.
  void add(const results::TopicTotals& topic, const model::Retention& retention, double bytes_in);
  // Leaves out a topic that is projected individually, and is expected to publish `bytes_per_day`.
  void exclude(const results::TopicTotals& topic, double bytes_per_day);

  // The retained data of the namespace, without that of the excluded topics.
  struct Projection {
    std::vector<results::TopicProjection> pools;
    double unknown_bytes = 0;  // the data whose growth is unknown, with all copies
  };
  // `all` has the totals of the namespace `ns`, and `retention` is its policy, which must retain data. Records the
  // namespace's traffic in `store`.
  Projection project(const std::string& ns, const results::TopicTotals& all, const model::Retention& retention,
                     TimeMs now, const Thresholds& thresholds, history::TimeSeriesStore& store) const;

 private:
  // Sums over several topics. Sizes count one copy.
  struct Pool {
    double bytes = 0;
    double bytes_per_day = 0;
    double room_bytes = 0;  // what the topics can gain before they reach their retention size
  };

  // The key is the binary logarithm of the days until a topic reaches its retention size.
  std::map<int, Pool> pools_;
  Pool pooled_;          // the sum of `pools_`
  double bytes_in_ = 0;  // what the pooled topics have published since they were loaded
  Pool excluded_;
  double added_count_ = 0;  // the number of pooled and excluded topics
};

}  // namespace tidemark::detector
