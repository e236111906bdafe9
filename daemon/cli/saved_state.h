#pragma once

#include <string>

#include "base/time.h"
#include "daemon/monitor/cluster_monitor.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// Loads the daemon's state file into a new monitor, for `scan` and `plan`. The file is only read, so the daemon may be
// running. Topics outside the monitor's filter are skipped, because they are not polled and totals would appear to
// drop. Returns a status message for the user, or an empty string if state.path is not set.
std::string load_saved_state(const settings::Settings& settings, ClusterMonitor& monitor, TimeMs now);

}  // namespace tidemark::daemon
