#pragma once

#include <string>
#include <string_view>

#include "model/results/evaluation.h"
#include "report/text/style.h"

namespace tidemark::report {

// Returns the report's table of subscriptions with findings, one row per group of similar names. A shortened table
// includes each group whose name is quoted in `other_text`. Thread-safe.
std::string subscriptions_section(const results::Evaluation& evaluation, std::string_view other_text,
                                  const TableOptions& options);

}  // namespace tidemark::report
