#pragma once
// Estimates the garbage (deleted ledger data) in bookie entry logs for `reclaim_pending` and `reclaim_stuck`.
// BookKeeper before 4.18 reports only the size of live data. When that size drops, the difference counts as garbage
// until the bookie reports reclaimed space or its disk usage drops.

#include <optional>
#include <string_view>
#include <vector>

#include "detect/rules/rule.h"

namespace tidemark::detect {

// A bookie whose entry logs are at least half garbage.
struct Garbage {
  // Refers into the cluster snapshot, which must outlive this struct.
  const model::BookieView& bookie;
  std::int64_t live_bytes = 0;
  // Lower bound for the size of the bookie's entry logs, including deleted ledger data.
  std::int64_t stored_bytes = 0;
  // Time since which the bookie has reclaimed no significant disk space.
  TimeMs since_ms = 0;
  // Number of garbage collection runs on the bookie since `since_ms`.
  std::optional<std::int64_t> collections;
};

// Updates the garbage estimate of every reachable bookie.
void observe_garbage(const model::Snapshot& snapshot, history::TimeSeriesStore& store);

// Returns the bookies whose entry logs are at least half garbage, in snapshot order.
std::vector<Garbage> find_garbage(const ClusterContext& c);

// Returns whether entry log compaction is suspended, or nullopt if the bookie does not report it.
std::optional<bool> is_suspended(const model::BookieView& bookie);

// Returns true if garbage collection has run twice per directory. Uses elapsed time if the bookie has no run counter.
bool had_two_gc_runs(const Garbage& garbage, TimeMs now);

// Returns true if a full disk has suspended compaction, so that the space will not be reclaimed automatically.
bool is_reclaim_stuck(const Garbage& garbage, TimeMs now);

// Adds a finding that reports how much deleted ledger data a bookie still stores. `explanation` becomes the last
// sentence of the finding's summary.
model::Finding& add_garbage_finding(const Garbage& garbage, std::string_view explanation, RuleOutput& out);

}  // namespace tidemark::detect
