#pragma once
// Messages for the operator on how Tidemark reaches the cluster (directly, through a proxy or as a tenant admin), and
// on the side effects of polling.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "poller/inventory/cluster_state.h"

namespace tidemark::monitor {

// Returns the access mode and how Tidemark reads the cluster in it, such as "direct (reading the stats of each
// broker)".
std::string describe_access(const inventory::ClusterState& state);

// Lists what Tidemark cannot see with its current access and settings, such as "the health of individual brokers".
std::vector<std::string> list_unavailable_data(const inventory::ClusterState& state);

// Returns the notices to print after a one-time scan: that the Pulsar version is untested, that topics were read one by
// one, or that the scan made brokers load topics.
std::vector<std::string> access_notices(const inventory::ClusterState& state);

// Returns a warning if the major and minor Pulsar version are newer than those that the tests run on.
std::optional<std::string> version_warning(std::string_view version);

}  // namespace tidemark::monitor
