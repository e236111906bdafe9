#pragma once
// Measures the garbage (deleted ledger data) in bookie entry logs. Functions that take a mutable store need exclusive
// access to it; the others are thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "detector/rules/rule.h"
#include "model/results/measured_disks.h"

namespace tidemark::detector {

// Returns the topic bytes per bookie, including replicas, that the bookies' live-data metric does not include yet.
// Bookies update the metric only during garbage collection, so newer data would be mistaken for deleted data. Empty if
// only some namespaces are monitored or most topics could not be read.
std::optional<std::int64_t> uncounted_live_bytes(const model::Snapshot& snapshot,
                                                 const results::Evaluation& evaluation);

// Returns how much deleted data the bookie's closed entry logs held at its last garbage collection. Needs no history,
// but uses what observe_garbage() has stored. Returns nullopt if the bookie reports too little: before its first
// garbage collection, and before 4.18 often after a restart. `uncounted` is uncounted_live_bytes().
std::optional<results::DeletedBytes> measure_deleted_bytes(const model::BookieView& bookie,
                                                           const history::TimeSeriesStore& store,
                                                           std::optional<std::int64_t> uncounted);

// Returns text to append to a finding about a full disk, if most of the used space is or may be deleted data. The text
// starts with a space. Otherwise returns an empty string.
std::string compaction_hint(const model::BookieView& bookie, const ClusterContext& c);

// Returns the disk usage above which the bookie suspends major compaction, or forces it with isForceGCAllowWhenNoSpace.
double suspension_usage_ratio(const model::BookieView& bookie);
// Returns the size at which the bookie closes an entry log, or BookKeeper's default if it is not reported.
std::int64_t entry_log_size_limit(const model::BookieView& bookie);

// Updates the garbage estimate of every reachable bookie.
void observe_garbage(const model::Snapshot& snapshot, history::TimeSeriesStore& store);

// Returns the shell command that resumes compaction on `bookie` ("host:port"). If its disk is still nearly full, the
// bookie will suspend compaction again.
std::string resume_compaction_command(const model::Snapshot& snapshot, std::string_view bookie);

// Why a bookie has not freed the space of deleted ledgers.
struct Garbage {
  const model::BookieView& bookie;    // refers into the cluster snapshot, which must outlive this struct
  const results::BookieDisks& disks;  // refers into the evaluation, which must outlive this struct
  std::optional<results::DeletedBytes> deleted;
  bool stuck = false;  // true if the space will not be freed without an operator (rule reclaim_stuck)
  std::string_view cause = {};
  std::string summary = {};
  std::optional<std::string> command = {};  // the remedy, if it is a shell command
  // Since when the bookie has reclaimed no significant disk space.
  std::optional<TimeMs> since_ms = {};
  // The number of garbage collection runs since `since_ms`.
  std::optional<std::int64_t> collections = {};
};

// Returns, in snapshot order, each bookie whose garbage collector has stopped, whose compaction is suspended, or whose
// entry logs are at least half garbage.
std::vector<Garbage> find_garbage(const ClusterContext& c);

void add_garbage_finding(const Garbage& garbage, RuleOutput& out);

}  // namespace tidemark::detector
