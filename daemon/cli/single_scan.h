#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "config/settings.h"
#include "daemon/sources/scan_sources.h"
#include "monitor/cluster_monitor.h"
#include "poller/inventory/options.h"

namespace tidemark::daemon {

// Returns the error message that best explains why a poll could not read any broker.
std::string unreachable_cluster_reason(const monitor::PollResult& result);

// What a scan does on SIGINT or SIGTERM.
enum class OnInterrupt { kFail, kReturnPartial };

struct ScanOptions {
  OnInterrupt on_interrupt = OnInterrupt::kFail;
  advice::Invocation invocation = {};  // supplies the arguments of the commands that findings suggest
  bool omits_state_details = false;    // see detector::EvaluateOptions
  bool accepts_deleted_topic = false;  // a missing topic is no error if the history has its removed cursors
};

// Polls and evaluates a cluster once. Starts from the daemons' history, and shows progress if
// stderr is a terminal. Returns kNetwork if the topics cannot be listed, kConfig if nothing matches `filter`, and
// kCancelled if interrupted. With kReturnPartial, an interrupted scan fails only if it has not found any topics yet.
Result<monitor::PollResult> scan_once(ScanSources& sources, const inventory::Filter& filter,
                                      const ScanOptions& scan = {});

// Returns whether scan_once() can use history, from a daemon or from Prometheus.
inline bool has_history_source(const ScanSources& sources) {
  return sources.sources().has_history() || !sources.settings().all.restore.prometheus_url.empty();
}

// Advice to print when a scan has history from neither a daemon nor Prometheus.
inline constexpr std::string_view kHistoryHint =
    "For more history, pass --daemon URL or --prometheus URL, or keep `tidemark serve --state state` running";

// Returns ScanSources::coverage_note() for the namespaces of a scan, unless no daemon is known at all.
std::optional<std::string> partial_coverage_note(const ScanSources& sources, const results::Evaluation& evaluation);

// Removes the errors about bookies, for commands whose result does not depend on them.
void drop_bookie_problems(monitor::PollResult& result);

}  // namespace tidemark::daemon
