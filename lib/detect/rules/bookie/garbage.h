#pragma once
// Measures the garbage (deleted ledger data) in bookie entry logs. Functions that take a mutable store need exclusive
// access to it; the others are thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "detect/rules/rule.h"

namespace tidemark::detect {

struct DeletedBytes {
  std::int64_t bytes = 0;
  bool estimated = false;  // true before BookKeeper 4.18, which is the first to report the size of the entry logs
};

// Returns the topic data, per bookie and with all copies, that the bookies do not count as live yet. They measure live
// data only during garbage collection, so an estimate would otherwise take newer data for deleted data.
// Empty if most topics could not be read.
std::optional<std::int64_t> uncounted_live_bytes(const model::Snapshot& snapshot,
                                                 const results::Evaluation& evaluation);

// Returns how much deleted data the bookie's closed entry logs held at its last garbage collection. Needs no history,
// but uses what observe_garbage() has stored. Returns nullopt if the bookie reports too little: before its first
// garbage collection, and before 4.18 often after a restart. `uncounted` is uncounted_live_bytes().
std::optional<DeletedBytes> deleted_bytes_of(const model::BookieView& bookie, const history::TimeSeriesStore& store,
                                             std::optional<std::int64_t> uncounted = 0);

// Returns sentences, each preceded by a space, for a finding about a full disk if deleted data fills it or may fill it.
// Otherwise returns an empty string.
std::string compaction_hint(const model::BookieView& bookie, const ClusterContext& c);

// A bookie whose entry logs are at least half garbage.
struct Garbage {
  // Refers into the cluster snapshot, which must outlive this struct.
  const model::BookieView& bookie;
  std::int64_t live_bytes = 0;
  DeletedBytes deleted;
  // Time since which the bookie has reclaimed no significant disk space.
  TimeMs since_ms = 0;
  // Number of garbage collection runs on the bookie since `since_ms`.
  std::optional<std::int64_t> collections;
  // True if most of the used disk space was already garbage in the first poll, so that `since_ms` is too late.
  bool predates_monitoring = false;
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

// Adds a finding that reports how much deleted ledger data a bookie still stores. `explanation` says why. If the
// disk is nearly full, the summary ends with the command that forces a compaction.
model::Finding& add_garbage_finding(const Garbage& garbage, std::string_view explanation, RuleOutput& out);

}  // namespace tidemark::detect
