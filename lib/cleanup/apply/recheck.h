#pragma once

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

// The subscriptions of one topic during a cleanup.
struct Removing {
  std::set<std::string_view> leaving;     // those that are expected to be removed, including `removed`
  std::vector<std::string_view> removed;  // those that are removed, or would be in a dry run, in that order
};

// Compares a planned removal with every partition of its topic. The age is not checked again, because loading a topic
// resets the broker's activity timestamps. `history` is the daemon's, and may be empty. Sends no requests.
Recheck recheck(const Plan& plan, const PlannedRemoval& removal, const LiveTopic& topic, const Removing& removing,
                const detect::Silences& silences, const history::History& history);

}  // namespace tidemark::cleanup
