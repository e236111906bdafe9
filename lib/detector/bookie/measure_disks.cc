#include "detector/bookie/measure_disks.h"

#include <algorithm>
#include <vector>

#include "detector/bookie/disks.h"
#include "detector/bookie/garbage.h"
#include "detector/bookie/stopped_collector.h"
#include "model/reachable_bookies.h"

namespace tidemark::detector {
namespace {

// Returns the total disk size of all reachable bookies in bytes, or 0 if any size is unknown.
std::int64_t total_disk_capacity_bytes(const model::Snapshot& snapshot) {
  std::int64_t sum = 0;
  for (const auto& bookie : model::reachable_bookies(snapshot)) {
    if (bookie.capacity_bytes.value_or(0) <= 0) return 0;
    sum += *bookie.capacity_bytes;
  }
  return sum;
}

// Returns the mean usage of all reachable bookies, weighted by disk size if all sizes are known.
std::optional<double> cluster_usage(const model::Snapshot& snapshot) {
  const bool sized = total_disk_capacity_bytes(snapshot) > 0;
  double used = 0;
  double all = 0;
  for (const auto& bookie : snapshot.bookies) {
    const auto usage = mean_usage(bookie);
    if (!usage) continue;
    const auto size = sized ? static_cast<double>(*bookie.capacity_bytes) : 1;
    used += *usage * size;
    all += size;
  }
  return all > 0 ? std::optional(used / all) : std::nullopt;
}

}  // namespace

std::int64_t last_known_disk_capacity_bytes(const model::Snapshot& snapshot) {
  if (std::ranges::any_of(snapshot.bookies, &model::BookieView::reachable)) return total_disk_capacity_bytes(snapshot);
  std::int64_t sum = 0;
  for (const auto& bookie : snapshot.bookies) sum += bookie.capacity_bytes.value_or(0);
  return sum;
}

results::MeasuredDisks measure_disks(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                     const results::Evaluation& evaluation) {
  results::MeasuredDisks measured;
  measured.capacity_bytes = total_disk_capacity_bytes(snapshot);
  measured.mean_usage = cluster_usage(snapshot);
  measured.uncounted_live_bytes = uncounted_live_bytes(snapshot, evaluation);

  const ClusterSize cluster = cluster_size(snapshot, evaluation);
  const std::vector<results::Disk> directories = list_bookie_disks(snapshot.bookies, snapshot.at_ms, cluster);
  const auto stopped_collectors = find_stopped_collectors(snapshot, evaluation);
  for (const model::BookieView& bookie : snapshot.bookies) {
    results::BookieDisks& disks = measured.bookies.emplace_back();
    disks.bookie = bookie.name;
    for (const results::Disk& directory : directories) {
      if (directory.bookie == bookie.name) disks.directories.push_back(directory);
    }
    disks.limit = disk_usage_limit(bookie);
    disks.mean_usage = mean_usage(bookie);
    disks.fullest_ledger_usage = highest_usage(bookie.dir_usage_ratio);
    disks.fullest_index_usage = highest_usage(bookie.index_usage_ratio);
    disks.deleted = measure_deleted_bytes(bookie, store, measured.uncounted_live_bytes);
    if (disks.deleted) disks.unreclaimed = measure_unreclaimed_space(bookie, *disks.deleted, store, snapshot.at_ms);
    const auto stopped = stopped_collectors.find(bookie.name);
    if (stopped != stopped_collectors.end()) disks.stopped_collector = stopped->second;
  }
  return measured;
}

}  // namespace tidemark::detector
