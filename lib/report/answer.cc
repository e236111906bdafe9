#include "report/answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "base/units.h"
#include "cleanup/disk_estimate.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/write_stop.h"
#include "report/disk_space.h"

namespace tidemark::report {
namespace {

// Such as "3 days", "30 hours" or "45 minutes".
std::string rough_time(Duration length) {
  using namespace std::chrono;
  if (length >= days{2}) return counted(round<days>(length).count(), "day");
  if (length >= hours{2}) return counted(round<hours>(length).count(), "hour");
  return counted(round<minutes>(std::max(length, Duration{0})).count(), "minute");
}

// Continues a sentence about the bookie's disk.
std::string outlook_of(const model::BookieView& bookie, const results::Evaluation& evaluation) {
  if (bookie.state() == model::BookieState::kReadOnly) return "; the bookie is read-only.";
  const auto stop_ms = detect::write_stop_ms(bookie, evaluation.disks);
  if (!stop_ms) return ". " + detect::outlook_text(bookie, evaluation.disks, evaluation.at_ms);
  return fmt::format(
      "; {} in about {}{}.", bookie.when_full.read_only == false ? "shutdown" : "read-only",
      rough_time(Duration{*stop_ms - evaluation.at_ms}),
      std::ranges::any_of(evaluation.disks, &model::DiskForecast::reconstructed) ? " (estimated from ledgers)" : "");
}

std::string disk_line(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  const auto usage = [](const model::BookieView& bookie) {
    return bookie.reachable ? std::max(detect::usage_of(bookie), detect::index_usage_of(bookie)) : std::nullopt;
  };
  const auto fullest = std::ranges::max_element(snapshot.bookies, {}, usage);
  if (fullest == snapshot.bookies.end()) return "Disk usage is unknown.";
  if (!usage(*fullest))
    return "Disk usage is unknown. If the bookies are running, correct clusters.0.bookies.metrics_port.";
  auto line =
      fmt::format("{} {:.0f}% full on {}{}", usage(*fullest) > detect::usage_of(*fullest) ? "Index disk" : "Disk",
                  100 * *usage(*fullest), fullest->name, outlook_of(*fullest, evaluation));
  if (snapshot.filtered && std::ranges::any_of(evaluation.disks, &model::DiskForecast::reconstructed))
    line += " This counts only the selected topics, so the disk may fill sooner.";
  return line;
}

// Returns the disk bytes that removing all abandoned, unused and idle subscriptions frees.
std::int64_t consumerless_bytes(const results::Evaluation& evaluation) {
  std::int64_t bytes = 0;
  for (const auto& [name, ns] : evaluation.namespaces()) {
    const auto& pinned = ns.pinned;
    const auto confirmed = pinned.reclaimable_bytes.value_or(0) - pinned.offloaded.reclaimable;
    // The size for the idle subscriptions includes their ledgers in tiered storage.
    const auto idle = pinned.idle_reclaimable_bytes - (pinned.offloaded.pinned - pinned.offloaded.reclaimable);
    bytes += disk_bytes(ns.topics, confirmed) + disk_bytes(ns.topics, idle);
  }
  return bytes;
}

std::string outcome_of_freeing(const model::Snapshot& snapshot, std::int64_t bytes) {
  const auto disk = cleanup::fullest_disk(snapshot.bookies).value_or(cleanup::FullestDisk{});
  const auto usage = disk.usage_without(bytes).value_or(disk.usage);
  if (disk.usage - usage < 0.01) return "free about " + format_bytes(bytes);
  return fmt::format("leave the disk about {:.0f}% full", 100 * usage);
}

void add_cause_lines(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                     std::vector<std::string>& lines) {
  const auto shares = disk_shares(evaluation);
  if (shares.empty()) return;
  const auto& largest = shares.front();
  // These subscriptions are part of two causes, and `pinned` also includes stuck consumers.
  const DiskShare removable{{}, "held by subscriptions without a consumer", consumerless_bytes(evaluation)};
  const bool is_backlog = largest.name == "idle" || largest.name == "pinned";
  const bool leaks_lead = removable.bytes >= largest.bytes - (is_backlog ? largest.bytes / 5 : 0);
  const auto& main = leaks_lead ? removable : largest;
  lines.push_back(fmt::format("{} of the {} is {}.", share_text(main.bytes, total_of(shares)),
                              evaluation.storage.disks ? "used space" : "known data", main.description));
  const bool all_collect = std::ranges::count(evaluation.findings, "collector_stopped", &model::Finding::cause) == 0;
  if (main.name == "deleted" && all_collect) {
    lines.push_back(fmt::format("A compaction would {}.", outcome_of_freeing(snapshot, main.bytes)));
  } else if (main.name == "unreferenced" &&
             std::ranges::count(evaluation.findings, "uncollected", &model::Finding::cause) > 0) {
    lines.push_back(
        fmt::format("If it was just deleted, a compaction would {}.", outcome_of_freeing(snapshot, main.bytes)));
  } else if (!is_minor(removable.bytes, evaluation.storage.stored.total())) {
    const auto* all = evaluation.coverage.unknown > 0 ? "the known subscriptions without a consumer"
                                                      : "all subscriptions without a consumer";
    lines.push_back(fmt::format("Removing {} would {}. Some may still be needed.", leaks_lead ? "them all" : all,
                                outcome_of_freeing(snapshot, removable.bytes)));
  }
}

}  // namespace

std::vector<std::string> answer_lines(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  std::vector<std::string> lines;
  if (evaluation.outage) lines.push_back(evaluation.outage->cause);
  if (const auto blocked = std::ranges::count(evaluation.findings, "blocks_producers", &model::Finding::cause))
    lines.push_back(
        fmt::format("A backlog quota blocks the producers of {}.", counted(blocked, "topic", "topics or partitions")));
  lines.push_back(disk_line(snapshot, evaluation));
  add_cause_lines(snapshot, evaluation, lines);
  if (evaluation.is_mostly_unknown() && !evaluation.outage)
    lines.emplace_back("The reclaimable space is unknown for most topics.");
  return lines;
}

}  // namespace tidemark::report
