#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cleanup/apply/live_topic.h"
#include "cleanup/apply/rules.h"
#include "cleanup/guard.h"
#include "model/freed_storage.h"
#include "plan/approvals.h"

namespace tidemark::cleanup {

// Some or all of the partitions of one planned removal.
using Cursors = std::span<const plan::PlannedCursor>;

// The result of repeating the safety checks just before a removal.
struct Recheck {
  GuardResults guards;
  plan::Warnings warnings;  // risks and side effects of the removal, given the topic's current state
  plan::Risks cautions;     // all that apply now, whether or not the approval covers them
};

// Tracks which subscriptions of one topic a cleanup removes. The approvals and the subscription names must outlive the
// tracker. Not thread-safe.
class RemovalTracker {
 public:
  explicit RemovalTracker(const plan::Approvals& approvals) : approvals_(&approvals) {}

  // Adds a subscription that is expected to be removed, after those that were added before.
  void add_expected_removal(const plan::PlannedRemoval& removal);
  // Undoes add_expected_removal() for a subscription that will not be removed.
  void cancel_removal(std::string_view subscription);

  // True if `caution` was shown for `removal`. A joint effect also counts if it was shown for another removal that was
  // passed to add_expected_removal().
  bool was_shown(plan::Risk caution, const plan::PlannedRemoval& removal) const;

  // Returns, for each of the partition's cursors, the reasons not to remove it, assuming that all subscriptions passed
  // to add_expected_removal() are removed. The result is cached, because a topic can have thousands of removals. It is
  // valid until the next call of any method.
  const std::vector<model::ProtectionSet>& protections(const plan::Plan& plan, const model::Snapshot& snapshot,
                                                       const std::shared_ptr<const model::TopicView>& partition);
  // Returns what an expected removal frees on the partition, after the expected removals before it. It is cached too.
  model::FreedStorage freed_by(std::string_view subscription, const model::Snapshot& snapshot,
                               const std::shared_ptr<const model::TopicView>& partition);

  // The subscriptions removed so far (also in a dry run), and the one being checked.
  std::set<std::string_view> removed;

 private:
  struct CachedProtections {
    std::shared_ptr<const model::TopicView> view;
    model::ProtectionMarks marks;
    std::vector<model::ProtectionSet> protections;
  };

  struct CachedFreed {
    std::shared_ptr<const model::TopicView> view;
    std::map<std::string_view, model::FreedStorage> by_subscription;
  };

  const plan::Approvals* approvals_;
  std::set<std::string_view> expected_removals_;
  std::vector<std::string_view> order_;  // of add_expected_removal(), including cancelled removals
  plan::Risks shown_for_any_removal_;
  std::map<std::string, CachedProtections> cached_protections_;  // by partition
  std::map<std::string, CachedFreed> cached_freed_;              // by partition
};

// The part of recheck() that looks for the subscription on partitions that the plan lacks. Returns a guard for each.
GuardResults check_partition_list(const plan::PlannedRemoval& removal, const LiveTopic& topic);
// The part of recheck() that looks for a use since the plan in the brokers' responses. Returns one guard for each of
// `cursors` that still exists. `snapshot` is that of `topic`.
GuardResults check_unused_on_broker(const plan::Plan& plan, const plan::PlannedRemoval& removal, Cursors cursors,
                                    const LiveTopic& topic, const model::Snapshot& snapshot);
// The part of recheck() that looks for such a use in the daemon's history.
GuardResult check_unused_in_history(const plan::Plan& plan, const plan::PlannedRemoval& removal, Cursors cursors,
                                    const RecordedActivity& history);

// Checks on every partition that a planned removal is still safe, and that its approval still covers it. It does not
// measure the inactivity again, because loading a topic resets the broker's timestamps. If detect.overrides now
// requires a longer inactivity, the age in the plan must satisfy it. Sends no requests.
Recheck recheck(const plan::Plan& plan, const plan::PlannedRemoval& removal, const LiveTopic& topic,
                RemovalTracker& removing, const Rules& rules);

// Repeats the checks of recheck() whose results can change when the partitions of `cursors` are read again.
Recheck recheck_partitions(const plan::Plan& plan, const plan::PlannedRemoval& removal, Cursors cursors,
                           const LiveTopic& topic, RemovalTracker& removing, const Rules& rules);

}  // namespace tidemark::cleanup
