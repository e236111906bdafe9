#include "advice/headline.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "advice/disk_space.h"
#include "advice/risk.h"
#include "base/units.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/forecast.h"
#include "detector/forecast/forecast_text.h"

namespace tidemark::advice {
namespace {

std::string usage_text(const results::Disk& disk) {
  return fmt::format("{} {:.0f}% full on {}", detector::is_index_disk(disk) ? "Index disk" : "Disk", 100 * disk.usage,
                     disk.bookie);
}

// Describes the most urgent disk. Also names the fullest disk if it is read-only or near its limit.
std::string disk_line(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  const auto is_read_only = [&](const results::Disk& disk) {
    const auto bookie = std::ranges::find(snapshot.bookies, disk.bookie, &model::BookieView::name);
    return bookie->state() == model::BookieState::kReadOnly;
  };
  const auto& fullest_disk = *std::ranges::max_element(evaluation.disks, {}, &results::Disk::usage);
  const auto& first = *detector::most_urgent_disk(evaluation);
  const bool has_date = first.full_ms.has_value();
  std::vector<std::string> sentences;
  if (is_read_only(fullest_disk)) sentences.push_back(usage_text(fullest_disk) + "; the bookie is read-only.");
  if (!is_read_only(fullest_disk) || (has_date && !is_read_only(first))) {
    sentences.push_back(fmt::format("{}. {}{}", usage_text(first), detector::outlook_text(snapshot, evaluation, first),
                                    detector::caveats_text(evaluation, first)));
  }
  if (!is_read_only(fullest_disk) && is_near_limit(fullest_disk) && fullest_disk.usage >= first.usage + 0.01)
    sentences.push_back(usage_text(fullest_disk) + ".");
  return fmt::to_string(fmt::join(sentences, " "));
}

// Returns a report line that says why no bookie has reported its disk usage, and what the operator can try.
std::string missing_disks_line(const model::Snapshot& snapshot) {
  constexpr std::string_view kStandaloneFiles =
      "Its journal and entry logs keep space after messages are deleted, so check its data folder with du.";
  const auto& bookies = snapshot.bookies;
  if (bookies.empty()) {
    if (snapshot.filtered || !snapshot.shard.reads_bookies()) return "Disk usage is unknown: no bookie was checked.";
    return "Disk usage is unknown: no bookie was found. Add --set clusters.0.bookies.urls.0=http://HOST:PORT.";
  }
  const auto& first = bookies.front();
  if (first.reachable) return fmt::format("Disk usage is unknown: bookie {} does not report it yet.", first.name);
  if (may_be_standalone(snapshot)) {
    if (snapshot.defaults.cluster == "standalone")
      return fmt::format("Pulsar standalone reports no disk usage. {}", kStandaloneFiles);
    return fmt::format(
        "Disk usage is unknown. Either bookie {} is down, or this is Pulsar standalone, which reports none. {}",
        first.name, kStandaloneFiles);
  }
  if (bookies_may_be_down(snapshot))
    return "Disk usage is unknown: every bookie refused the connection. They may be down.";
  return fmt::format(
      "Disk usage is unknown: the bookies may be down or out of reach. Run Tidemark in the cluster's network, or "
      "forward their HTTP ports and add --set clusters.0.bookies.urls.0=URL, with urls.1 and so on. The first error: "
      "{}.",
      first.problem);
}

// The totals of the subscriptions without a consumer that a plan could remove.
struct ConsumerlessTotals {
  std::int64_t freed_bytes = 0;
  // The size of these subscriptions' backlogs. If a removal frees at least 75% of that size, this equals `freed_bytes`,
  // so that the headline needs only one figure.
  std::int64_t held_bytes = 0;
  double bytes_per_day = 0;
  SizeFormat format;
};

ConsumerlessTotals consumerless_totals(const Situation& situation, const Backlogs& backlogs) {
  ConsumerlessTotals sum;
  CursorSet cursors;
  for (const auto& backlog : backlogs.list) {
    const bool stays = backlog.cause == BacklogCause::kScheduledJob || backlog.cause == BacklogCause::kKept;
    if (stays || !results::could_be_removed(backlog.largest)) continue;
    cursors.insert(backlog.members.begin(), backlog.members.end());
    if (backlog.cause != BacklogCause::kUnread)
      sum.held_bytes += backlog.bytes_as_slowest_cursor + backlog.retained_bytes;
    sum.bytes_per_day += backlog.bytes_per_day;
  }
  sum.freed_bytes = bytes_freed_without_cursors(situation.evaluation, cursors).value_or(0);
  sum.format = size_format_for(situation, cursors);
  if (sum.freed_bytes >= sum.held_bytes / 4 * 3) sum.held_bytes = sum.freed_bytes;
  return sum;
}

// Returns what the removal would do, such as "leave the disk about 16% full". If a disk size is unknown or estimated,
// gives the freed size instead.
std::string removal_effect_text(const results::Evaluation& evaluation, const ConsumerlessTotals& removed) {
  const auto outcome = predict_disk_outcome(evaluation, {.freed_bytes = removed.freed_bytes});
  if (!outcome || std::ranges::any_of(evaluation.disks, &results::Disk::size_estimated))
    return "free about " + removed.format.size_and_growth(removed.freed_bytes, 0);
  return fmt::format("leave the disk about {:.0f}% full", 100 * outcome->usage);
}

// Adds the lines that say what uses most of the space, and what removing subscriptions without a consumer would free.
void add_cause_lines(const Situation& situation, const Backlogs& backlogs, bool is_healthy,
                     std::vector<std::string>& lines) {
  const auto& evaluation = situation.evaluation;
  const auto shares = disk_shares(evaluation);
  if (shares.empty()) return;
  const auto consumerless = consumerless_totals(situation, backlogs);
  const auto& largest = shares.front();
  // Subscriptions without a consumer are the main cause if their removal frees at least as many bytes as the largest
  // category of disk usage holds. If that category is a backlog, freeing 80% is enough, because the category may
  // consist mostly of these same subscriptions.
  const bool consumerless_is_main_cause =
      consumerless.freed_bytes >= largest.bytes - (largest.is_backlog ? largest.bytes / 5 : 0);
  const auto share_line = [&](std::int64_t bytes, std::string_view description) {
    return fmt::format("{} of the {} is {}.", share_text(bytes, sum_share_bytes(shares)),
                       evaluation.storage.disks ? "used space" : "known data", description);
  };
  if (evaluation.disks.empty() && consumerless.held_bytes > 0) {
    lines.push_back(
        fmt::format("Subscriptions without a consumer hold about {}.",

                    consumerless.format.size_and_growth(consumerless.held_bytes, consumerless.bytes_per_day)));
    if (consumerless_is_main_cause) return;
  }
  if (!consumerless_is_main_cause) return lines.push_back(share_line(largest.bytes, largest.description));
  lines.push_back(
      share_line(consumerless.freed_bytes, "held by subscriptions without a consumer, and by nothing else"));
  if (is_healthy) return;
  lines.push_back(fmt::format("Removing them all would {}. Some may still be needed.",
                              removal_effect_text(evaluation, consumerless)));
}

// True if all topics and bookies were read.
bool has_complete_data(const Situation& situation) {
  const auto& evaluation = situation.evaluation;
  return evaluation.coverage.unknown == 0 && !evaluation.storage.may_omit_topics() &&
         std::ranges::all_of(situation.snapshot.bookies, &model::BookieView::reachable);
}

// Returns the last line about a cluster without warnings, or an empty string if its disks may be in danger.
std::string all_clear_line(const Situation& situation) {
  const results::Evaluation& evaluation = situation.evaluation;
  if (evaluation.disks.empty()) return "The topics and subscriptions that were read have no warning.";
  if (!detector::disks_are_safe_for_now(evaluation)) return {};
  if (!has_complete_data(situation) || !evaluation.growth.caveat.empty())
    return "Nothing is urgent in the data that was read.";
  const bool has_date = detector::most_urgent_disk(evaluation)->full_ms.has_value();
  return has_date ? "Nothing is urgent yet." : "Nothing is urgent.";
}

}  // namespace

std::vector<std::string> build_headline(const Situation& situation, const Backlogs& backlogs, bool is_healthy) {
  const auto& evaluation = situation.evaluation;
  std::vector<std::string> lines;
  if (evaluation.outage) lines.push_back(evaluation.outage->cause);
  std::set<std::string_view> blocked;
  for (const auto& finding : evaluation.findings | std::views::filter(blocks_producers))
    blocked.insert(model::without_partition(finding.topic.value()));
  if (!blocked.empty())
    lines.push_back(fmt::format("A backlog quota blocks the producers of {}.", counted(blocked.size(), "topic")));
  if (!evaluation.disks.empty()) lines.push_back(disk_line(situation.snapshot, evaluation));
  add_cause_lines(situation, backlogs, is_healthy, lines);
  const bool sees_whole_cluster = situation.snapshot.covers_all_topics();
  if (evaluation.is_mostly_unknown()) {
    if (!evaluation.outage) lines.emplace_back("The reclaimable space is unknown for most topics.");
  } else if (is_healthy && sees_whole_cluster && !situation.requests_failed &&
             !bookies_may_be_down(situation.snapshot)) {
    std::string line = all_clear_line(situation);
    if (!line.empty()) lines.push_back(std::move(line));
  }
  if (evaluation.disks.empty()) lines.push_back(missing_disks_line(situation.snapshot));
  lines.insert(lines.end(), situation.snapshot.scope_notes.begin(), situation.snapshot.scope_notes.end());
  return lines;
}

}  // namespace tidemark::advice
