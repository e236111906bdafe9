#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "cleanup/apply/cluster_reader.h"
#include "cleanup/bookies/bookie_set.h"
#include "cleanup/guard.h"
#include "daemon/cleanup/cleanup_settings.h"
#include "daemon/cli/admin_session.h"
#include "daemon/cli/cleanup_arguments.h"
#include "detector/compaction/removal_outcome.h"
#include "model/freed_storage.h"
#include "plan/plan.h"

namespace tidemark::daemon {

// Introduces a command that asks what --yes may not decide.
inline constexpr std::string_view kDecideAndRun = "To decide on the risks above and finish the cleanup, run:";

// What a run has achieved on the bookies.
struct BookieOutcome {
  bool is_complete = true;  // false if a requested compaction is missing, or a bookie has become read-only
  std::string_view compaction_hint = {};  // introduces the command that compacts them; empty if none is needed
};

// The steps of one cleanup that concern the bookies: the check before the removals, and the compaction after them.
// Not thread-safe.
class BookieSteps {
 public:
  // The objects of the run, which must outlive the steps.
  struct Run {
    const CleanupArguments* arguments;
    const CleanupSettings* settings;
    const plan::Plan* plan;
    const cleanup::ClusterReader* cluster;
    const AdminSession* session;
  };

  BookieSteps(const Run& run, cleanup::BookieSet bookies) : run_(run), bookies_(std::move(bookies)) {}

  const cleanup::BookieSet& bookies() const { return bookies_; }
  // True if --compact was given, and applies to this cluster.
  bool should_compact() const;
  detector::RemovalOutcome predict_removal(const model::FreedStorage& freed) const;

  // Reads the bookies again, and returns escaped lines that say how `removal` and --compact affect them.
  Result<std::string> describe(const plan::RemovalTotals& removal);
  // Like describe(), but prints the lines and fails if the removal is refused.
  Result<std::string> check(const plan::RemovalTotals& removal);

  // These four are as of the last describe().
  const cleanup::GuardResults& removal_guards() const { return removal_guards_; }
  bool is_removal_refused() const { return is_removal_refused_; }
  bool would_refuse_compaction() const;
  cleanup::BookieCautions cautions(const plan::RemovalTotals& removal) const;

  // Carries out --compact, and prints the result.
  BookieOutcome compact();
  // Prints the state of the bookies after a removal without --compact.
  BookieOutcome report_after_removal();

 private:
  bool has_plan() const { return !run_.arguments->plan.empty(); }
  bool has_empty_plan() const { return has_plan() && run_.plan->groups.empty(); }
  // Returns why --compact does not apply, as a line.
  std::string_view why_nothing_is_compacted() const;
  std::string describe_removal();

  Run run_;
  cleanup::BookieSet bookies_;
  cleanup::GuardResults removal_guards_ = {cleanup::GuardResult()};
  bool is_removal_refused_ = false;
};

}  // namespace tidemark::daemon
