#pragma once
// One look at a live cluster, for the commands that print and end.

#include "base/result.h"
#include "daemon/monitor/cluster_monitor.h"
#include "inventory/options.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// Runs until every suspect was asked, with a line of progress where stderr is a terminal, and goes on from what a
// daemon of the same configuration has written, of which stderr has a line, too. The error says why there are no
// verdicts: nobody answered, nothing that lists topics could be read, an interrupt, or a filter that nothing in the
// cluster bears.
Result<PollResult> one_pass(const settings::Settings& settings, const settings::Cluster& cluster,
                            const inventory::Filter& filter);

}  // namespace tidemark::daemon
