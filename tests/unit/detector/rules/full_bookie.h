#pragma once

#include <optional>
#include <string>
#include <vector>

#include "unit/builders/cluster_builder.h"

namespace tidemark::testing {

inline Evaluated evaluate_bookie(const model::BookieView& bookie) {
  ClusterBuilder cluster;
  cluster.snapshot.bookies = {bookie};
  return cluster.poll(kStart);
}

// Returns a bookie whose bookie_SERVER_STATUS has been `status` for an hour.
inline model::BookieView bookie(std::optional<int> status) {
  model::BookieView view;
  view.name = "bookie-1:8000";
  view.reachable = true;
  view.status = status;
  view.status_since_ms = kStart - kHour;
  return view;
}

inline constexpr std::int64_t kGb = 1'000'000'000;
inline constexpr TimeMs kGcInterval = 15 * kMinute;  // garbage collection interval

// A cluster with one bookie whose disk is 92% full and whose compaction is suspended.
struct FullBookie : ClusterBuilder {
  TimeMs now = kStart;

  FullBookie() {
    snapshot.cluster = "west";
    auto& view = add_bookie({.status = kWritable, .usage = 0.92, .capacity_bytes = 100 * kGb});
    view.live_bytes = 80 * kGb;
    view.logs.reclaimed_bytes = 0;
    view.logs.collections = 10;
    view.compaction.major_suspended = view.compaction.minor_suspended = true;
  }

  model::BookieView& bookie() { return snapshot.bookies.at(0); }

  // Evaluates a poll, then advances time by one garbage collection run.
  Evaluated next_poll() {
    const auto evaluation = poll(now);
    now += kGcInterval;
    if (bookie().logs.collections) ++*bookie().logs.collections;
    return evaluation;
  }

  // Simulates deleting almost all ledgers. Their data stays on the disk until the bookie compacts.
  void delete_data() { bookie().live_bytes = kGb / 10; }

  // Polls once, calls delete_data() and applies `change` to the bookie.
  template <class Change>
  void delete_data_and(const Change& change) {
    next_poll();
    delete_data();
    change(bookie());
  }

  // Polls once per garbage collection run, and returns the last poll's findings of `rule`.
  std::vector<model::Finding> findings_after_polls(int polls, const std::string& rule) {
    for (int i = 1; i < polls; ++i) next_poll();
    return findings_of(next_poll(), rule);
  }
};

inline std::string cause(const std::vector<model::Finding>& found) {
  if (found.empty()) return "";
  return found.front().cause == model::FindingCause::kNone ? "none" : std::string(name_of(found.front().cause));
}

}  // namespace tidemark::testing
