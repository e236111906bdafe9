#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cleanup/apply/live_topic.h"
#include "cleanup/plan.h"
#include "detect/naming/silences.h"
#include "history/history.h"

namespace tidemark::cleanup {

struct Recheck {
  std::string skip_reason;         // empty if the subscription can be removed
  std::set<std::string> warnings;  // the effects of the removal, as they are now
};

// The subscriptions of one topic during a cleanup. Their names must outlive it. Not thread-safe.
class Removing {
 public:
  // Adds a subscription that is expected to be removed.
  void expect(std::string_view subscription);
  // Takes a subscription back that stays after all.
  void keep(std::string_view subscription);

  // Returns the protections of each of the partition's cursors if the expected subscriptions are removed. The result is
  // cached, because a topic can have thousands of removals. It is valid until the next call of any function.
  const std::vector<model::ProtectionSet>& protections(const Plan& plan, const model::Snapshot& snapshot,
                                                       const std::shared_ptr<const model::TopicView>& partition);

  std::set<std::string_view> removed;  // those that are removed or would be, including the one that is being checked

 private:
  struct Classified {
    std::shared_ptr<const model::TopicView> view;
    model::ProtectionMarks marks;
    std::vector<model::ProtectionSet> protections;
  };

  std::set<std::string_view> expected_;
  std::map<std::string, Classified> classified_;  // by partition
};

// Compares a planned removal with every partition of its topic. The age is not checked again, because loading a topic
// resets the broker's activity timestamps. Only an override that is longer than the plan's is compared with the plan's
// age. `history` is the daemon's, and may be empty. Sends no requests.
Recheck recheck(const Plan& plan, const PlannedRemoval& removal, const LiveTopic& topic, Removing& removing,
                const detect::Silences& silences, const settings::Overrides& overrides,
                const history::History& history);

}  // namespace tidemark::cleanup
