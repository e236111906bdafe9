#include "report/disk_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "base/rounded.h"
#include "detect/forecast/disks.h"
#include "detect/forecast/forecast.h"

namespace tidemark::report {

std::int64_t disk_bytes(const results::TopicTotals& topics, std::int64_t bytes) {
  const auto one_copy = static_cast<double>(std::max<std::int64_t>(1, topics.stored.total()));
  const auto copies = 1 + static_cast<double>(topics.extra_copies_bytes) / one_copy;
  return rounded(copies * std::max(0.0, static_cast<double>(bytes)));
}

std::int64_t disk_bytes(const results::Evaluation& evaluation, std::string_view topic, std::int64_t bytes) {
  results::TopicTotals totals;
  for (const auto name : evaluation.partitions_of(topic)) totals += evaluation.find_topic(name)->totals.topics;
  return disk_bytes(totals, bytes);
}

std::int64_t disk_bytes(const results::Evaluation& evaluation, results::StorageCause cause) {
  std::int64_t bytes = 0;
  for (const auto& [name, ns] : evaluation.namespaces()) bytes += disk_bytes(ns.topics, ns.topics.stored[cause]);
  return bytes;
}

std::vector<DiskShare> disk_shares(const results::Evaluation& evaluation) {
  const auto disks = evaluation.storage.known_disk_use();
  std::vector<DiskShare> shares{
      {"deleted", "deleted data that awaits compaction", disks.deleted_bytes.value_or(0)},
      {"unreferenced", "in no topic: newly deleted or orphan ledgers", disks.unreferenced_bytes.value_or(0)},
      {"remainder",
       disks.unreferenced_bytes ? "indexes, deleted data or other files"
                                : "indexes, deleted data, orphan ledgers or other files",
       disks.remainder_bytes.value_or(0)}};
  for (const auto& [cause, name, description] : results::kStorageCauses)
    shares.push_back({name, description, disk_bytes(evaluation, cause)});
  if (!disks.remainder_bytes)
    shares.push_back(
        {"unexplained", "unexplained, because some topics were not read", disks.used_bytes - total_of(shares)});
  std::erase_if(shares, [](const DiskShare& share) { return share.bytes <= 0; });
  std::ranges::stable_sort(shares, std::greater{}, &DiskShare::bytes);
  return shares;
}

std::int64_t total_of(std::span<const DiskShare> shares) {
  return std::transform_reduce(shares.begin(), shares.end(), std::int64_t{0}, std::plus{},
                               [](const DiskShare& share) { return share.bytes; });
}

std::string share_text(std::int64_t bytes, std::int64_t total) {
  const auto percent = std::min(100.0, 100 * static_cast<double>(bytes) / static_cast<double>(total));
  return percent < 1 ? "<1%" : fmt::format("{:.0f}%", percent);
}

bool is_disk_at_risk(const results::Evaluation& evaluation) {
  constexpr double kMargin = 0.15;
  return std::ranges::any_of(evaluation.disks, [&](const results::DiskForecast& disk) {
    const bool fills = disk.severity > model::Severity::kInfo || (disk.scenario == results::Scenario::kJobsReturn &&
                                                                  detect::has_near_date(disk, evaluation.at_ms));
    return !detect::is_index(disk) && (fills || disk.usage >= disk.limit - kMargin);
  });
}

bool disks_have_room(const results::Evaluation& evaluation) {
  return !evaluation.disks.empty() && !is_disk_at_risk(evaluation);
}

}  // namespace tidemark::report
