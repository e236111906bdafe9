#include "cleanup/disk_estimate.h"

#include <fmt/format.h>

#include <algorithm>

namespace tidemark::cleanup {

std::optional<results::Disk> fullest_disk(std::span<const model::BookieView> bookies,
                                          const detector::ClusterSize& cluster) {
  std::optional<results::Disk> fullest_so_far;
  for (auto& disk : detector::list_bookie_disks(bookies, /*now=*/0, cluster)) {
    if (detector::is_index_disk(disk) || !std::ranges::find(bookies, disk.bookie, &model::BookieView::name)->reachable)
      continue;
    if (!fullest_so_far || disk.usage > fullest_so_far->usage) fullest_so_far = std::move(disk);
  }
  return fullest_so_far;
}

std::string disk_estimate_text(const std::optional<results::Disk>& disk, const FreedStorage& freed) {
  if (!disk) return "Disk usage cannot be estimated, because no bookie reported it.";
  const auto now = fmt::format("The fullest disk ({}) is {:.0f}% full", disk->bookie, 100 * disk->usage);
  const auto after = detector::usage_after_freeing(*disk, static_cast<double>(freed.disk_bytes));
  if (!after) return now + ". An estimate needs the disk size (httpServerEnabled=true).";
  if (freed == kUnknownSize) return now + ".";
  if (freed.disk_bytes > 0 && *after > detector::highest_compactable_usage(*disk)) {
    return fmt::format(
        "{}. It may stay as full, because with majorCompactionThreshold={}, a compaction skips entry logs that are "
        "mostly in use.",
        now, disk->compaction_threshold);
  }
  const std::string_view condition =
      disk->size_estimated ? "if it holds only topic data" : "or less if it holds deleted data";
  return fmt::format(
      "{}. Removal and compaction would leave it about {:.0f}% full, {}. It stays fuller if the compaction skips entry "
      "logs that are mostly in use.",
      now, 100 * *after, condition);
}

}  // namespace tidemark::cleanup
