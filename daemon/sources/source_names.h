#pragma once
// Where a command looks for the sources. docs/reference/commands.md has the order for users.

#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/cli/options.h"

namespace tidemark::daemon {

// Who has chosen a daemon or a state folder. One that nobody has chosen need not exist.
enum class NamedBy { kNobody, kConfiguration, kPlan, kUser };

struct SourceName {
  std::string location;  // a URL or a folder
  NamedBy named_by = NamedBy::kNobody;
};

struct SourceNames {
  // `plan_daemons` and `plan_state` are the sources with which a plan was written, and may be empty. Returns kConfig if
  // --daemon or $TIDEMARK_DAEMON is invalid.
  static Result<SourceNames> choose(const ClusterSettings& settings, const std::vector<std::string>& plan_daemons = {},
                                    const std::string& plan_state = {});

  std::vector<SourceName> daemons;  // empty only with `--daemon none`
  std::vector<SourceName> state_folders;
  bool reads_service_state = true;  // also read the state.path of kDefaultConfigFile
};

}  // namespace tidemark::daemon
