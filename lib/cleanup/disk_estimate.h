#pragma once
// Estimates a bookie's disk usage after a cleanup. The functions do no I/O and are thread-safe.

#include <optional>
#include <span>
#include <string>

#include "cleanup/topic_trim.h"
#include "detector/bookie/disks.h"
#include "model/results/forecast.h"
#include "model/snapshot.h"

namespace tidemark::cleanup {

// Returns the fullest ledger directory of the reachable bookies, or nullopt if none reports its usage.
std::optional<results::Disk> fullest_disk(std::span<const model::BookieView> bookies,
                                          const detector::ClusterSize& cluster);

// Returns a sentence on the disk's usage after `freed` is deleted and compacted, or on why that is unknown.
std::string disk_estimate_text(const std::optional<results::Disk>& disk, const FreedStorage& freed);

}  // namespace tidemark::cleanup
