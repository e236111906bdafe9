#include "report/answer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/sorted.h"
#include "base/units.h"
#include "detect/forecast/disks.h"
#include "detect/forecast/forecast.h"
#include "detect/forecast/forecast_text.h"
#include "report/disk_space.h"
#include "results/trim_order.h"

namespace tidemark::report {
namespace {

std::string usage_text(const results::Disk& disk) {
  return fmt::format("{} {:.0f}% full on {}", detect::is_index(disk) ? "Index disk" : "Disk", 100 * disk.usage,
                     disk.bookie);
}

// Names the disk that fills first. A read-only bookie comes before it, and any other disk near its limit after it.
std::string disk_line(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  if (snapshot.bookies.empty()) return "Disk usage is unknown.";
  if (evaluation.disks.empty())
    return "Disk usage is unknown. If the bookies are running, correct clusters.0.bookies.metrics_port.";
  const auto is_read_only = [&](const results::Disk& disk) {
    const auto bookie = std::ranges::find(snapshot.bookies, disk.bookie, &model::BookieView::name);
    return bookie->state() == model::BookieState::kReadOnly;
  };
  const auto& fullest = *std::ranges::max_element(evaluation.disks, {}, &results::Disk::usage);
  const auto& first = *detect::most_urgent_disk(evaluation);
  const bool has_date = detect::has_near_date(first, evaluation.at_ms);
  std::vector<std::string> sentences;
  if (is_read_only(fullest)) sentences.push_back(usage_text(fullest) + "; the bookie is read-only.");
  if (!is_read_only(fullest) || (has_date && !is_read_only(first))) {
    sentences.push_back(fmt::format("{}. {}{}", usage_text(first), detect::outlook_text(snapshot, evaluation, first),
                                    detect::caveats_text(evaluation, first)));
  }
  if (!is_read_only(fullest) && fullest.usage >= std::max(fullest.limit - detect::kNearLimit, first.usage + 0.01))
    sentences.push_back(usage_text(fullest) + ".");
  return fmt::to_string(fmt::join(sentences, " "));
}

// Returns the disk bytes that removing all subscriptions without a consumer frees.
std::int64_t consumerless_bytes(const results::Evaluation& evaluation) {
  std::int64_t bytes = 0;
  evaluation.subscriptions_by_topic(results::with_findings(), [&](std::span<const results::Subscription> of_topic) {
    const auto is_removed = [&](const model::CursorVerdict& cursor) {
      const auto* found = find_sorted(of_topic, cursor.cursor, &results::Subscription::cursor);
      return found != nullptr && results::could_be_removed(*found);
    };
    for (const auto name : evaluation.partitions_of(of_topic.front().topic)) {
      const auto partition = evaluation.find_topic(name);
      const auto freed = results::TrimOrder(*partition).freed_by(is_removed).value_or(0);
      bytes += disk_bytes(partition->totals.topics, freed - partition->totals.pinned.offloaded.pinned);
    }
  });
  return bytes;
}

// Describes the fullest ledger disk after `bytes` are freed.
std::string outcome_of_freeing(const results::Evaluation& evaluation, std::int64_t bytes) {
  double before = 0;
  double after = 0;
  for (const auto& disk : evaluation.disks) {
    if (detect::is_index(disk)) continue;
    const auto usage = disk.size_estimated ? std::nullopt : detect::usage_without(disk, static_cast<double>(bytes));
    before = std::max(before, disk.usage);
    after = std::max(after, usage.value_or(disk.usage));
  }
  if (before - after < 0.01) return "free about " + format_bytes(bytes);
  return fmt::format("leave the disk about {:.0f}% full", 100 * after);
}

void add_cause_lines(const results::Evaluation& evaluation, std::vector<std::string>& lines) {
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
    lines.push_back(fmt::format("A compaction would {}.", outcome_of_freeing(evaluation, main.bytes)));
  } else if (main.name == "unreferenced" &&
             std::ranges::count(evaluation.findings, "uncollected", &model::Finding::cause) > 0) {
    lines.push_back(
        fmt::format("If it was just deleted, a compaction would {}.", outcome_of_freeing(evaluation, main.bytes)));
  } else if (!is_minor(removable.bytes, evaluation.storage.stored.total())) {
    const auto* all = evaluation.coverage.unknown > 0 ? "the known subscriptions without a consumer"
                                                      : "all subscriptions without a consumer";
    lines.push_back(fmt::format("Removing {} would {}. Some may still be needed.", leaks_lead ? "them all" : all,
                                outcome_of_freeing(evaluation, removable.bytes)));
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
  add_cause_lines(evaluation, lines);
  if (evaluation.is_mostly_unknown() && !evaluation.outage)
    lines.emplace_back("The reclaimable space is unknown for most topics.");
  return lines;
}

}  // namespace tidemark::report
