#pragma once
// History from before Tidemark's first poll of a cluster or topic, read from the operator's Prometheus.
// All times use the local clock. See docs/prometheus-history.md.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "history/series/series.h"
#include "model/ages.h"

namespace tidemark::history {

// Earlier samples for the disk forecast. Broker metrics cover only the topics that were loaded at the time.
struct TrendBackfill {
  // Usage in millionths of the disk size, by bookie and then by directory.
  std::map<std::string, PointsByName> disks;
  std::vector<Point> published;  // the publish rate of the cluster in bytes per second
  PointsByName stored;           // logical bytes on bookies by namespace
};

// Subscription inactivity and storage trends from before Tidemark's first poll, read from Prometheus.
struct Backfill {
  // Inactivity according to the brokers' metrics in Prometheus, by topic and then by subscription.
  std::map<std::string, std::map<std::string, model::Inactivity>, std::less<>> inactivity;
  std::optional<TrendBackfill> trends;
};

}  // namespace tidemark::history
