#pragma once

#include "state_file/state.h"

namespace tidemark::testing {

// Writes the history changes of the poll at time `at` to the state file, in the three steps that the daemon runs on
// different threads. After an error, the next call writes the missed changes.
inline Result<void> save_state(state_file::StateFile& file, history::History& history, TimeMs at) {
  if (auto ownership = file.check_ownership(); !ownership) return ownership;
  auto packed = state_file::pack(file, history, at);
  return packed ? file.flush() : packed;
}

}  // namespace tidemark::testing
