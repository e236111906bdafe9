#pragma once
// The values of the counters of removed subscriptions and freed bytes.

#include <map>
#include <string>

#include "model/results/evaluation.h"
#include "model/results/removals.h"

namespace tidemark::exporter {

using RemovalsByOwner = std::map<std::string, results::RemovalCount>;

// Returns the removals by the value of the label `subscription_owner`, which is empty for no owner. An owner with an
// abandoned, unused or suspect subscription has an entry before its first removal, because PromQL's increase() ignores
// the first value of a series. Thread-safe.
RemovalsByOwner count_removals_by_owner(const results::Evaluation& evaluation);

}  // namespace tidemark::exporter
