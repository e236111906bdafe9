#pragma once
// Estimates a bookie's disk usage after a cleanup. The functions do no I/O and are thread-safe.

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "cleanup/topic_trim.h"
#include "model/snapshot.h"

namespace tidemark::cleanup {

struct FullestDisk {
  // Returns the usage after `freed` disk bytes are deleted and compacted, or nullopt if the used space is unknown.
  // Assumes that every disk loses the same share of its data: usage * (1 - freed / used_bytes).
  std::optional<double> usage_without(std::int64_t freed) const;

  std::string bookie;
  double usage = 0;  // of its fullest ledger directory, from 0 to 1
  // The used space of all bookies, if they report their disk sizes. Otherwise the estimate needs `topic_bytes`: the
  // data of all the cluster's topics, with all copies.
  std::optional<std::int64_t> used_bytes;
  std::optional<std::int64_t> topic_bytes;
};

// Returns nullopt if no bookie reports its usage. Does not set `topic_bytes`.
std::optional<FullestDisk> fullest_disk(std::span<const model::BookieView> bookies);

// Returns a sentence on the disk's usage after `freed` is deleted and compacted, or on why that is unknown.
std::string disk_estimate_text(const std::optional<FullestDisk>& disk, const Freed& freed);

}  // namespace tidemark::cleanup
