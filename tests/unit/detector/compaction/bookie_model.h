#pragma once
// A model of a bookie that compacts while producers write. It follows BookKeeper's GarbageCollectorThread and
// LedgerDirsMonitor, and shares no arithmetic with the code under test. Sizes are in entry logs.

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <random>
#include <string>
#include <vector>

#include "model/bookie_view.h"

namespace tidemark::testing {

struct BookieModel {
  static constexpr double kLogBytes = 1 << 30;

  struct Directory {
    std::vector<double> live_shares = {};  // live fraction of each closed entry log, in the order of compaction
  };
  struct Disk {
    double size = 0;
    double used = 0;
    std::vector<Directory> directories = {};

    double usage() const { return used / size; }
  };
  struct Outcome {
    bool ran_out_of_space = false;
    bool is_read_only = false;
  };

  static BookieModel random(std::mt19937& rng) {
    const auto between = [&](double low, double high) { return std::uniform_real_distribution(low, high)(rng); };
    const auto one_of = [&](std::initializer_list<double> values) { return values.begin()[rng() % values.size()]; };
    BookieModel bookie;
    bookie.limit = one_of({0.85, 0.9, 0.95, 0.95, 0.99});
    bookie.warn = bookie.limit - one_of({0, 0.05, 0.05, 0.1});
    bookie.low_water_mark = bookie.limit - one_of({0, 0.02, 0.1});
    bookie.threshold = one_of({0.3, 0.5, 0.8, 0.95});
    bookie.stops_on_any_disk = rng() % 2 == 0;
    bookie.reports_live_data = rng() % 4 != 0;
    bookie.reports_log_bytes = rng() % 2 == 0;
    bookie.write_cache = one_of({0.03, 0.03, 0.5, 2});
    bookie.disk_check_seconds = one_of({2, 10, 10, 30});
    bookie.has_written = rng() % 4 != 0;
    bookie.disks.resize(static_cast<std::size_t>(one_of({1, 1, 2, 3})));
    for (auto& disk : bookie.disks) {
      disk.size = std::exp(between(std::log(3), std::log(300)));
      disk.used = disk.size * std::min(0.9999, rng() % 4 == 0 ? between(0.2, 1) : bookie.limit + between(-0.07, 0.04));
      disk.directories.resize(static_cast<std::size_t>(one_of({1, 1, 1, 2, 4})));
      // The worst case is that the live fraction of every entry log is just below the compaction threshold.
      const auto lowest = rng() % 2 == 0 ? between(0, 1) : bookie.threshold - 0.01;
      const auto highest = rng() % 2 == 0 ? 1 : lowest;
      for (int logs = static_cast<int>(disk.used * one_of({0.2, 1, 1})); logs > 0; --logs)
        disk.directories[rng() % disk.directories.size()].live_shares.push_back(between(lowest, highest));
      for (auto& directory : disk.directories) std::ranges::sort(directory.live_shares);
    }
    bookie.is_read_only = bookie.must_stop_writes();
    return bookie;
  }

  // Returns what the bookie's metrics and admin API show.
  model::BookieView view() const {
    const auto bytes = [](double logs) { return std::llround(logs * kLogBytes); };
    model::BookieView view;
    view.name = "bookie";
    view.reachable = true;
    view.status = is_read_only ? 0 : 1;
    view.usage_threshold = limit;
    view.when_full.read_only_if_any_disk_full = stops_on_any_disk;
    view.when_full.low_water_mark = low_water_mark;
    view.compaction.suspension_usage_ratio = warn;
    view.compaction.major_threshold = threshold;
    view.compaction.write_cache_bytes = bytes(write_cache);
    view.compaction.disk_check_interval = Duration{std::llround(1000 * disk_check_seconds)};
    if (!has_written) view.logs.written_bytes = 0;
    double size = 0, used = 0, live = 0, logs = 0;
    for (const auto& disk : disks) {
      size += disk.size;
      used += disk.used;
      for (const auto& directory : disk.directories) {
        const auto name = "dir" + std::to_string(view.dir_usage_ratio.size());
        double own = 0;
        for (const auto share : directory.live_shares) own += share;
        view.dir_usage_ratio[name] = disk.usage();
        if (reports_live_data) view.dir_live_bytes[name] = bytes(own);
        live += own;
        logs += static_cast<double>(directory.live_shares.size());
      }
    }
    view.capacity_bytes = bytes(size);
    view.free_bytes = bytes(size - used);
    if (reports_live_data) view.live_bytes = bytes(live);
    if (reports_live_data && reports_log_bytes) view.logs.total_bytes = bytes(logs);
    return view;
  }

  // All directories copy one entry log at the same time, and then delete it. While they do, producers add up to
  // `producer_logs` to each disk. They stop at the first disk check above the limit, but the write cache is still
  // flushed. A real bookie keeps writing to one full disk out of several, which fills that disk with or without a
  // compaction.
  Outcome compact(double producer_logs) {
    constexpr double kIndexAllocation = 0.137;
    double directories = 0;
    for (const auto& disk : disks) directories += static_cast<double>(disk.directories.size());
    for (auto& disk : disks)
      disk.used += has_written ? 0 : kIndexAllocation * static_cast<double>(disk.directories.size());
    Outcome outcome;
    for (std::size_t round = 0;; ++round) {
      std::vector<double> copied_logs(disks.size());
      for (std::size_t i = 0; i < disks.size(); ++i) {
        auto& disk = disks[i];
        const auto before = disk.used;
        for (const auto& directory : disk.directories) {
          const auto& shares = directory.live_shares;
          if (round >= shares.size() || shares[round] >= threshold) continue;
          disk.used += shares[round];
          ++copied_logs[i];
        }
        if (copied_logs[i] == 0) continue;  // This disk has nothing left to compact.
        const auto cached = write_cache * static_cast<double>(disk.directories.size()) / directories;
        const auto past_limit = cached + disk_check_seconds * 0.25 / 10;
        if (!is_read_only) disk.used += std::clamp(limit * disk.size + past_limit - before, 0.0, producer_logs);
        outcome.ran_out_of_space = outcome.ran_out_of_space || disk.used > disk.size;
      }
      check_disks();
      for (std::size_t i = 0; i < disks.size(); ++i) disks[i].used -= copied_logs[i];
      check_disks();
      outcome.is_read_only = is_read_only;
      if (std::ranges::max(copied_logs) == 0) return outcome;
    }
  }

  bool must_stop_writes() const {
    const auto is_full = [&](const Disk& disk) { return disk.usage() > limit; };
    return stops_on_any_disk ? std::ranges::any_of(disks, is_full) : std::ranges::all_of(disks, is_full);
  }

  void check_disks() {
    double size = 0, used = 0;
    for (const auto& disk : disks) {
      size += disk.size;
      used += disk.used;
    }
    const bool all_were_full = is_read_only && (!stops_on_any_disk || disks.size() == 1);
    is_read_only = must_stop_writes() || (all_were_full && used / size >= low_water_mark);
  }

  std::vector<Disk> disks;
  double limit = 0.95;
  double warn = 0.9;
  double low_water_mark = 0.95;
  double threshold = 0.5;
  double write_cache = 0.5;
  double disk_check_seconds = 10;
  bool has_written = true;  // whether the bookie has written any entry since it started
  bool stops_on_any_disk = false;
  bool reports_live_data = true;
  bool reports_log_bytes = false;
  bool is_read_only = false;
};

}  // namespace tidemark::testing
