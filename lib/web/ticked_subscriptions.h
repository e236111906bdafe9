#pragma once
// The subscriptions that a person has ticked on a topic's page. Use on the API thread.

#include <string>
#include <string_view>
#include <vector>

#include "model/results/evaluation.h"
#include "model/selection.h"
#include "web/query.h"

namespace tidemark::web {

// Returns the subscriptions of a topic or partition, each merged across all partitions.
std::vector<results::Subscription> find_merged_subscriptions(const results::Evaluation& evaluation,
                                                             std::string_view topic);

// The parameters `remove`, `candidates` and `keep`. With the last two, a request for thousands of names stays short.
struct Ticks {
  explicit Ticks(Query& query);

  bool empty() const { return removed.empty() && !has_candidates; }
  bool contains(const results::Subscription& subscription) const;

  model::NameSet removed;
  bool has_candidates = false;  // all subscriptions of the default plan are ticked, except for `kept`
  model::NameSet kept;
};

}  // namespace tidemark::web
