#include "detector/storage/measure_disks.h"

#include <vector>

#include "detector/forecast/disks.h"
#include "detector/rules/bookie/garbage.h"
#include "detector/rules/bookie/stopped_collector.h"

namespace tidemark::detector {

results::MeasuredDisks measure_disks(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                     const results::Evaluation& evaluation) {
  results::MeasuredDisks measured;
  measured.capacity_bytes = total_disk_capacity_bytes(snapshot);
  measured.mean_usage = cluster_usage(snapshot);
  measured.uncounted_live_bytes = uncounted_live_bytes(snapshot, evaluation);

  const std::vector<results::Disk> directories = list_bookie_disks(
      snapshot.bookies, snapshot.at_ms, cluster_topic_bytes(snapshot, evaluation), snapshot.omitted_bookies);
  const auto stopped_collectors = find_stopped_collectors(snapshot, evaluation);
  for (const model::BookieView& bookie : snapshot.bookies) {
    results::BookieDisks& disks = measured.bookies.emplace_back();
    disks.bookie = bookie.name;
    for (const results::Disk& directory : directories) {
      if (directory.bookie == bookie.name) disks.directories.push_back(directory);
    }
    disks.limit = disk_usage_limit(bookie);
    disks.mean_usage = mean_usage(bookie);
    disks.fullest_ledger_usage = fullest_ledger_dir_usage(bookie);
    disks.fullest_index_usage = fullest_index_dir_usage(bookie);
    disks.deleted = measure_deleted_bytes(bookie, store, measured.uncounted_live_bytes);
    const auto stopped = stopped_collectors.find(bookie.name);
    if (stopped != stopped_collectors.end()) disks.stopped_collector = stopped->second;
  }
  return measured;
}

}  // namespace tidemark::detector
