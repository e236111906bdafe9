#pragma once
// Bounds the size of each ledger directory, because a bookie reports only their total. Thread-safe.

#include <string>
#include <vector>

#include "model/snapshot.h"

namespace tidemark::cleanup {

// Directories on one disk compact at the same time, so each one's size is an equal share of that disk.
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
