#pragma once
// The parts of the terminal report that say where the disk space went. The functions are thread-safe.

#include <string>

#include "model/snapshot.h"
#include "report/text/tables.h"
#include "results/evaluation.h"

namespace tidemark::report {

// Returns lines about the fullest disk and the used space of all disks, or nothing if no disk usage is known.
std::string disks_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                       const TableOptions& options);

// Returns the topic data by cause, the largest namespaces, topics and owners, and what could not be measured.
std::string storage_text(const results::Storage& storage, const TableOptions& options);

}  // namespace tidemark::report
