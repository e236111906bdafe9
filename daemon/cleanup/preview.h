#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "cleanup/apply/executor.h"

namespace tidemark::daemon {

// Predicts the effects of a plan's approved removals with dry runs. It reads each topic once, and caches the result
// for a topic until its approvals change. Not thread-safe.
class Preview {
 public:
  // What a dry run predicts for the approved removals.
  struct Effects {
    std::map<const plan::PlannedRemoval*, cleanup::Outcome> outcomes;
    plan::RemovalTotals removed;
    std::vector<std::string> connected;  // the name of each subscription on these topics that has a consumer
  };

  // `plan` and `cluster` must outlive this object. `options` must be for a dry run, without write access to the
  // cluster.
  Preview(const plan::Plan& plan, cleanup::ClusterReader& cluster, cleanup::ExecuteOptions options)
      : plan_(plan), cluster_(cluster), options_(std::move(options)), observations_(plan) {}

  // Reads the topics of `removals`, so that no prediction for them sends a request to the cluster.
  Result<void> read(const plan::Removals& removals);

  // Predicts the effects of the approved removals on `topics`, or on all topics if `topics` is empty. Fails if the
  // daemon's history is unreadable, or if requests to the cluster keep failing.
  Result<Effects> predict_approved_removals(const plan::Approvals& approvals,
                                            const std::set<std::string_view>& topics = {});

 private:
  const plan::Plan& plan_;
  cleanup::ClusterReader& cluster_;
  cleanup::ExecuteOptions options_;
  cleanup::Observations observations_;
  std::set<const plan::PlannedRemoval*> read_removals_;
  std::map<plan::Removals, Effects> cached_effects_;  // cached results, by the approved removals of one topic
};

}  // namespace tidemark::daemon
