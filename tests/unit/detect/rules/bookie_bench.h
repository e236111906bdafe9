#pragma once

#include <optional>
#include <string>
#include <vector>

#include "unit/detect/rules/topic_bench.h"

namespace tidemark::testing {

inline Evaluated evaluate_bookie(const model::BookieView& bookie) {
  TopicBench bench;
  bench.snapshot.bookies = {bookie};
  return bench.poll(kStart);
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
inline constexpr TimeMs kRun = 15 * kMinute;  // garbage collection interval

// Fixture with one bookie whose disk is 92% full and whose compaction is suspended.
struct BookieBench {
  TopicBench bench;
  TimeMs now = kStart;

  BookieBench() {
    bench.snapshot.cluster = "west";
    model::BookieView view;
    view.name = "bookie-1:8000";
    view.reachable = true;
    view.status = 1;
    view.dir_usage_ratio["_a"] = 0.92;
    view.capacity_bytes = 100 * kGb;
    view.live_bytes = 80 * kGb;
    view.logs.reclaimed_bytes = 0;
    view.logs.collections = 10;
    view.compaction.major_suspended = view.compaction.minor_suspended = true;
    bench.snapshot.bookies = {view};
  }

  model::BookieView& bookie() { return bench.snapshot.bookies.at(0); }

  // Evaluates a poll, then advances time by one garbage collection run.
  Evaluated run() {
    const auto evaluation = bench.poll(now);
    now += kRun;
    if (bookie().logs.collections) ++*bookie().logs.collections;
    return evaluation;
  }

  // Turns almost all stored data into garbage.
  void free() { bookie().live_bytes = kGb / 10; }

  // Polls once, calls free() and applies `change` to the bookie.
  template <class Change>
  void free_but(const Change& change) {
    (void)run();
    free();
    change(bookie());
  }

  std::vector<model::Finding> after(int runs, const std::string& rule) {
    for (int i = 1; i < runs; ++i) (void)run();
    return findings_of(run(), rule);
  }
};

inline std::string cause(const std::vector<model::Finding>& found) {
  if (found.empty()) return "";
  for (const auto& [name, value] : found.front().evidence) {
    if (name == "cause") return std::get<std::string>(value);
  }
  return "none";
}

}  // namespace tidemark::testing
