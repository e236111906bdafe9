#pragma once
// The terminal report: a headline, the disks, storage by cause, subscriptions, other findings and coverage. Names are
// untrusted input and are escaped. The functions are thread-safe.

#include <cstddef>
#include <string>
#include <vector>

#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::report {

struct TableOptions {
  std::size_t width = 0;  // Terminal width; 0 means unlimited.
  bool color = false;
  bool all = false;                   // Lists everything, instead of what fits on one screen.
  std::vector<std::string> problems;  // Polling errors, shown at the end of the report.
  bool interrupted = false;           // Marks the report as the partial result of an interrupted scan.
};

std::string findings_table(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                           const TableOptions& options);

}  // namespace tidemark::report
