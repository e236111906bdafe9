#pragma once
// The subscriptions that a person has ticked on a topic's page. Use on the API thread.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/results/evaluation.h"
#include "model/selection.h"
#include "plan/removable.h"
#include "web/query.h"

namespace tidemark::web {

// Returns the subscriptions of a topic or partition, each merged across all partitions.
std::vector<results::Subscription> find_merged_subscriptions(const results::Evaluation& evaluation,
                                                             std::string_view topic);

// The parameters `remove`, `candidates`, `candidates_search` and `keep`. With the last three, a request for thousands
// of names stays short.
struct Ticks {
  explicit Ticks(Query& query);

  bool empty() const { return removed.empty() && !has_candidates; }
  // True if the default plan lists the subscription, and the search for candidates finds it.
  bool is_candidate(const results::Subscription& subscription, const plan::Removable& removable) const;
  bool contains(const results::Subscription& subscription, const plan::Removable& removable) const;

  model::NameSet removed;
  bool has_candidates = false;  // all candidates are ticked, except for `kept`
  results::Filter candidates;
  model::NameSet kept;
};

// Returns the selection of exactly these subscriptions.
model::Selection selection_of(std::span<const results::Subscription> subscriptions);

}  // namespace tidemark::web
