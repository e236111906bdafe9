#include "detector/compaction/compaction_safety.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "base/lookup.h"
#include "base/manual.h"
#include "base/rounded.h"
#include "base/units.h"
#include "detector/bookie/garbage.h"
#include "detector/compaction/ledger_disks.h"
#include "model/results/forecast.h"

namespace tidemark::detector {
namespace {

// A disk has ample room for a compaction if this many entry logs fit in its free space, and its usage is below
// diskUsageWarnThreshold. Below that threshold, the bookie runs its scheduled compactions anyway.
constexpr double kAmpleFreeEntryLogs = 3;

std::string size_text(double bytes) { return format_bytes(rounded(bytes)); }

// Returns the bytes of write cache per ledger directory. If the bookie reports neither the cache size nor its direct
// memory, assumes half an entry log in total, which matches Pulsar's default of 512 MB.
double write_cache_of_directory(const model::BookieView& bookie) {
  const auto directories = std::max<std::int64_t>(1, std::ssize(bookie.dir_usage_ratio));
  const auto total = bookie.compaction.write_cache_bytes.value_or(entry_log_size_limit(bookie) / 2);
  return static_cast<double>(bookie.dir_write_cache_bytes.value_or(total / directories));
}

// Returns the disk space that RocksDB preallocates at its first write after a bookie starts: 1.1 times the write buffer
// size for each of a directory's two indexes.
double rocksdb_preallocated_bytes(const model::BookieView& bookie) {
  constexpr std::int64_t kDefaultWriteBufferBytes = 64 << 20;
  return 1.1 * static_cast<double>(kDefaultWriteBufferBytes +
                                   bookie.compaction.index_buffer_bytes.value_or(kDefaultWriteBufferBytes));
}

// A bookie's settings, with BookKeeper's defaults for those that it does not report. Sizes are for one directory.
struct DiskLimits {
  explicit DiskLimits(const model::BookieView& bookie)
      : read_only_above(disk_usage_limit(bookie)),
        writable_below(low_water_mark(bookie)),
        warn_above(suspension_usage_ratio(bookie)),
        max_live_share(compaction_threshold(bookie)),
        entry_log_limit_bytes(static_cast<double>(entry_log_size_limit(bookie))),
        write_cache_bytes(write_cache_of_directory(bookie)),
        index_allocation_bytes(rocksdb_preallocated_bytes(bookie)),
        disk_check_period(std::max(kDefaultDiskCheckInterval, disk_check_interval(bookie))) {}

  // Returns the extra space that a compaction needs: it copies an entry log's live data before it deletes that log.
  double compaction_copy_bytes() const { return max_live_share * entry_log_limit_bytes; }

  // Returns the space to reserve for producers' writes. A bookie notices a full disk only at its next disk check, and
  // accepts writes until then. The reserve is the write cache, plus an assumed quarter of an entry log for every ten
  // seconds between checks. See also CompactionSafetyRules::max_write_rate().
  double write_reserve_bytes() const {
    const auto checks =
        static_cast<double>(disk_check_period.count()) / static_cast<double>(kDefaultDiskCheckInterval.count());
    return write_cache_bytes + checks * entry_log_limit_bytes / 4;
  }

  double peak_extra_bytes() const { return compaction_copy_bytes() + write_reserve_bytes(); }

  // Disk usage ratios from 0 to 1: diskUsageThreshold, diskUsageLwmThreshold and diskUsageWarnThreshold.
  double read_only_above;
  double writable_below;
  double warn_above;
  // majorCompactionThreshold: a major compaction rewrites the entry logs with a lower share of live data.
  double max_live_share;
  double entry_log_limit_bytes;
  double write_cache_bytes;
  double index_allocation_bytes;
  Duration disk_check_period;
};

double used_bytes(const model::BookieView& bookie) {
  const auto total = bookie.capacity_bytes.value_or(0);
  if (bookie.free_bytes) return static_cast<double>(total - *bookie.free_bytes);
  return static_cast<double>(total) * mean_usage(bookie).value_or(0);
}

// Checks whether one bookie is safe to compact. `directories` must not be empty, and the constructor's arguments must
// outlive this object.
class CompactionSafetyRules {
 public:
  CompactionSafetyRules(const model::BookieView& bookie, const EarlierBookieMeasurements& history,
                        std::span<const LedgerDirectory> directories)
      : bookie_(bookie), history_(history), directories_(directories), limits_(bookie) {}

  CompactionCheck check() const {
    using enum CompactionVerdict;
    for (const auto& directory : directories_) {
      if (directory.max_bytes * (1 - directory.usage) >= limits_.entry_log_limit_bytes) continue;
      return {kDiskFull,
              "Less than one entry log is free, so the open entry log may be damaged. If the bookie has logged \"No "
              "space left on device\", "
              "stop the producers until it has restarted, because new messages can be damaged too. " +
                  free_space_advice(directory)};
    }
    if (history_.was_full) {
      return {kNeedsRestart,
              "The disk had less than one entry log free earlier, so the open entry log may be damaged. Restart the "
              "bookie now. Until then, new messages can be damaged too."};
    }
    if (highest_usage(bookie_.index_usage_ratio) > limits_.read_only_above)
      return {kIndexFull, "An index disk is above its limit. Enlarge it, and then restart the bookie."};
    for (const auto& directory : directories_) {
      if (has_room(directory, directory.max_bytes)) continue;
      auto advice = "A compaction could fill the disk and destroy messages. " + free_space_advice(directory);
      if (limits_.write_cache_bytes > limits_.entry_log_limit_bytes)
        advice += " A smaller dbStorage_writeCacheMaxSizeMb may be enough instead.";
      return {kTooLittleRoom, advice};
    }
    for (const auto& directory : directories_) {
      if (has_room(directory, directory.min_bytes)) continue;
      return {kUnknownRoom,
              fmt::format("A compaction might fill a disk, because the size of each ledger directory is unknown. Each "
                          "needs {} of disk size and {} of free space. To check that yourself, see "
                          "{}.",
                          size_text(limits_.peak_extra_bytes() / (1 - limits_.read_only_above)),
                          size_text(recommended_free_bytes()),
                          manual_page("docs/bookie-recovery.md#several-ledger-directories"))};
    }
    const auto max_rate = max_write_rate();
    if (max_rate && history_.written_bytes_per_second > *max_rate) {
      return {kTooBusy,
              fmt::format("Producers write {}/s, and could fill the disk during a compaction. Slow them to {}/s, or "
                          "pause them.",
                          size_text(history_.written_bytes_per_second), size_text(*max_rate))};
    }
    // A compaction may briefly push the disk over the read-only limit. Normally that is harmless: the bookie is
    // writable again once it deletes the entry log that it has copied. With a lower diskUsageLwmThreshold, it may stay
    // read-only.
    if (!has_low_water_mark(bookie_) || !may_become_read_only()) return {.max_bytes_per_second = max_rate};
    if (!ends_below_low_water_mark(max_usage_after_compaction())) return {kStaysReadOnly, low_water_advice()};
    return {.caution = low_water_caution(), .max_bytes_per_second = max_rate};
  }

 private:
  bool has_ample_room(const LedgerDirectory& directory, double bytes) const {
    return highest_usage(bookie_.dir_usage_ratio) < limits_.warn_above &&
           bytes * (1 - directory.usage) >= kAmpleFreeEntryLogs * limits_.entry_log_limit_bytes;
  }

  // Returns the highest write rate, in bytes per second, that cannot fill a disk during a compaction, or nullopt if all
  // disks have ample room. It allows for a burst: producers buffer messages while the bookie is read-only, up to their
  // send timeout. They send them all once it is writable, and keep writing until its next disk check.
  std::optional<double> max_write_rate() const {
    constexpr Duration kSendTimeout = std::chrono::seconds{30};  // the default of Pulsar's clients
    const std::chrono::duration<double> burst = kSendTimeout + disk_check_interval(bookie_);
    std::optional<double> lowest;
    for (const auto& directory : directories_) {
      if (has_ample_room(directory, directory.min_bytes)) continue;
      const auto reserved = directory.min_bytes * (1 - limits_.read_only_above);
      const auto rate = (reserved - limits_.compaction_copy_bytes() - limits_.write_cache_bytes) / burst.count();
      lowest = std::min(rate, lowest.value_or(rate));
    }
    return lowest;
  }

  // True if a compaction fits in `directory`, assuming that its size is `bytes`. Unless has_ample_room(), only the
  // space above the read-only limit counts, because producers can fill the rest during the compaction.
  bool has_room(const LedgerDirectory& directory, double bytes) const {
    const auto free = bytes * (1 - directory.usage);
    const auto reserved = bytes * (1 - limits_.read_only_above);
    if (has_ample_room(directory, bytes)) return true;
    const auto unallocated = bookie_.logs.written_bytes == 0 ? limits_.index_allocation_bytes : 0;
    return free >= min_free_bytes() && std::min(free - unallocated, reserved) >= limits_.peak_extra_bytes();
  }

  // Returns the free space that each directory needs: normally one entry log. A bookie that stays writable while one of
  // its several disks is full needs more, because it keeps writing to the full disk (the ledger ID selects the disk).
  double min_free_bytes() const {
    const bool has_one_disk = std::ranges::count(directories_, directories_.front().usage, &LedgerDirectory::usage) ==
                              std::ssize(directories_);
    return (has_one_disk || stops_on_any_disk(bookie_) ? 1 : kAmpleFreeEntryLogs) * limits_.entry_log_limit_bytes;
  }

  // Returns how much space the operator is told to free before restarting the bookie: what the compaction needs, plus
  // what RocksDB preallocates after the restart, plus half an entry log for the writes until the restart.
  double recommended_free_bytes() const {
    return std::max(min_free_bytes(), limits_.peak_extra_bytes()) + limits_.index_allocation_bytes +
           limits_.entry_log_limit_bytes / 2;
  }

  // Returns advice on how much free space a safe compaction needs. The amount is enough whether the operator enlarges
  // the disk or deletes files.
  std::string free_space_advice(const LedgerDirectory& directory) const {
    auto bytes = recommended_free_bytes();
    if (directory.min_bytes * (1 - limits_.read_only_above) < limits_.peak_extra_bytes()) {
      const auto below_warning = directory.max_bytes * (1 - limits_.warn_above) / limits_.warn_above;
      bytes = std::max(kAmpleFreeEntryLogs * limits_.entry_log_limit_bytes, below_warning) +
              limits_.index_allocation_bytes + limits_.entry_log_limit_bytes / 2;
    }
    return fmt::format("Enlarge {} or move other files off it until {} is free{}, and then restart the bookie.",
                       directories_.size() > 1 ? "the disk of " + directory.name : "the disk", size_text(bytes),
                       directories_.size() > 1 ? " for each directory on it" : "");
  }

  // True if the compaction could push any directory of a writable bookie over the read-only limit. A single directory
  // can make the bookie read-only, because the others may be full already.
  bool may_become_read_only() const {
    // If all directories are over the limit, treat the bookie as read-only already. It reports that at its next disk
    // check.
    const auto is_below_limit = [&](const auto& one) { return one.usage <= limits_.read_only_above; };
    if (bookie_.state() == model::BookieState::kReadOnly || std::ranges::none_of(directories_, is_below_limit))
      return false;
    return std::ranges::any_of(directories_, [&](const LedgerDirectory& one) {
      return one.usage + limits_.compaction_copy_bytes() / one.min_bytes > limits_.read_only_above;
    });
  }

  double max_usage_by_current_state() const { return usage_after_compaction(bookie_, 0, history_.other_bytes).value(); }

  double max_usage_after_compaction() const {
    const double by_current_state = max_usage_by_current_state();
    return std::min(by_current_state, history_.expected_usage.value_or(by_current_state));
  }

  // `max_usage` is a result of usage_after_compaction(), which can exceed the current usage.
  bool ends_below_low_water_mark(double max_usage) const {
    const double current_usage = used_bytes(bookie_) / total_bytes();
    return std::min(max_usage, current_usage) < limits_.writable_below;
  }

  double total_bytes() const { return static_cast<double>(bookie_.capacity_bytes.value()); }

  std::string low_water_caution() const {
    std::string caution = fmt::format(
        "The bookie may reject writes until the compaction has brought its disk below {:.0f}% (diskUsageLwmThreshold).",
        100 * limits_.writable_below);
    const bool relies_on_prediction = !ends_below_low_water_mark(max_usage_by_current_state());
    if (relies_on_prediction)
      caution += " If the bookie holds little of the removed data, a compaction can leave it read-only.";
    return caution;
  }

  std::string low_water_advice() const {
    // Compute how much more topic data must be deleted to get below the low-water mark. Each deleted byte lowers the
    // estimate of usage_after_compaction() by 1 / max_live_share bytes.
    const auto missing =
        (max_usage_after_compaction() - limits_.writable_below) * total_bytes() * limits_.max_live_share;
    return fmt::format(
        "A compaction can take the disk past {0:.0f}%, and the bookie then stays read-only until it is below {1:.0f}%. "
        "Set diskUsageLwmThreshold={3} and restart the bookie, or remove up to {2} more of its topic data.",
        100 * limits_.read_only_above, 100 * limits_.writable_below, size_text(missing), limits_.read_only_above);
  }

  const model::BookieView& bookie_;
  const EarlierBookieMeasurements& history_;
  std::span<const LedgerDirectory> directories_;
  DiskLimits limits_;
};

// Returns the result that forbids a compaction because the bookie's state could not be read.
CompactionCheck refuse_unreadable(std::string advice) { return {CompactionVerdict::kUnreadable, std::move(advice)}; }

}  // namespace

bool CompactionCheck::risks_data_loss() const {
  using enum CompactionVerdict;
  switch (verdict) {
    case kDiskFull:
    case kNeedsRestart:
    case kIndexFull:
    case kTooLittleRoom:
    case kUnknownRoom:
    case kTooBusy:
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
    case kTooBusy:
      break;
  }
  return false;
}

CompactionCheck check_compaction(const model::BookieView& bookie, const EarlierBookieMeasurements& history) {
  if (!bookie.reachable) {
    return refuse_unreadable(
        "The bookie's HTTP port did not respond. Check that the bookie is running, and check "
        "clusters[].bookies.metrics_port. If this host cannot reach it, use a pod in the cluster.");
  }
  if (!bookie.has_admin_api()) {
    return refuse_unreadable(
        "The admin API did not respond. Set httpServerEnabled=true in bookkeeper.conf, with httpServerPort equal to "
        "the metrics port, and restart one bookie at a time.");
  }
  const auto directories = ledger_directories(bookie);
  if (directories.empty())
    return refuse_unreadable("The usage of a disk is unknown, as just after a restart. Try again in a minute.");
  auto check = CompactionSafetyRules(bookie, history, directories).check();
  const auto& compaction = bookie.compaction;
  const bool is_suspended = compaction.major_suspended == true && compaction.minor_suspended == true;
  check.compacts_automatically = compacts_when_full(bookie) && !is_suspended &&
                                 highest_usage(bookie.dir_usage_ratio) > suspension_usage_ratio(bookie);
  return check;
}

// The result is the used space minus a lower bound on the size of the closed entry logs. What remains may be a journal
// or other files, which a compaction cannot free.
std::optional<std::int64_t> bytes_outside_entry_logs(const model::BookieView& bookie) {
  if (!bookie.capacity_bytes || !bookie.live_bytes) return std::nullopt;
  const auto& logs = bookie.logs;
  const auto open_logs = entry_log_size_limit(bookie) * std::ssize(bookie.dir_usage_ratio);
  const auto since_start = logs.written_bytes && logs.reclaimed_bytes ? *logs.written_bytes - *logs.reclaimed_bytes : 0;
  const auto closed_logs = std::max({*bookie.live_bytes, logs.total_bytes.value_or(0), since_start - open_logs});
  return std::max<std::int64_t>(0, rounded(used_bytes(bookie)) - closed_logs);
}

// A major compaction leaves only entry logs whose share of live data is at least `max_live_share`, so the logs then
// take at most (live bytes / max_live_share).
std::optional<double> usage_after_compaction(const model::BookieView& bookie, std::int64_t freed_bytes,
                                             std::optional<std::int64_t> other_bytes) {
  if (!bookie.capacity_bytes) return std::nullopt;
  const auto other_now = bytes_outside_entry_logs(bookie).value_or(0);
  const auto other = static_cast<double>(std::min(other_now, other_bytes.value_or(other_now)));
  const auto live = bookie.live_bytes.value_or(rounded(used_bytes(bookie)));
  const auto remaining = static_cast<double>(std::max<std::int64_t>(0, live - freed_bytes));
  return (other + remaining / DiskLimits(bookie).max_live_share) / static_cast<double>(*bookie.capacity_bytes);
}

bool can_raise_compaction_threshold(model::BookieView bookie) {
  bookie.compaction.major_threshold = kDefaultCompactionThreshold;
  return check_compaction(bookie).is_safe();
}

bool has_low_water_mark(const model::BookieView& bookie) {
  const DiskLimits limits(bookie);
  return limits.writable_below < limits.read_only_above;
}

std::string read_only_advice(const model::BookieView& bookie) {
  const DiskLimits limits(bookie);
  const auto usage =
      std::max(highest_usage(bookie.dir_usage_ratio), highest_usage(bookie.index_usage_ratio)).value_or(1);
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
  return "The bookie is read-only although its disks have room. See " +
         manual_page("docs/runbooks/bookies.md#tidemarkbookiereadonly") + ".";
}

std::vector<std::string> merge_bookie_notes(std::span<const BookieNote> notes) {
  std::map<std::string_view, std::vector<std::string_view>> bookies;
  for (const auto& note : notes) {
    if (!note.text.empty()) bookies[note.text].push_back(note.bookie);
  }
  std::vector<std::string> lines;
  lines.reserve(bookies.size());
  for (const auto& [text, names] : bookies) lines.push_back(fmt::format("{}: {}", fmt::join(names, ", "), text));
  return lines;
}

ClusterCompactionCheck::ClusterCompactionCheck(std::span<const model::BookieView> bookies, const FreedByBookie& freed,
                                               const EarlierByBookie& earlier) {
  std::vector<BookieNote> notes;
  for (const auto& bookie : bookies) {
    const std::int64_t freed_bytes = freed.contains(bookie.name) ? freed.at(bookie.name) : 0;
    EarlierBookieMeasurements history = value_or_default(earlier, bookie.name);
    history.expected_usage = usage_after_compaction(bookie, freed_bytes, history.other_bytes);
    CompactionCheck check = check_compaction(bookie, history);
    has_admin_api = has_admin_api || bookie.has_admin_api();
    has_safe_bookie = has_safe_bookie || check.is_safe();
    notes.push_back({bookie.name, std::move(check.advice)});
  }
  refusals = merge_bookie_notes(notes);
}

}  // namespace tidemark::detector
