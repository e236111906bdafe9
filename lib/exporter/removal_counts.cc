#include "exporter/removal_counts.h"

#include <string>

#include "exporter/owner_labels.h"
#include "model/results/evaluation.h"
#include "model/results/subscription.h"
#include "model/states.h"

namespace tidemark::exporter {

RemovalsByOwner count_removals_by_owner(const results::Evaluation& evaluation) {
  // The history limits these owners. Moving a count to another label would look like new removals.
  RemovalsByOwner counts = evaluation.removals.by_owner;
  counts.try_emplace("");
  OwnerLabels owners;
  const results::Filter leftovers{.states = model::StateSet::where(model::is_abandoned_unused_or_suspect),
                                  .has_owner = true};
  evaluation.for_each_subscription(leftovers, [&](const results::Subscription& one) {
    counts.try_emplace(std::string(owners.label_for(one.owner.value_or(""))));
  });
  return counts;
}

}  // namespace tidemark::exporter
