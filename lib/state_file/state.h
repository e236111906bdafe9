#pragma once
// Saves what Tidemark has observed about a cluster to a state file, and restores it after a restart. See docs/state.md.

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "history/history.h"
#include "state_file/state_file.h"

namespace tidemark::state_file {

// Summary of a restore() call.
struct RestoreSummary {
  std::size_t topics = 0;
  std::size_t cursors = 0;
  std::size_t lost = 0;                // estimated number of topics lost to corruption
  TimeMs written_ms = 0;               // time of the last saved poll; 0 if nothing was restored
  bool torn = false;                   // the last write to the state file was incomplete, as after a crash
  std::optional<std::string> problem;  // why the state file could not be restored completely
  bool other_format = false;           // true if `problem` is that the file has an older or newer format
  std::string backup_path;
};

// Selects the topics to restore. An empty function selects all topics.
using TopicFilter = std::function<bool(std::string_view topic)>;

// Loads the state file into an empty `history`. Time series are skipped if a topic filter is given, because they
// aggregate over topics. Returns kIo if the file exists but cannot be read.
Result<RestoreSummary> restore(StateFile& file, history::History& history, const TopicFilter& wanted = {});

// Encodes the unsaved changes to `history` into the write buffer of `file`. `at` is the poll time. Performs no I/O.
Result<void> pack(StateFile& file, history::History& history, TimeMs at);

}  // namespace tidemark::state_file
