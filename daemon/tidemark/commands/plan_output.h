#pragma once
// Writes the output of `tidemark plan` without losing the keeps of a plan file that it replaces. `file` is the value of
// --out. Each function returns kConfig if keeps could be lost, and kIo if the file cannot be read or written.

#include <cstdint>
#include <string>

#include "base/result.h"
#include "cleanup/plan.h"

namespace tidemark::daemon {

// Only a plan in YAML has a place for keeps. A report is a plan in JSON or text, or the result of --what-if.
enum class PlanOutput : std::uint8_t { kPlanFile, kReport };

// Checks that `output` may replace `file`, so that the command can fail before it scans. Changes nothing.
Result<void> check_plan_output(PlanOutput output, const std::string& file);

// Adds the keeps of the plan in `file` to `plan`, and replaces the file with it. Says on standard error what was
// carried over, and which approvals were dropped.
Result<void> write_plan_file(cleanup::Plan& plan, const std::string& file);

// Replaces `file` with `text`, unless it is a plan with keeps. Says on standard error which approvals were dropped.
Result<void> write_plan_report(const std::string& text, const std::string& file);

}  // namespace tidemark::daemon
