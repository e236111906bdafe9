#pragma once
// A daemon may have a silence, or may have seen a consumer that the brokers have forgotten. A removal without one
// therefore needs the user's consent.

#include <set>
#include <string>

#include "base/result.h"
#include "daemon/cleanup/cleanup_settings.h"
#include "daemon/cleanup/rule_watcher.h"
#include "daemon/cli/cleanup_arguments.h"
#include "plan/approvals.h"

namespace tidemark::daemon {

// Succeeds if the daemons cover every namespace in which this run can remove a subscription, or if the user consents.
// Asks on a terminal, unless --yes is given. Otherwise prints the ways forward to standard error, and returns false. A
// dry run only prints what would be needed.
Result<bool> get_consent(const CleanupArguments& arguments, const CleanupSettings& settings, const plan::Plan& plan,
                         const plan::Approvals& approvals, RuleWatcher& rules);

// Returns the namespaces whose notices a run with --notice reads. Returns kConfig unless a daemon's history covers each
// member that can be approved. No consent replaces that history.
Result<std::set<std::string>> watched_notice_namespaces(const CleanupArguments& arguments, const plan::Plan& plan,
                                                        const plan::Approvals& approvals, RuleWatcher& rules);

}  // namespace tidemark::daemon
