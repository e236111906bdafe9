#pragma once
// Computes a minimum and a maximum size for each ledger directory, because a bookie reports only their total size.
// Thread-safe.

#include <string>
#include <vector>

#include "model/bookie_view.h"

namespace tidemark::detector {

// A bookie's ledger directory, with bounds on its size. Directories on one disk each get an equal share of the disk,
// because they compact at the same time.
struct LedgerDirectory {
  std::string name;
  double usage = 0;  // the usage of the directory's disk, from 0 to 1
  double min_bytes = 0;
  double max_bytes = 0;
};

// Returns the bookie's ledger directories, or an empty list if its total size or the usage of a directory is unknown.
// Directories that report exactly the same usage are assumed to share a disk.
std::vector<LedgerDirectory> ledger_directories(const model::BookieView& bookie);

}  // namespace tidemark::detector
