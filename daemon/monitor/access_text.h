#pragma once
// Messages for the operator on how Tidemark reaches the cluster (directly, through a proxy or as a tenant admin), and
// on the side effects of polling.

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

// Returns the notices to print after a one-time scan: that the Pulsar version is untested, that topics were read one by
// one, or that the scan made brokers load topics.
std::vector<std::string> access_notices(const inventory::ClusterState& state);

// Returns a warning if the major and minor Pulsar version are newer than those that the tests run on.
std::optional<std::string> version_warning(std::string_view version);

}  // namespace tidemark::daemon
