#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/cli/options.h"
#include "plan/plan.h"

namespace tidemark::daemon {

// The settings of one run of tidemark-cleanup.
struct CleanupSettings : ClusterSettings {
  // Combines the settings recorded in the plan (`source`) with the command line (`given`), which takes precedence.
  // Returns kConfig if the plan's configuration file is missing, or if credentials from that file would be sent to a
  // server that the file does not name.
  static Result<CleanupSettings> load(const ConfigArguments& options, const plan::PlanSource& of_plan);

  // Returns the shell command that compacts this cluster's bookies without a plan. An empty `audit_log` is omitted.
  std::string compact_command(const std::string& audit_log) const;

  // Returns the shell command that previews an expiration time for the namespace `ns` of this cluster.
  std::string expiration_preview_command(const std::string& ns) const;

  // Returns the shell command that writes a new plan with the same selection to `file`, without the option --daemon.
  std::string plan_command(const std::string& file) const;

  plan::PlanSource plan_source;
};

}  // namespace tidemark::daemon
