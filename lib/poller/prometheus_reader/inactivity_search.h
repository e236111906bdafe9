#pragma once
// Plans the queries that find out how long subscriptions have been inactive. Performs no I/O. Not thread-safe.
//
// Two weeks of samples are several megabytes per subscription. Prometheus therefore first summarizes each hour, and
// samples are fetched only for the hours that contain a gap, a topic reload or the last activity.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "config/settings.h"
#include "history/backfill.h"
#include "model/snapshot.h"
#include "model/topic_view.h"
#include "poller/prometheus_reader/cluster_labels.h"
#include "poller/prometheus_reader/inactivity_tracer.h"

namespace tidemark::prometheus_reader {

// A topic name and a subscription name.
using SubscriptionKey = std::pair<std::string, std::string>;

struct IdleSubscription {
  SubscriptionKey key;
  CurrentBacklog current;
  Duration abandoned_after{0};
};

// Returns the subscriptions that may be abandoned: they have a known position and no consumer, and the broker reports
// no consumer activity within their `abandoned_after`. Sorted by `abandoned_after`, then by descending backlog.
std::vector<IdleSubscription> idle_subscriptions(const model::Snapshot& snapshot, const model::TopicViewList& topics,
                                                 const config::Detect& thresholds);

// Builds the Prometheus queries that find how long a batch of subscriptions has been inactive.
class InactivitySearch {
 public:
  // Prepares a search of the period `lookback` before `now`. The search covers only as many of the first
  // `subscriptions` as fit in one PromQL query; size() returns that number.
  InactivitySearch(ClusterLabels labels, std::span<const IdleSubscription> subscriptions, Duration lookback,
                   TimeMs now);

  // Returns how many subscriptions this search covers: at least one, unless the constructor was given none.
  std::size_t size() const { return searches_.size(); }

  // Returns the next query, or nullopt if the search is complete. Pass its result to ingest() before the next call.
  std::optional<Query> next_query();
  void ingest(const QueryResult& result);

  // Stores the results in `backfill`. `clock_offset` is the brokers' clock minus the local clock.
  void add_results(history::Backfill& backfill, Duration clock_offset) const;

 private:
  // The progress of the search for one subscription.
  struct SubscriptionSearch {
    InactivityTracer tracer;
    // Maps the end of each time window to the subscription's number of samples in it, or to 0 if the subscription was
    // active then. Windows without samples have no entry.
    std::map<TimeMs, double> windows;
  };

  // Returns the PromQL label matchers that select `queried_subscriptions_`.
  std::string matchers() const;
  Query summary_query() const;

  ClusterLabels labels_;
  TimeMs now_;
  Duration step_;             // time between the ends of two consecutive query windows
  TimeMs oldest_window_end_;  // end of the oldest window
  TimeMs window_end_;         // end of the window to examine next
  bool has_window_summaries_ = false;
  std::map<SubscriptionKey, SubscriptionSearch> searches_;
  std::vector<SubscriptionKey> queried_subscriptions_;  // the subscriptions of the current query
};

}  // namespace tidemark::prometheus_reader
