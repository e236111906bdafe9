#pragma once
// The planner's decisions for tables and lists, which show many subscriptions without one command for all of them.

#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "model/results/groups.h"
#include "model/snapshot.h"

namespace tidemark::plan {

// Immutable and thread-safe. The evaluation must outlive it.
class Removable {
 public:
  // Decides on the subscriptions in the namespace and on the topic of `places`.
  Removable(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const results::Filter& places = {});

  bool is_in_default_plan(const results::Subscription& subscription) const;
  // Returns the row of a subscription that is in no group. It frees what a plan for only its name would.
  results::Group single(const results::Subscription& subscription) const;
  // Calls results::ranked_groups() with the planner's decisions.
  std::vector<results::Group> ranked_groups(results::GroupQuery query) const;

 private:
  using Key = std::pair<std::string_view, std::string_view>;  // the topic and the name
  static Key key_of(const results::Subscription& one) { return {results::topic_of(one), one.cursor}; }

  const results::Evaluation& evaluation_;
  std::set<Key> in_default_plan_;
  std::map<Key, model::FreedStorage> listed_by_name_;
};

}  // namespace tidemark::plan
