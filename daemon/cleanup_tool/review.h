#pragma once
// The ways in which a person approves removals, apart from editing the plan.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/cleanup_tool/plan_file.h"
#include "daemon/cleanup_tool/preview.h"

namespace tidemark::daemon {

// Approves the subscriptions whose whole name matches one of `globs`, and no others, whatever the plan approves.
// Returns escaped lines that list the matches by namespace, or kConfig if a glob matches nothing. Does nothing without
// globs.
// - A glob that is the name of a group in the plan, such as "web-*", matches only that group.
// - A member with `keep: true` is never approved, and one that may be in use only by its exact name.
// - One with delayed messages or in a declined group needs its exact name, and the plan must list that name only once.
Result<std::string> approve_matching(const std::vector<std::string>& globs, PlanFile& file);

// Returns escaped lines that name the groups which this run leaves alone because their answer was never confirmed.
std::string unconfirmed_text(const cleanup::Plan& plan);

// Whether review_and_confirm() may add approvals.
enum class Questions : std::uint8_t { kEachGroup, kOnlyConfirmation };

// Returns escaped lines on what the approved removals and a compaction do to the bookies. An error refuses the
// removals.
using BookieCheck = std::function<Result<std::string>(const cleanup::Tally& removal)>;

// With kEachGroup and a terminal as standard input, asks about each group that has no answer yet, and saves the answers
// in `file`. Only such a review approves the unconfirmed answers of an earlier run. Then asks to confirm the approved
// removals and what `check_bookies` describes. Returns kConfig if they are not confirmed. Writes to
// standard error.
Result<void> review_and_confirm(PlanFile& file, Preview& preview, Questions questions,
                                const BookieCheck& check_bookies);

}  // namespace tidemark::daemon
