#include "detector/compaction/removal_outcome.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/escape.h"
#include "base/units.h"
#include "detector/bookie/disks.h"
#include "detector/bookie/settings.h"
#include "detector/compaction/compaction_safety.h"
#include "model/freed_storage.h"
#include "model/results/forecast.h"

namespace tidemark::detector {
namespace {

using Bookies = std::span<const model::BookieView>;

constexpr double kMaxEqualSpread = 0.02;  // disks count as equal if they differ by at most this share of their size

double used_bytes_of(const model::BookieView& bookie) {
  return mean_usage(bookie).value_or(0) * static_cast<double>(bookie.capacity_bytes.value_or(0));
}

// A bookie that has not measured its live data counts with all of its used space.
double live_bytes_of(const model::BookieView& bookie) {
  return bookie.live_bytes > 0 ? static_cast<double>(bookie.live_bytes.value_or(0)) : used_bytes_of(bookie);
}

// Sets the outcome's disks, if they lose `bytes` together. A bookie spreads its ledgers evenly over its directories, so
// its fullest one stands for it.
void add_disks(const BookieFacts& facts, Bookies registered, std::int64_t bytes, RemovalOutcome& outcome) {
  const std::vector<results::Disk> disks = list_bookie_disks(facts.bookies, /*now=*/0, facts.cluster);
  std::vector<DiskOutcome> fullest_by_bookie;
  for (const model::BookieView& bookie : registered) {
    const auto first = std::ssize(outcome.disks);
    for (const results::Disk& disk : disks) {
      if (disk.bookie != bookie.name || !has_reported_size(disk)) continue;
      const double after = usage_after_freeing(disk, static_cast<double>(bytes)).value_or(disk.usage);
      outcome.disks.push_back(
          {.bookie = disk.bookie, .dir = disk.dir, .usage_before = disk.usage, .usage_after = after});
    }
    const std::span<const DiskOutcome> own(outcome.disks.begin() + first, outcome.disks.end());
    if (own.empty()) continue;
    fullest_by_bookie.push_back(std::ranges::max(own, {}, &DiskOutcome::usage_before));
  }
  if (fullest_by_bookie.empty()) return;
  outcome.fullest = std::ranges::max(outcome.disks, {}, &DiskOutcome::usage_after);
  for (const auto usage : {&DiskOutcome::usage_before, &DiskOutcome::usage_after}) {
    const auto [emptiest, fullest] = std::ranges::minmax_element(fullest_by_bookie, {}, usage);
    if ((*fullest).*usage - (*emptiest).*usage > kMaxEqualSpread) outcome.are_disks_unequal = true;
  }
}

// Decides whether a compaction would rewrite the entry logs.
void add_threshold(Bookies registered, const FreedByBookie& freed, std::int64_t deleted_bytes,
                   RemovalOutcome& outcome) {
  double live_bytes = 0;
  double remaining_bytes = 0;
  for (const model::BookieView& bookie : registered) {
    const double live = live_bytes_of(bookie);
    live_bytes += live;
    remaining_bytes += std::max(0.0, live - static_cast<double>(freed.at(bookie.name)));
  }
  if (live_bytes <= 0) return;
  const model::BookieView& strictest = *std::ranges::min_element(registered, {}, compaction_threshold);
  outcome.live_share = remaining_bytes / (live_bytes + static_cast<double>(deleted_bytes));
  outcome.threshold_allows = outcome.live_share < compaction_threshold(strictest);
  outcome.read_threshold = strictest.compaction.major_threshold;
}

// The topics and the disks are read at different times, and a bookie writes its cache later still.
bool do_topics_exceed_disks(const BookieFacts& facts, Bookies registered) {
  constexpr double kMaxExcess = 1.25;
  const FreedByBookie shares = divide_freed_bytes(facts.bookies, facts.cluster, facts.cluster.topic_bytes.value_or(0));
  double excess_bytes = 0;
  for (const model::BookieView& bookie : registered)
    excess_bytes += static_cast<double>(shares.at(bookie.name)) - kMaxExcess * used_bytes_of(bookie);
  return excess_bytes > 0;
}

// True if over a tenth of the disks holds data that is in no topic.
bool has_much_outside_topics(const BookieFacts& facts, Bookies registered) {
  constexpr double kMinShare = 0.1;
  if (!facts.cluster.topic_bytes) return false;
  const FreedByBookie shares = divide_freed_bytes(facts.bookies, facts.cluster, *facts.cluster.topic_bytes);
  double excess_bytes = 0;
  for (const model::BookieView& bookie : registered) {
    const auto capacity = static_cast<double>(bookie.capacity_bytes.value_or(0));
    excess_bytes += used_bytes_of(bookie) - static_cast<double>(shares.at(bookie.name)) - kMinShare * capacity;
  }
  return excess_bytes > 0;
}

// True if a bookie may end over ten points above its estimate. Only equal amounts of data show that ledgers were spread
// evenly. Otherwise a bookie may hold none of the removed data, except what the others are too small to hold.
bool is_placement_uncertain(Bookies registered, const FreedByBookie& freed) {
  constexpr double kMaxError = 0.1;
  const bool all_report_live_data =
      std::ranges::all_of(registered, [](const model::BookieView& bookie) { return bookie.live_bytes > 0; });
  const auto stored_bytes = all_report_live_data ? live_bytes_of : used_bytes_of;
  const auto freed_bytes = [&](const model::BookieView& bookie) { return static_cast<double>(freed.at(bookie.name)); };
  const auto kept_bytes = [&](const model::BookieView& bookie) { return stored_bytes(bookie) - freed_bytes(bookie); };
  const auto [least, most] = std::ranges::minmax_element(registered, {}, stored_bytes);
  const double difference = stored_bytes(*most) - stored_bytes(*least);
  double all_kept_bytes = 0;
  for (const model::BookieView& bookie : registered) all_kept_bytes += kept_bytes(bookie);
  return std::ranges::any_of(registered, [&](const model::BookieView& bookie) {
    const auto capacity = static_cast<double>(bookie.capacity_bytes.value_or(0));
    const double error = std::min(freed_bytes(bookie), all_kept_bytes - kept_bytes(bookie));
    return difference > kMaxEqualSpread * capacity && error > kMaxError * capacity;
  });
}

Obstacle find_obstacle(const BookieFacts& facts, Bookies registered, const FreedByBookie& freed,
                       const RemovalOutcome& outcome) {
  const auto has_usage = [](const model::BookieView& bookie) { return mean_usage(bookie).has_value(); };
  if (std::ranges::none_of(registered, has_usage)) return Obstacle::kUsageUnknown;
  const auto is_unread = [&](const model::BookieView& bookie) {
    return !has_usage(bookie) || (bookie.has_admin_api() && !bookie.has_settings);
  };
  if (std::ranges::any_of(registered, is_unread)) return Obstacle::kBookieUnread;
  if (!std::ranges::all_of(registered, &model::BookieView::has_admin_api)) return Obstacle::kSizeUnknown;
  if (do_topics_exceed_disks(facts, registered)) return Obstacle::kSizesDisagree;
  if (!outcome.compaction.refusals.empty()) return Obstacle::kCompactionUnsafe;
  if (!outcome.threshold_allows) return Obstacle::kThresholdMaySkip;
  return is_placement_uncertain(registered, freed) ? Obstacle::kUnevenData : Obstacle::kNone;
}

// Returns what follows the freed size in a sentence.
std::string obstacle_clause(const RemovalOutcome& outcome) {
  switch (outcome.obstacle) {
    case Obstacle::kBookieUnread:
      return "; the effect on the disks is unknown, because a bookie could not be read";
    case Obstacle::kSizeUnknown:
      return "; a disk estimate needs httpServerEnabled=true on the bookies";
    case Obstacle::kSizesDisagree:
      return "; the effect on the disks is unknown, because the topics report more data than the disks hold";
    case Obstacle::kCompactionUnsafe:
      return ", but compacting the bookies is not safe yet";
    case Obstacle::kThresholdMaySkip:
      if (!outcome.read_threshold) return ", which may be too little for the bookies to compact";
      return fmt::format(", which may be too little for the bookies to compact (majorCompactionThreshold={})",
                         *outcome.read_threshold);
    case Obstacle::kUnevenData:
      return "; the effect on each disk is unknown, because the bookies hold unequal amounts of data";
    case Obstacle::kUsageUnknown:  // Every output has its own line about that.
    case Obstacle::kNone:
      break;
  }
  return {};
}

}  // namespace

RemovalOutcome predict_removal(const BookieFacts& facts, const model::FreedStorage& freed, std::int64_t deleted_bytes) {
  std::vector<model::BookieView> registered;
  std::ranges::remove_copy_if(facts.bookies, std::back_inserter(registered), &model::BookieView::is_unregistered);
  const FreedByBookie freed_by_bookie = divide_freed_bytes(facts.bookies, facts.cluster, freed.disk_bytes);

  RemovalOutcome outcome;
  outcome.freed = freed;
  outcome.compaction = ClusterCompactionCheck(registered, freed_by_bookie, facts.earlier);
  add_disks(facts, registered, freed.disk_bytes + deleted_bytes, outcome);
  add_threshold(registered, freed_by_bookie, deleted_bytes, outcome);
  // A compaction without a removal frees only data that is in no topic.
  outcome.is_upper_bound = freed.bytes > 0 && has_much_outside_topics(facts, registered);
  outcome.obstacle = find_obstacle(facts, registered, freed_by_bookie, outcome);
  return outcome;
}

std::string outcome_sentence(std::string_view subject, const RemovalOutcome& outcome) {
  const model::FreedStorage& freed = outcome.freed;
  const bool frees_topic_data = freed.bytes > 0 || freed.after_rollover_bytes > 0 || !freed.known;
  const bool lowers_disks =
      std::ranges::any_of(outcome.disks, [](const DiskOutcome& disk) { return disk.usage_after < disk.usage_before; });
  if (outcome.is_promised() && lowers_disks) {
    const std::string place =
        outcome.are_disks_unequal ? " on " + formats::escape_unprintable(outcome.fullest.bookie) : "";
    return fmt::format("{} would leave the disk about {:.0f}% full{}{}{}.", subject,
                       kPercent * outcome.fullest.usage_after, outcome.is_upper_bound ? " at most" : "", place,
                       frees_topic_data ? ", and would free " + to_text(freed) : "");
  }
  if (!frees_topic_data) return fmt::format("{} would free no space yet.", subject);
  return fmt::format("{} would free {}{}.", subject, to_text(freed),
                     freed.disk_bytes > 0 ? obstacle_clause(outcome) : "");
}

}  // namespace tidemark::detector
