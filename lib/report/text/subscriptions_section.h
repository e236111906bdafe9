#pragma once

#include <string>

#include "advice/advice.h"
#include "model/results/evaluation.h"
#include "report/text/style.h"

namespace tidemark::report {

// Returns the report's table of subscriptions with findings, one row per group of similar names. A shortened table
// includes each group that `advice` names. Thread-safe.
std::string subscriptions_section(const advice::Situation& situation, const advice::Advice& advice,
                                  const TableOptions& options);

}  // namespace tidemark::report
