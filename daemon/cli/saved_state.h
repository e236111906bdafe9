#pragma once

#include <string>
#include <string_view>

#include "history/history.h"
#include "settings/settings.h"
#include "storage/state.h"

namespace tidemark::daemon {

// Loads the `wanted` topics of the daemon's state file into an empty `history`, and prints the outcome to standard
// error. Does nothing if state.path is not set. The file is only read, so the daemon may be running. `cluster` is the
// configured name, or else the URL's host and port. `fallback` tells the user what happens if nothing could be loaded.
void load_saved_state(const settings::Settings& settings, const std::string& cluster, history::History& history,
                      const storage::TopicFilter& wanted, std::string_view fallback);

}  // namespace tidemark::daemon
