#pragma once

#include "history/history.h"
#include "support/poll.h"

namespace tidemark::weeks {

// Writes `history` to a temporary state file, and returns what a restarted daemon reads from it. Throws
// std::runtime_error if that fails, or if the file lacks a topic of `last_poll`.
history::SavedHistory write_and_read_state_file(history::History& history, const testing::Poll& last_poll);

}  // namespace tidemark::weeks
