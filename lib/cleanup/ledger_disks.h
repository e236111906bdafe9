#pragma once
// Bounds the size of each ledger directory, because a bookie reports only their total. Thread-safe.

#include <string>
#include <vector>

#include "model/snapshot.h"

namespace tidemark::cleanup {

// A bookie's ledger directory, with bounds on its size. Directories on one disk each get an equal share of the disk,
// because they compact at the same time.
struct LedgerDirectory {
  std::string name;
  double usage = 0;  // the usage of the directory's disk, from 0 to 1
  double min_bytes = 0;
  double max_bytes = 0;
};

// Returns an empty list unless the bookie has reported its total size and the usage of every directory. Directories
// count as being on one disk if their usage is identical to the last digit.
std::vector<LedgerDirectory> ledger_directories(const model::BookieView& bookie);

}  // namespace tidemark::cleanup
