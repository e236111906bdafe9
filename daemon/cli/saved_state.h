#pragma once
// What a daemon of the same configuration remembers of a cluster, for the commands that look once: its state file is
// read and stays as it is, whether the daemon runs or not.

#include <string>

#include "base/time.h"
#include "daemon/monitor/cluster_monitor.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// Into the watch's empty history, before recall(); where that has a filter only what is about its topics, since sums
// over more of them would seem to fall. Returns one line: how old it is, or what is missing without it. Empty without
// state.path.
std::string take_up_state(const settings::Settings& settings, ClusterMonitor& watch, TimeMs now);

}  // namespace tidemark::daemon
