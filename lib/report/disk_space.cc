#include "report/disk_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "base/rounded.h"
#include "cleanup/disk_estimate.h"
#include "detect/rules/disk/disks.h"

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

bool is_disk_at_risk(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  constexpr double kMargin = 0.15;
  return std::ranges::any_of(snapshot.bookies, [&](const model::BookieView& bookie) {
    const auto* forecast = detect::forecast_of(bookie, evaluation.disks);
    const bool fills = forecast != nullptr && !detect::is_index(*forecast);
    return fills || detect::usage_of(bookie) >= detect::usage_limit_of(bookie) - kMargin;
  });
}

bool disks_have_room(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  return cleanup::fullest_disk(snapshot.bookies) && !is_disk_at_risk(snapshot, evaluation);
}

}  // namespace tidemark::report
