#pragma once
// What tidemark-cleanup prints about subscriptions. The text is not escaped, unless a function says so.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cleanup/apply/executor.h"
#include "detector/compaction/removal_outcome.h"
#include "model/freed_storage.h"
#include "plan/approvals.h"

namespace tidemark::daemon {

using Outcomes = std::map<const plan::PlannedRemoval*, cleanup::Outcome>;

// Whether outcomes are predictions or results.
enum class RemovalStage : std::uint8_t { kDryRun, kConfirmation, kApplied };

// True if the subscription is counted as removed. A confirmation also counts a failed check, because the real run
// repeats the check and may remove the subscription.
bool counts_as_removed(const cleanup::Outcome& outcome, RemovalStage stage);

// Returns an escaped table with one row for each group that has an approved member in `outcomes`, or an empty string if
// there is none. A `width` of 0 means unlimited.
std::string approved_groups_table(const plan::Plan& plan, const plan::Approvals& approvals, const Outcomes& outcomes,
                                  RemovalStage stage, std::size_t width);

// Describes one subscription, as in "skipped persistent://acme/shop/orders [export]: 1 consumer is connected".
std::string outcome_line(const plan::PlannedRemoval& removal, const cleanup::Outcome& outcome, RemovalStage stage);

// Counts the outcomes, as in "3 of 4 removed, 1 skipped, 0 already gone, 0 failed".
std::string outcome_totals(const cleanup::ExecuteSummary& summary, const plan::Plan& plan,
                           const plan::Approvals& approvals, RemovalStage stage);

// Says what is approved, and how a real run could differ from the dry run. `outcomes` has unapproved subscriptions only
// if the plan has no approval or refusal yet.
std::vector<std::string> dry_run_notes(const plan::Plan& plan, const plan::Approvals& approvals,
                                       const Outcomes& outcomes, const cleanup::ExecuteSummary& summary);

// Returns what the checks of the removals can miss, if one has a backlog, and their effect on the disks, if a bookie
// has reported its usage.
std::vector<std::string> prediction_lines(const Outcomes& outcomes, const detector::RemovalOutcome& disks,
                                          RemovalStage stage);

// Compares what the brokers have deleted with the prediction, as both are printed. The comparison is the last line.
// `confirmed` is what a confirmation has predicted. `has_exact_sizes` adds the sizes in bytes.
std::vector<std::string> freed_storage_lines(const model::FreedStorage& predicted, const model::FreedStorage& freed,
                                             const std::optional<model::FreedStorage>& confirmed, bool has_exact_sizes);

// Joins the first `max_names` names, and counts the others.
std::string abbreviated_name_list(const std::set<std::string_view>& names, std::size_t max_names = 3);

// Remembers which risks the user has seen for which topic, so that each is printed once. Not thread-safe.
class ShownRisks {
 public:
  // With `names_all_topics`, a line does not abbreviate its list of topics.
  explicit ShownRisks(bool names_all_topics) : names_all_topics_(names_all_topics) {}

  // Returns "TOPICS: RISK" for each risk in `outcomes` that was not added, and is not among `also_shown`.
  std::vector<std::string> new_lines(const Outcomes& outcomes, const plan::Risks& also_shown = {}) const;

  void add(const Outcomes& outcomes);
  void add(const std::string& topic, const plan::Warning& risk) { shown_.emplace(topic, risk); }

 private:
  bool names_all_topics_;
  std::set<std::pair<std::string, plan::Warning>> shown_;  // topic and risk
};

}  // namespace tidemark::daemon
