#pragma once
// A History in a state file: what of it has to be written after a poll, and what it was before a restart.

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "history/history.h"
#include "storage/state_file.h"

namespace tidemark::storage {

// What came back from a file.
struct Restored {
  std::size_t topics = 0;
  std::size_t cursors = 0;
  std::size_t lost = 0;                // topics that should have been there, as far as that can be known
  TimeMs written_ms = 0;               // the poll that it is of; 0 = there was nothing
  bool torn = false;                   // the newest write was not finished
  std::optional<std::string> problem;  // the file is no good: one line; it is kept at `set_aside`
  std::string set_aside;
};

// Whether a topic is; empty: all are.
using Wanted = std::function<bool(std::string_view topic)>;

// Fills an empty history; where not all is wanted without the figures, which are of more than a topic. kIo when there
// is a file that cannot be read.
Result<Restored> restore(StateFile& file, history::History& history, const Wanted& wanted = {});

// After the poll of `at` was walked through: takes what changed into the file's memory, without waiting for the disk.
Result<void> pack(StateFile& file, history::History& history, TimeMs at);

// Looks, packs and writes. What is not written because of an error is written next time.
Result<void> save(StateFile& file, history::History& history, TimeMs at);

}  // namespace tidemark::storage
