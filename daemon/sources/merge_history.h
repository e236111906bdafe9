#pragma once
// Combines the histories of several sources, such as the shards of a cluster. Thread-safe.

#include <set>
#include <string>

#include "history/state/state_stream.h"

namespace tidemark::daemon {

// Adds the topics and owners of `more` to `merged`, on the clock of `merged`. Of a topic that both have, the more
// recent history stays, and gets the consumer fields that its daemon has withheld from the other. The time series of
// `merged` stay as they are.
void merge_history(history::StateSnapshot more, history::StateSnapshot& merged);

// Returns the topics on which a consumer that has left, or is not healthy, has withheld fields.
std::set<std::string, std::less<>> topics_with_withheld_consumers(const history::SavedHistory& history);

}  // namespace tidemark::daemon
