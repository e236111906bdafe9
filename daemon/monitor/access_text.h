#pragma once
// Explains the access mode and the side effects of polling to the operator.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "inventory/cluster_state.h"

namespace tidemark::daemon {

// One line that names the access mode, the reason for it and the tenant that is monitored.
std::string describe_access(const inventory::ClusterState& state);

// Lists what cannot be seen in the current access mode with the current settings, as noun phrases.
std::vector<std::string> access_limits(const inventory::ClusterState& state);

// The lines that a one-time command prints about per-topic access and about the topics that it loaded.
std::vector<std::string> access_notices(const inventory::ClusterState& state);

// Returns a warning if the major and minor Pulsar version are newer than those that the tests run on.
std::optional<std::string> version_warning(std::string_view version);

}  // namespace tidemark::daemon
