#include "cleanup/disk_estimate.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/rounded.h"
#include "detect/rules/disk/disks.h"

namespace tidemark::cleanup {

std::optional<double> FullestDisk::usage_without(std::int64_t freed) const {
  const auto total = used_bytes.value_or(topic_bytes.value_or(0));
  if (total <= 0) return std::nullopt;
  return usage * (1 - std::min(1.0, static_cast<double>(freed) / static_cast<double>(total)));
}

std::optional<FullestDisk> fullest_disk(std::span<const model::BookieView> bookies) {
  FullestDisk fullest;
  double used_bytes = 0;
  bool has_all_sizes = true;
  for (const auto& bookie : bookies) {
    const auto mean = detect::mean_usage(bookie);
    if (!mean || !bookie.capacity_bytes) has_all_sizes = false;
    used_bytes += mean.value_or(0) * static_cast<double>(bookie.capacity_bytes.value_or(0));
    const auto usage = detect::usage_of(bookie).value_or(0);
    if (mean && usage > fullest.usage) fullest = {bookie.name, usage, {}, {}};
  }
  if (fullest.bookie.empty()) return std::nullopt;
  if (has_all_sizes) fullest.used_bytes = rounded(used_bytes);
  return fullest;
}

std::string disk_estimate_text(const std::optional<FullestDisk>& disk, const Freed& freed) {
  if (!disk) return "Disk usage cannot be estimated, because no bookie reported it.";
  const auto now = fmt::format("The fullest disk ({}) is {:.0f}% full", disk->bookie, 100 * disk->usage);
  const auto after = disk->usage_without(freed.disk_bytes);
  if (!after) return now + ". An estimate needs the disk size of every bookie (httpServerEnabled=true).";
  if (freed == kUnknownSize) return now + ".";
  return fmt::format("{}. Removal and compaction would leave it about {:.0f}% full{}.", now, 100 * *after,
                     disk->used_bytes ? ", or less if it holds deleted data" : ", if it holds only topic data");
}

}  // namespace tidemark::cleanup
