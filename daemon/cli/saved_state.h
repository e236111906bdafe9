#pragma once

#include <string>

#include "base/time.h"
#include "daemon/monitor/cluster_monitor.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// Loads the daemon's state file read-only into a new monitor, for `scan` and `plan`. The daemon may be running. Loads
// only topics that match the monitor's filter, because totals would otherwise appear to drop. Returns a status message
// for the user, or an empty string if state.path is not set.
std::string load_saved_state(const settings::Settings& settings, ClusterMonitor& monitor, TimeMs now);

}  // namespace tidemark::daemon
