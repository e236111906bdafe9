#pragma once
// Generates the random clusters on which the forecast and the advice are scored.

#include <cstdint>

#include "cluster_plan.h"

namespace tidemark::generated {

enum class Family : std::uint8_t {
  // Clusters that meet the forecast's assumptions: a few large topics, weeks that repeat, daily and weekly jobs, and
  // ledgers that are spread evenly.
  kRegular,
  // Clusters that break those assumptions. Each ledger is on random bookies, and entries have headers. A cluster may
  // also have hundreds of small topics, growing traffic, delayed messages, an offloader that stops, entries of 50
  // bytes, a monthly job, and a surge that fills a disk in 12 to 48 hours.
  kIrregular,
};

// Returns the cluster of a seed. It simulates the cluster to choose the disk sizes: about half of all clusters
// fill a disk within kRunLength, and most others peak between 50% and 85%. Thread-safe.
//
// The distributions must not depend on how any forecast works. A change to them makes earlier scores incomparable.
ClusterPlan generate(std::uint64_t seed, Family family);

}  // namespace tidemark::generated
