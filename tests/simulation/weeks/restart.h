#pragma once

#include <optional>

#include "history/history.h"
#include "inventory/inventory.h"
#include "support/poll.h"

namespace tidemark::weeks {

// Simulates a restart of the daemon: writes `history` to a temporary state file, replaces it with what the file holds,
// and restores the topics of `last_poll` in the new `inventory`. Throws std::runtime_error if that fails.
void restart_from_state_file(const testing::Poll& last_poll, std::optional<history::History>& history,
                             inventory::Inventory& inventory);

}  // namespace tidemark::weeks
