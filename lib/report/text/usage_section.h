#pragma once

#include <string>

#include "advice/situation.h"
#include "advice/usage/usage.h"
#include "report/text/style.h"

namespace tidemark::report {

// Returns the report's bars of the used space, and the notes on what they leave out. Thread-safe.
std::string usage_section(const advice::Situation& situation, const advice::DiskUsage& usage,
                          const TableOptions& options);

}  // namespace tidemark::report
