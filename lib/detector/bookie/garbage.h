#pragma once
// Measures the garbage (deleted ledger data) in bookie entry logs. Functions that take a mutable store need exclusive
// access to it; the others are thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "detector/bookie/settings.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/results/measured_disks.h"
#include "model/snapshot.h"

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

// Returns how long `deleted`, the result of measure_deleted_bytes(), has been at least half of the bookie's entry logs.
// Returns nullopt if it is less than half.
std::optional<results::UnreclaimedSpace> measure_unreclaimed_space(const model::BookieView& bookie,
                                                                   const results::DeletedBytes& deleted,
                                                                   const history::TimeSeriesStore& store, TimeMs now);

// Returns text to append to a finding about a full disk, if most of the used space is or may be deleted data. The text
// starts with a space. Otherwise returns an empty string.
std::string compaction_hint(const model::BookieView& bookie, const model::Snapshot& snapshot,
                            const results::MeasuredDisks& measured);

bool has_several_ledger_directories(const model::BookieView& bookie);
// Returns what the bookie's flag for suspended major or minor compaction proves. With several ledger directories, the
// flag is true only if all of them are suspended, so false proves nothing.
std::optional<bool> known_suspension(const model::BookieView& bookie, std::optional<bool> flag);
// Returns whether entry log compaction is suspended in any directory, or nullopt if that is unknown.
std::optional<bool> is_compaction_suspended(const model::BookieView& bookie);
// True if the bookie is read-only, or a ledger disk has reached suspension_usage_ratio().
bool is_nearly_full(const model::BookieView& bookie);
// Updates the garbage estimate of every reachable bookie.
void observe_garbage(const model::Snapshot& snapshot, history::TimeSeriesStore& store);

// The suggested way to force a compaction. Unlike a direct request to the bookie, it checks the free space first. On
// BookKeeper 4.17.2, a compaction that ran out of space damaged an entry log.
std::string force_compaction_command(const model::Snapshot& snapshot);

// Return the shell command that resumes compaction on `bookie` ("host:port"), and the unquoted URL that must follow it.
// If its disk is still nearly full, the bookie will suspend compaction again.
std::string resume_compaction_curl(const model::Snapshot& snapshot);
std::string resume_compaction_url(std::string_view bookie);

}  // namespace tidemark::detector
