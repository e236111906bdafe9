#include "advice/disk_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <ranges>

#include "base/rounded.h"
#include "base/units.h"
#include "model/results/trim_order.h"

namespace tidemark::advice {
namespace {

results::TopicTotals sum_of_partitions(const results::Evaluation& evaluation, std::string_view topic) {
  results::TopicTotals totals;
  for (const auto name : evaluation.partitions_of(topic)) totals += evaluation.find_topic(name)->totals.topics;
  return totals;
}

}  // namespace

std::int64_t disk_bytes(const results::TopicTotals& topics, std::int64_t bytes) {
  return rounded(topics.disk_bytes_per_stored_byte() * std::max(0.0, static_cast<double>(bytes)));
}

std::int64_t disk_bytes(const results::Evaluation& evaluation, std::string_view topic, std::int64_t bytes) {
  return disk_bytes(sum_of_partitions(evaluation, topic), bytes);
}

std::vector<DiskShare> disk_shares(const results::Evaluation& evaluation) {
  const auto disks = evaluation.storage.known_disk_use();
  // Pulsar does not report the size of an unloaded topic's last ledger, so that space looks like orphan ledgers. If
  // there are such topics, the description names both possibilities.
  const auto unless_unmeasured = [&](std::string_view orphans) {
    return evaluation.storage.unmeasured_last_ledgers > 0 ? "in the last ledgers of unloaded topics, or in no topic"
                                                          : orphans;
  };
  std::vector<DiskShare> shares{
      {"deleted", "deleted data that awaits compaction", disks.deleted_bytes.value_or(0)},
      {"unreferenced", unless_unmeasured("in no topic: newly deleted or orphan ledgers"),
       disks.unreferenced_bytes.value_or(0)},
      {"remainder",
       disks.unreferenced_bytes ? "indexes, deleted data or other files"
                                : unless_unmeasured("indexes, deleted data, orphan ledgers or other files"),
       disks.remainder_bytes.value_or(0)}};
  for (const auto& [cause, name, description] : results::kStorageCauses)
    shares.push_back({name, description, evaluation.totals().topics.disk_bytes(cause),
                      std::ranges::count(results::kBacklogCauses, cause) > 0});
  if (!disks.remainder_bytes)
    shares.push_back(
        {"unexplained", "unexplained, because some topics were not read", disks.used_bytes - sum_share_bytes(shares)});
  std::erase_if(shares, [](const DiskShare& share) { return share.bytes <= 0; });
  std::ranges::stable_sort(shares, std::greater{}, &DiskShare::bytes);
  return shares;
}

std::int64_t sum_share_bytes(std::span<const DiskShare> shares) {
  return std::transform_reduce(shares.begin(), shares.end(), std::int64_t{0}, std::plus{},
                               [](const DiskShare& share) { return share.bytes; });
}

std::string share_text(std::int64_t bytes, std::int64_t total) {
  const auto percent = std::min(100.0, 100 * static_cast<double>(bytes) / static_cast<double>(total));
  return percent < 1 ? "<1%" : fmt::format("{:.0f}%", percent);
}

std::string SizeFormat::size(std::int64_t bytes) const {
  return format_bytes(rounded(static_cast<double>(bytes) / divisor));
}

std::string SizeFormat::size_and_growth(std::int64_t bytes, double bytes_per_day) const {
  if (bytes_per_day < 1) return fmt::format("{} ({})", size(bytes), unit);
  return fmt::format("{} ({}, growing by {} per day)", size(bytes), unit, size(rounded(bytes_per_day)));
}

SizeFormat size_format_for(const Situation& situation, std::string_view topic) {
  if (situation.copies == Copies::kAll) return {};
  return {"one copy", sum_of_partitions(situation.evaluation, topic).disk_bytes_per_stored_byte()};
}

SizeFormat size_format_for(const Situation& situation, const CursorSet& cursors) {
  if (situation.copies == Copies::kAll || cursors.empty()) return {};
  const auto freed = [&](Copies copies) {
    return static_cast<double>(bytes_freed_without_cursors(situation.evaluation, cursors, copies).value_or(0));
  };
  auto format = size_format_for(situation, cursors.begin()->first);
  // The topics can have different write quorums, so use the mean number of copies of the freed data.
  if (const auto one_copy = freed(Copies::kOne); one_copy > 0) format.divisor = freed(Copies::kAll) / one_copy;
  return format;
}

std::optional<std::int64_t> bytes_freed_without_cursors(const results::Evaluation& evaluation, const CursorSet& cursors,
                                                        Copies copies) {
  const auto is_gone = [&](const model::CursorVerdict& cursor) { return contains(cursors, cursor); };
  const auto topics = std::views::keys(cursors);
  std::optional<std::int64_t> bytes;
  for (const auto topic : std::set<std::string_view>(topics.begin(), topics.end())) {
    for (const auto name : evaluation.partitions_of(topic)) {
      const auto partition = evaluation.find_topic(name);
      // Skip a partition with only healthy cursors, because its ledgers may not have been read.
      if (std::ranges::none_of(partition->cursors, model::is_notable)) continue;
      const auto& totals = partition->totals;
      const auto freed = results::TrimOrder(*partition).freed_by(is_gone);
      if (!freed) continue;
      // Subtract all offloaded bytes. Brokers offload the oldest ledgers, which are also the first to be deleted.
      const auto on_bookies = std::max<std::int64_t>(0, *freed - totals.pinned.offloaded.pinned);
      bytes = results::plus(bytes, copies == Copies::kOne ? on_bookies : disk_bytes(totals.topics, on_bookies));
    }
  }
  return bytes;
}

}  // namespace tidemark::advice
