#pragma once
// Builds the queries for the history of disk usage, throughput and storage size. Performs no I/O.

#include <functional>
#include <vector>

#include "config/settings.h"
#include "history/backfill.h"
#include "model/snapshot.h"
#include "poller/inventory/options.h"
#include "poller/prometheus_reader/cluster_labels.h"

namespace tidemark::prometheus_reader {

struct TrendQuery {
  Query query;
  // Stores the query's result, converted to the local clock.
  std::function<void(const QueryResult&, history::TrendBackfill&)> ingest;
};

// True if this instance reads the history of the disks. A scan of one tenant, namespace or topic does not.
bool reads_disk_history(const model::Snapshot& snapshot, const inventory::Filter& filter);

// Returns the query for the disk usage that Tidemark itself has exported within `window`. It needs no metrics of the
// brokers or bookies in Prometheus. `snapshot` must outlive the result.
TrendQuery exported_disk_query(const model::Snapshot& snapshot, Duration window);

// Returns the queries for the part of the cluster that the snapshot's shard and `filter` select. Each returns at most
// about 400 samples per disk or namespace. `labels` and `snapshot` must outlive the result.
std::vector<TrendQuery> trend_queries(const ClusterLabels& labels, const model::Snapshot& snapshot,
                                      const inventory::Filter& filter, const config::Detect& thresholds);

// Returns a copy of `snapshot` in which bookies that Tidemark cannot reach have their latest disk usage from `trends`.
// A scan can then forecast disk usage even if it reaches only the brokers, as through a proxy or port forward.
model::Snapshot with_disk_usage_from_prometheus(model::Snapshot snapshot, const history::TrendBackfill& trends);

}  // namespace tidemark::prometheus_reader
