#pragma once

#include <vector>

#include "model/finding.h"
#include "model/monitoring_scope.h"

namespace tidemark::detect {

// Removes the findings that another Tidemark instance is responsible for, so that each is reported once. If this
// instance sees only part of a namespace, the finding's subject is extended to name that part.
void filter_by_scope(const model::MonitoringScope& scope, std::vector<model::Finding>& findings);

}  // namespace tidemark::detect
