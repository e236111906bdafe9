#include "cleanup/disk_estimate.h"

#include <fmt/format.h>

namespace tidemark::cleanup {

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
