#pragma once
// The ways in which a person approves removals, apart from editing the plan.

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/cleanup_tool/plan_file.h"
#include "daemon/cleanup_tool/preview.h"

namespace tidemark::daemon {

// Approves the subscriptions whose whole name matches one of `globs`, and returns escaped lines that list them by
// namespace. A subscription that has delayed messages or was declined at the prompt is approved only by its exact
// name, and only if the plan lists that name once. Returns kConfig if a glob matches nothing.
Result<std::string> approve_matching(const std::vector<std::string>& globs, PlanFile& file);

// Returns escaped lines on what the approved removals and a compaction do to the bookies. An error refuses the
// removals.
using BookieCheck = std::function<Result<std::string>(const cleanup::Tally& removal)>;

// If standard input is a terminal, asks about each group that has no answer yet, and saves the answers in `file`. Then
// asks to confirm the approved removals and what `check_bookies` describes. Returns kConfig if they
// are not confirmed. Writes to standard error.
Result<void> review_and_confirm(PlanFile& file, Preview& preview, const BookieCheck& check_bookies);

}  // namespace tidemark::daemon
