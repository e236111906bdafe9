#pragma once
// Lets the user approve removals at an interactive prompt.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/cleanup/plan_file.h"
#include "daemon/cleanup/preview.h"
#include "daemon/cleanup/removal_text.h"

namespace tidemark::daemon {

// Whether review_and_confirm() asks about each group, or only for the final confirmation.
enum class PromptMode : std::uint8_t { kEachGroup, kOnlyConfirmation };

// What the review needs to know of the bookies and the notices.
struct ReviewCallbacks {
  // Describes how the approved removals and a compaction affect the bookies, in lines ready to print. If it returns an
  // error, nothing is removed.
  std::function<Result<std::string>(const plan::RemovalTotals& removal)> check;
  std::function<detector::RemovalOutcome(const model::FreedStorage& freed)> predict_removal;
  // Returns lines, not escaped, on what is announced, what waits and what is due.
  std::function<std::vector<std::string>(const plan::Approvals& approvals)> describe_notices;
  bool waits_for_notices = false;
};

// Stores the keeps of the answer `keep`. An error ends the review.
using StoreKeeps = std::function<Result<void>(const plan::Removals& members)>;

// Asks the user, on standard error, to confirm the approved removals and their effects on the bookies. Returns the
// confirmed approvals, or kConfig if the user does not confirm. With kEachGroup, first asks about each group that has
// no answer in `given`. The answer `keep` calls `store_keeps`. Adds the risks that the user has accepted to `risks`.
Result<plan::Approvals> review_and_confirm(const PlanFile& file, const plan::Approvals& given, Preview& preview,
                                           PromptMode questions, const ReviewCallbacks& callbacks, ShownRisks& risks,
                                           const StoreKeeps& store_keeps);

// Shows a warning that was not known at the confirmation, and returns true if the user still wants to remove the
// approved subscriptions of `topic`.
bool confirm_despite_warning(const std::string& topic, const plan::Warning& warning);

// Shows `risk`, and returns true if the user wants to continue without a daemon.
bool confirm_without_daemon(const std::string& risk);

}  // namespace tidemark::daemon
