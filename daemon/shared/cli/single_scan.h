#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "config/settings.h"
#include "daemon/shared/cli/cluster_settings.h"
#include "daemon/shared/monitor/cluster_monitor.h"
#include "poller/inventory/options.h"

namespace tidemark::daemon {

// Returns the error message that best explains why a poll could not read any broker.
std::string unreachable_cluster_reason(const PollResult& result);

// What a scan does on SIGINT or SIGTERM.
enum class OnInterrupt { kFail, kReturnPartial };

struct ScanOptions {
  OnInterrupt on_interrupt = OnInterrupt::kFail;
  advice::Invocation invocation = {};  // supplies the arguments of the commands that findings suggest
  bool omits_state_details = false;    // see detector::EvaluateOptions
};

// Polls and evaluates a cluster once. Reads history from the daemon's state file if there is one, and shows progress if
// stderr is a terminal. Returns kNetwork if the topics cannot be listed, kConfig if nothing matches `filter`, and
// kCancelled if interrupted. With kReturnPartial, an interrupted scan fails only if it has not found any topics yet.
Result<PollResult> scan_once(const ClusterSettings& given, const inventory::Filter& filter,
                             const ScanOptions& scan = {});

// Returns whether scan_once() can use history, from a state file or from Prometheus.
inline bool has_history_source(const config::Settings& settings) {
  return !settings.state.path.empty() || !settings.restore.prometheus_url.empty();
}

// Advice to print when a scan has history from neither a state file nor Prometheus.
inline constexpr std::string_view kHistoryHint =
    "For more history, pass --prometheus URL, or keep `tidemark serve --state state` running";

// Removes the errors about bookies, for commands whose result does not depend on them.
void drop_bookie_problems(PollResult& result);

}  // namespace tidemark::daemon
