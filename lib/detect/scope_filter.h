#pragma once

#include <vector>

#include "model/finding.h"
#include "model/monitoring_scope.h"

namespace tidemark::detect {

// Removes the cluster-rule findings that another shard or sidecar is responsible for, so that each is reported once. A
// finding based on part of a tenant or namespace gets that part added to its subject.
void filter_by_scope(const model::MonitoringScope& scope, std::vector<model::Finding>& findings);

}  // namespace tidemark::detect
