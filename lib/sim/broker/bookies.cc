#include "sim/broker/bookies.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace tidemark::sim {

SimBookie::SimBookie(std::string address, const BookieOptions& options, const BookieSettings& settings, TimeMs now)
    : address_(std::move(address)),
      options_(options),
      settings_(settings),
      other_bytes_(
          static_cast<std::int64_t>(settings.overhead_disk_share * static_cast<double>(options.capacity_bytes))),
      started_ms_(now),
      // Delays the bookie's first garbage collection until twice `gc_interval` after it starts.
      last_gc_ms_(now + settings.gc_interval.count()),
      last_minor_compaction_ms_(now),
      last_major_compaction_ms_(now),
      backlog_reads_counted_ms_(now) {}

std::int64_t SimBookie::used_bytes() const {
  return std::min(live_ledger_bytes_ + bytes_awaiting_gc_ + bytes_awaiting_compaction_ + other_bytes_,
                  options_.capacity_bytes);
}

double SimBookie::usage_percent() const {
  return 100 * static_cast<double>(used_bytes()) / static_cast<double>(options_.capacity_bytes);
}

void SimBookie::restart(TimeMs now) {
  started_ms_ = last_minor_compaction_ms_ = last_major_compaction_ms_ = now;
  last_gc_ms_ = now + settings_.gc_interval.count();
  written_total_ = recovered_total_ = entries_total_ = bytes_freed_by_gc_ = bytes_freed_by_compaction_ =
      live_bytes_at_last_gc_ = 0;
  gc_runs_ = minor_compaction_runs_ = major_compaction_runs_ = 0;
  read_ahead_batches_ = cache_hits_ = 0;
}

void SimBookie::force_compaction() {
  ++major_compaction_runs_;
  bytes_freed_by_compaction_ += bytes_awaiting_compaction_ + bytes_awaiting_gc_;
  bytes_awaiting_compaction_ = bytes_awaiting_gc_ = 0;
  live_bytes_at_last_gc_ = live_ledger_bytes_;
}

void SimBookie::simulate_backlog_reads(double fills_per_second, double hits_per_fill) {
  fills_per_second_ = fills_per_second;
  hits_per_fill_ = hits_per_fill;
}

void SimBookie::count_backlog_reads(TimeMs now) {
  const auto fills = fills_per_second_ * static_cast<double>(now - backlog_reads_counted_ms_) / 1000;
  backlog_reads_counted_ms_ = now;
  read_ahead_batches_ += fills;
  cache_hits_ += fills * hits_per_fill_;
}

void SimBookie::replace(std::string address, TimeMs now) {
  restart(now);
  address_ = std::move(address);
  bytes_to_recover_ += live_ledger_bytes_;
  live_ledger_bytes_ = bytes_awaiting_gc_ = bytes_awaiting_compaction_ = 0;
  last_recovery_ms_ = now;
  writable_ = true;
  manual_read_only_ = false;
}

void SimBookie::run_autorecovery(TimeMs now) {
  if (bytes_to_recover_ == 0) return;
  constexpr double kDayMs = 86'400'000;
  const auto bytes_per_ms = settings_.recovery_per_day * static_cast<double>(options_.capacity_bytes) / kDayMs;
  const auto copied = std::min(bytes_to_recover_,
                               static_cast<std::int64_t>(bytes_per_ms * static_cast<double>(now - last_recovery_ms_)));
  last_recovery_ms_ = now;
  bytes_to_recover_ -= copied;
  live_ledger_bytes_ += copied;
  written_total_ += copied;
  recovered_total_ += copied;
}

void SimBookie::add(std::int64_t written, std::int64_t deleted, std::int64_t entries) {
  if (bytes_to_recover_ > 0) {
    const auto all = static_cast<double>(bytes_to_recover_) + static_cast<double>(live_ledger_bytes_);
    const auto not_copied = std::llround(static_cast<double>(deleted) * static_cast<double>(bytes_to_recover_) / all);
    bytes_to_recover_ = std::max<std::int64_t>(0, bytes_to_recover_ - not_copied);
    deleted -= not_copied;
  }
  live_ledger_bytes_ += written - deleted;
  bytes_awaiting_gc_ += deleted;
  written_total_ += written;
  entries_total_ += entries;
}

bool SimBookie::interval_elapsed(Duration interval, TimeMs& last, TimeMs now) const {
  if (now - last < interval.count()) return false;
  last = now;
  return true;
}

void SimBookie::run_background_work(TimeMs now) {
  run_autorecovery(now);
  count_backlog_reads(now);
  if (interval_elapsed(settings_.gc_interval, last_gc_ms_, now)) {
    ++gc_runs_;
    const auto dead_logs = options_.all_entry_logs_have_live_data ? 0 : settings_.share_freed_by_gc;
    const auto dead = static_cast<std::int64_t>(dead_logs * static_cast<double>(bytes_awaiting_gc_));
    bytes_freed_by_gc_ += dead;
    bytes_awaiting_compaction_ += bytes_awaiting_gc_ - dead;
    bytes_awaiting_gc_ = 0;
    live_bytes_at_last_gc_ = live_ledger_bytes_;
    if (is_compaction_allowed() &&
        interval_elapsed(settings_.major_compaction_interval, last_major_compaction_ms_, now)) {
      ++major_compaction_runs_;
      bytes_freed_by_compaction_ += bytes_awaiting_compaction_;
      bytes_awaiting_compaction_ = 0;
    } else if (is_compaction_allowed() &&
               interval_elapsed(settings_.minor_compaction_interval, last_minor_compaction_ms_, now)) {
      ++minor_compaction_runs_;
      const auto freed =
          static_cast<std::int64_t>(settings_.share_freed_by_minor * static_cast<double>(bytes_awaiting_compaction_));
      bytes_freed_by_compaction_ += freed;
      bytes_awaiting_compaction_ -= freed;
    }
  }
  const double used = usage_percent() / 100;
  writable_ =
      !manual_read_only_ && (writable_ ? used <= settings_.threshold : used < settings_.writable_again_threshold);
}

void SimBookie::set_read_only(bool read_only) {
  if (manual_read_only_ && !read_only) writable_ = usage_percent() / 100 <= settings_.threshold;
  if (read_only) writable_ = false;
  manual_read_only_ = read_only;
}

Bookies::Bookies(const std::vector<BookieOptions>& options, const BookieSettings& settings, TimeMs now)
    : previous_bookie_totals_(options.size()) {
  for (std::size_t i = 0; i < options.size(); ++i) {
    // Stagger the bookie start times, as a StatefulSet does.
    list_.emplace_back("bookie-" + std::to_string(i) + ":8000", options[i], settings,
                       now - static_cast<TimeMs>(i) * 41'000 - 600'000);
  }
}

void Bookies::step(Storage& storage, TimeMs now) {
  for (std::size_t i = 0; i < list_.size(); ++i) {
    const auto& total = storage.bookie_totals[i];
    list_[i].add(total.written - previous_bookie_totals_[i].written, total.deleted - previous_bookie_totals_[i].deleted,
                 total.entries - previous_bookie_totals_[i].entries);
    list_[i].run_background_work(now);
    storage.set_writable(i, list_[i].writable());
  }
  previous_bookie_totals_ = storage.bookie_totals;
}

}  // namespace tidemark::sim
