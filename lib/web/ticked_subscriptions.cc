#include "web/ticked_subscriptions.h"

#include <span>
#include <utility>

#include "model/name_glob.h"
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
  candidates.search = query.text("candidates_search");
  if (candidates.search.empty()) candidates.search = query.search();
  for (std::string& name : query.repeated("keep")) kept.insert(std::move(name));
}

bool Ticks::is_candidate(const results::Subscription& subscription, const plan::Removable& removable) const {
  return removable.is_in_default_plan(subscription) && candidates.matches(subscription);
}

bool Ticks::contains(const results::Subscription& subscription, const plan::Removable& removable) const {
  if (kept.contains(subscription.cursor)) return false;
  return removed.contains(subscription.cursor) || (has_candidates && is_candidate(subscription, removable));
}

model::Selection selection_of(std::span<const results::Subscription> subscriptions) {
  model::Selection::Members members;
  for (const results::Subscription& one : subscriptions)
    members[std::string(results::topic_of(one))].add(model::escape_as_glob(one.cursor));
  return model::Selection::of(std::move(members));
}

}  // namespace tidemark::web
