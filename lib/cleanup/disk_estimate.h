#pragma once
// Estimates a bookie's disk usage after a cleanup. The functions do no I/O and are thread-safe.

#include <optional>
#include <string>

#include "cleanup/topic_trim.h"
#include "report/disk_space.h"

namespace tidemark::cleanup {

using report::fullest_disk;
using report::FullestDisk;

// Returns a sentence on the disk's usage after `freed` is deleted and compacted, or on why that is unknown.
std::string disk_estimate_text(const std::optional<FullestDisk>& disk, const Freed& freed);

}  // namespace tidemark::cleanup
