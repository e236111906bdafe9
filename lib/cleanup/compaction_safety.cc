#include "cleanup/compaction_safety.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/rounded.h"
#include "base/units.h"
#include "cleanup/ledger_disks.h"
#include "detect/rules/bookie/garbage.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/write_stop.h"

namespace tidemark::cleanup {
namespace {

// In entry logs: the room for the index, and for the writes that a bookie accepts until it notices its limit.
constexpr double kMarginLogs = 0.25;
// In entry logs: with this much room below diskUsageWarnThreshold, a bookie's scheduled compaction is just as risky.
constexpr double kAmpleLogs = 3;

std::string size_text(double bytes) { return format_bytes(rounded(bytes)); }

// A bookie's settings, with BookKeeper's defaults for those that it does not report.
struct DiskLimits {
  explicit DiskLimits(const model::BookieView& bookie)
      : read_only_above(detect::usage_limit_of(bookie)),
        writable_below(bookie.when_full.low_water_mark.value_or(read_only_above)),
        warn_above(detect::suspends_at(bookie)),
        max_live_share(bookie.compaction.major_threshold.value_or(0.8)),
        log_bytes(static_cast<double>(detect::log_bytes_of(bookie))) {}

  // A compaction copies the live data of one entry log before it deletes that log.
  double peak_bytes() const { return (max_live_share + kMarginLogs) * log_bytes; }

  double read_only_above;
  double writable_below;
  double warn_above;
  double max_live_share;
  double log_bytes;
};

double used_bytes(const model::BookieView& bookie) {
  const auto total = bookie.capacity_bytes.value_or(0);
  if (bookie.free_bytes) return static_cast<double>(total - *bookie.free_bytes);
  return static_cast<double>(total) * detect::mean_usage(bookie).value_or(0);
}

// Applies the rules to a bookie whose directories are known. The arguments must outlive it.
class BookieRules {
 public:
  BookieRules(const model::BookieView& bookie, const CompactionHistory& history,
              std::span<const LedgerDirectory> directories)
      : bookie_(bookie), history_(history), directories_(directories), limits_(bookie) {}

  CompactionCheck check() const {
    using enum CompactionVerdict;
    for (const auto& directory : directories_) {
      if (directory.max_bytes * (1 - directory.usage) >= limits_.log_bytes) continue;
      return {kDiskFull,
              "Less than one entry log is free, so the open entry log may be damaged. If the bookie has logged \"No "
              "space left on device\", "
              "stop the producers until it has restarted, because new messages can be damaged too. " +
                  room_advice(directory)};
    }
    if (history_.was_full) {
      return {kNeedsRestart,
              "An earlier run found less than one entry log free, so the open entry log may be damaged. Restart the "
              "bookie now. Until then, new messages can be damaged too."};
    }
    if (detect::index_usage_of(bookie_) > limits_.read_only_above)
      return {kIndexFull, "An index disk is above its limit. Enlarge it, and then restart the bookie."};
    for (const auto& directory : directories_) {
      if (!has_room(directory, directory.max_bytes))
        return {kTooLittleRoom, "A compaction could fill the disk and destroy messages. " + room_advice(directory)};
    }
    for (const auto& directory : directories_) {
      if (has_room(directory, directory.min_bytes)) continue;
      return {kUnknownRoom,
              "A compaction might fill a disk, because the size of each ledger directory is unknown. See "
              "docs/disk-full.md#several-ledger-directories."};
    }
    // Without a lower mark, writes resume as soon as the compaction has deleted the entry log that it copied.
    if (limits_.writable_below >= limits_.read_only_above || !may_become_read_only()) return {};
    if (final_usage() >= limits_.writable_below) return {kStaysReadOnly, low_water_advice()};
    return {.caution = fmt::format("The bookie may reject writes until the compaction has brought its disk below "
                                   "{:.0f}% (diskUsageLwmThreshold).",
                                   100 * limits_.writable_below)};
  }

 private:
  // Producers can use up all the space below the limit while the compaction runs, so only the rest counts.
  bool has_room(const LedgerDirectory& directory, double bytes) const {
    const auto free = bytes * (1 - directory.usage);
    const auto reserved = bytes * (1 - limits_.read_only_above);
    if (detect::usage_of(bookie_) < limits_.warn_above && free >= kAmpleLogs * limits_.log_bytes) return true;
    return free >= min_free_bytes() && std::min(free, reserved) >= limits_.peak_bytes();
  }

  // A ledger's ID selects its directory, so a full disk keeps receiving writes while another disk is below the limit.
  double min_free_bytes() const {
    const bool has_one_disk = std::ranges::count(directories_, directories_.front().usage, &LedgerDirectory::usage) ==
                              std::ssize(directories_);
    return (has_one_disk || detect::stops_on_any_disk(bookie_) ? 1 : kAmpleLogs) * limits_.log_bytes;
  }

  // The amount satisfies has_room(), whether the disk grows or files leave it.
  std::string room_advice(const LedgerDirectory& directory) const {
    auto bytes = min_free_bytes() + limits_.log_bytes;
    if (directory.min_bytes * (1 - limits_.read_only_above) < limits_.peak_bytes()) {
      const auto below_warning = directory.max_bytes * (1 - limits_.warn_above) / limits_.warn_above;
      bytes = std::max(kAmpleLogs * limits_.log_bytes, below_warning) + kMarginLogs * limits_.log_bytes;
    }
    return fmt::format("Enlarge {} or move other files off it until {} is free{}, and then restart the bookie.",
                       directories_.size() > 1 ? "the disk of " + directory.name : "the disk", size_text(bytes),
                       directories_.size() > 1 ? " for each directory on it" : "");
  }

  // Any directory counts, because the others may be full already or fill at the same time.
  bool may_become_read_only() const {
    // A bookie reports a full disk only after its next disk check.
    const auto is_below_limit = [&](const auto& one) { return one.usage <= limits_.read_only_above; };
    if (bookie_.state() == model::BookieState::kReadOnly || std::ranges::none_of(directories_, is_below_limit))
      return false;
    return std::ranges::any_of(directories_, [&](const LedgerDirectory& one) {
      return one.usage + limits_.peak_bytes() / one.min_bytes > limits_.read_only_above;
    });
  }

  double usage_bound() const {
    const auto by_current_state = usage_after_compaction(bookie_).value();
    return std::min(by_current_state, history_.expected_usage.value_or(by_current_state));
  }

  double final_usage() const { return std::min(usage_bound(), used_bytes(bookie_) / total_bytes()); }
  double total_bytes() const { return static_cast<double>(bookie_.capacity_bytes.value()); }

  std::string low_water_advice() const {
    // Each deleted byte lowers the bound by 1 / max_live_share; see usage_after_compaction().
    const auto missing = (usage_bound() - limits_.writable_below) * total_bytes() * limits_.max_live_share;
    return fmt::format(
        "A compaction can take the disk past {0:.0f}%, and the bookie then stays read-only until it is below {1:.0f}% "
        "(diskUsageLwmThreshold). Free about {2} more on this bookie, or set diskUsageLwmThreshold={3} and restart it.",
        100 * limits_.read_only_above, 100 * limits_.writable_below, size_text(missing), limits_.read_only_above);
  }

  const model::BookieView& bookie_;
  const CompactionHistory& history_;
  std::span<const LedgerDirectory> directories_;
  DiskLimits limits_;
};

CompactionCheck refuse_unreadable(std::string advice) { return {CompactionVerdict::kUnreadable, std::move(advice)}; }

}  // namespace

bool CompactionCheck::risks_data() const {
  using enum CompactionVerdict;
  switch (verdict) {
    case kDiskFull:
    case kNeedsRestart:
    case kIndexFull:
    case kTooLittleRoom:
    case kUnknownRoom:
      return true;
    case kSafe:
    case kUnreadable:
    case kStaysReadOnly:
      break;
  }
  return false;
}

bool CompactionCheck::may_delete_unused_logs() const {
  using enum CompactionVerdict;
  switch (verdict) {
    case kTooLittleRoom:
    case kUnknownRoom:
    case kStaysReadOnly:
      return true;
    case kSafe:
    case kUnreadable:
    case kDiskFull:
    case kNeedsRestart:
    case kIndexFull:
      break;
  }
  return false;
}

CompactionCheck check_compaction(const model::BookieView& bookie, const CompactionHistory& history) {
  if (!bookie.reachable) {
    return refuse_unreadable(
        "The bookie's HTTP port did not respond. Use a host that reaches it, such as a pod in the cluster, and check "
        "clusters[].bookies.metrics_port.");
  }
  if (!bookie.has_admin_api()) {
    return refuse_unreadable(
        "The admin API did not respond. Set httpServerEnabled=true in bookkeeper.conf, with httpServerPort equal to "
        "the metrics port, and restart one bookie at a time.");
  }
  const auto directories = ledger_directories(bookie);
  if (directories.empty())
    return refuse_unreadable("The usage of a disk is unknown, as just after a restart. Try again in a minute.");
  auto check = BookieRules(bookie, history, directories).check();
  const auto& compaction = bookie.compaction;
  const bool is_suspended = compaction.major_suspended == true && compaction.minor_suspended == true;
  check.starts_by_itself =
      compaction.forced_when_full == true && !is_suspended && detect::usage_of(bookie) > detect::suspends_at(bookie);
  return check;
}

// Every entry log that remains has at least `max_live_share` of live data, so the logs shrink to at most
// live / max_live_share. Only proven log bytes count as shrinking, because the disk may also hold other files.
std::optional<double> usage_after_compaction(const model::BookieView& bookie,
                                             std::span<const model::BookieView> cluster, std::int64_t freed_bytes) {
  if (!bookie.capacity_bytes) return std::nullopt;
  const DiskLimits limits(bookie);
  const auto used = used_bytes(bookie);
  double cluster_used = 0;
  // A bookie that did not report its size is taken to be like this one.
  for (const auto& one : cluster) cluster_used += one.has_admin_api() ? used_bytes(one) : used;
  const auto freed = cluster_used > 0 ? static_cast<double>(freed_bytes) * used / cluster_used : 0;

  const auto live = bookie.live_bytes ? static_cast<double>(*bookie.live_bytes) : used;
  const auto& logs = bookie.logs;
  const auto open_logs = limits.log_bytes * static_cast<double>(bookie.dir_usage_ratio.size());
  const auto since_start = logs.written_bytes && logs.reclaimed_bytes ? *logs.written_bytes - *logs.reclaimed_bytes : 0;
  const auto closed_logs =
      std::max({live, static_cast<double>(logs.total_bytes.value_or(0)), static_cast<double>(since_start) - open_logs});
  const auto other_files = std::max(0.0, used - closed_logs);
  return (other_files + std::max(0.0, live - freed) / limits.max_live_share) /
         static_cast<double>(*bookie.capacity_bytes);
}

std::string read_only_advice(const model::BookieView& bookie) {
  const DiskLimits limits(bookie);
  const auto usage = std::max(detect::usage_of(bookie), detect::index_usage_of(bookie)).value_or(1);
  if (usage > limits.read_only_above) {
    return fmt::format(
        "The bookie is read-only, because a disk is more than {:.0f}% full. Remove more data, or enlarge the disk and "
        "then restart the bookie.",
        100 * limits.read_only_above);
  }
  if (usage >= limits.writable_below) {
    return fmt::format(
        "The bookie stays read-only until its disk is below {:.0f}% (diskUsageLwmThreshold). Restart it to make it "
        "writable now.",
        100 * limits.writable_below);
  }
  return "The bookie is read-only although its disks have room. See docs/runbooks/bookies.md#bookie_read_only.";
}

std::vector<std::string> lines_of(std::span<const BookieNote> notes) {
  std::map<std::string_view, std::vector<std::string_view>> bookies;
  for (const auto& note : notes) {
    if (!note.text.empty()) bookies[note.text].push_back(note.bookie);
  }
  std::vector<std::string> lines;
  lines.reserve(bookies.size());
  for (const auto& [text, names] : bookies) lines.push_back(fmt::format("{}: {}", fmt::join(names, ", "), text));
  return lines;
}

ClusterCompaction::ClusterCompaction(std::span<const model::BookieView> bookies, std::int64_t freed_bytes) {
  std::vector<BookieNote> notes;
  for (const auto& bookie : bookies) {
    auto check = check_compaction(bookie, {.expected_usage = usage_after_compaction(bookie, bookies, freed_bytes)});
    has_admin_api = has_admin_api || bookie.has_admin_api();
    has_safe_bookie = has_safe_bookie || check.is_safe();
    notes.push_back({bookie.name, std::move(check.advice)});
  }
  refusals = lines_of(notes);
}

}  // namespace tidemark::cleanup
