#include "web/ticked_subscriptions.h"

#include <span>
#include <utility>

#include "model/names.h"

namespace tidemark::web {

std::vector<results::Subscription> find_merged_subscriptions(const results::Evaluation& evaluation,
                                                             std::string_view topic) {
  const auto parent = model::without_partition(topic);
  std::vector<results::Subscription> merged;
  evaluation.subscriptions_by_topic({.topic = std::string(parent)},
                                    [&](std::span<const results::Subscription> subscriptions) {
                                      // A non-partitioned and a partitioned topic can share a name, so take only the
                                      // kind that `topic` refers to.
                                      if ((subscriptions.front().topic == parent) == (topic == parent))
                                        merged.assign(subscriptions.begin(), subscriptions.end());
                                    });
  return merged;
}

Ticks::Ticks(Query& query) {
  for (std::string& name : query.repeated("remove")) removed.insert(std::move(name));
  has_candidates = query.flag("candidates", false);
  for (std::string& name : query.repeated("keep")) kept.insert(std::move(name));
}

bool Ticks::contains(const results::Subscription& subscription) const {
  if (kept.contains(subscription.cursor)) return false;
  return removed.contains(subscription.cursor) || (has_candidates && is_plannable(subscription));
}

}  // namespace tidemark::web
