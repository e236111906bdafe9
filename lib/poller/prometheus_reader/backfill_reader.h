#pragma once
// Reads a cluster's past from the broker and bookie metrics in Prometheus: disk and storage trends, and how long
// subscriptions have been inactive. read() skips what it has already fetched, and retries queries that failed or timed
// out. Use only on the I/O thread.

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

#include "config/settings.h"
#include "history/backfill.h"
#include "model/snapshot.h"
#include "poller/inventory/options.h"
#include "poller/prometheus_reader/cluster_labels.h"
#include "poller/prometheus_reader/inactivity_search.h"
#include "poller/prometheus_reader/prometheus_history_client.h"

namespace tidemark::prometheus_reader {

// Reads past broker and bookie metrics from Prometheus to fill in Tidemark's history.
class BackfillReader {
 public:
  // `client` must outlive the reader. `selector` is the setting clusters[].prometheus_selector. If a user
  // waits for the result, `is_awaited` lets the reader send several queries at once.
  BackfillReader(PrometheusHistoryClient& client, std::string selector, inventory::Filter filter,
                 config::Detect thresholds, bool is_awaited);

  struct Response {
    history::Backfill backfill;
    std::optional<Error> problem;  // set if `backfill` is incomplete
    bool no_metrics = false;       // true if the problem is that Prometheus has no metrics of this cluster
  };

  // Fetches the cluster's disk and storage trends, and how long the subscriptions without a consumer in `idle_topics`
  // have been inactive. Skips data that an earlier call has fetched. `cluster` is the broker setting clusterName.
  boost::asio::awaitable<Response> read(std::shared_ptr<const model::Snapshot> snapshot,
                                        model::TopicViewList idle_topics, std::string cluster, Deadline deadline);

  // Replaces the thresholds for later queries. Data that has been fetched is not fetched again.
  void set_thresholds(const config::Detect& thresholds) { thresholds_ = thresholds; }

  // Returns the labels of the cluster's metrics, or nullopt if none were found yet.
  const std::optional<ClusterLabels>& labels() const { return labels_; }

 private:
  struct Searches;

  // The steps of read(). Their pointer arguments must outlive the coroutines.
  boost::asio::awaitable<Result<void>> read_exported_disks(const model::Snapshot* snapshot, Deadline deadline,
                                                           history::Backfill* backfill);
  boost::asio::awaitable<Result<void>> find_labels(std::string cluster, TimeMs now, Deadline deadline);
  boost::asio::awaitable<Result<void>> read_trends(const model::Snapshot* snapshot, Deadline deadline,
                                                   history::TrendBackfill* trends);
  boost::asio::awaitable<Result<void>> read_inactivity(const model::Snapshot* snapshot,
                                                       const model::TopicViewList* topics, Deadline deadline,
                                                       history::Backfill* backfill);
  boost::asio::awaitable<void> run_searches(Searches* searches, const model::Snapshot* snapshot, Deadline deadline,
                                            history::Backfill* backfill);
  std::vector<IdleSubscription> idle_subscriptions_to_backfill(const model::Snapshot& snapshot,
                                                               const model::TopicViewList& topics);

  PrometheusHistoryClient& client_;
  std::string selector_;
  inventory::Filter filter_;
  config::Detect thresholds_;
  int queries_in_flight_;
  std::optional<ClusterLabels> labels_;
  // Trend queries read the series of all topics, so the more often they fail, the more calls of read() skip them.
  bool has_trends_ = false;
  int trend_failures_ = 0;
  int trend_reads_to_skip_ = 0;
  std::optional<Error> trend_error_;        // of the last attempt
  std::set<std::string> restored_bookies_;  // the bookies for which read_exported_disks() has succeeded
  // The subscriptions whose history has already been fetched. Maps a hash of the topic and subscription name to the
  // time when the subscription was last seen idle.
  std::unordered_map<std::size_t, TimeMs> searched_subscriptions_;
};

}  // namespace tidemark::prometheus_reader
