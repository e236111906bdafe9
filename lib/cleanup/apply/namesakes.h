#pragma once
// A job reads its topics in turn, so the use of one subscription protects those with the same name on the other topics
// of its namespace. These subscriptions are called namesakes.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "cleanup/apply/cluster_reader.h"
#include "cleanup/apply/live_topic.h"
#include "cleanup/apply/recheck.h"
#include "cleanup/apply/recorded_activity.h"
#include "cleanup/apply/unplanned_namesakes.h"
#include "cleanup/guard.h"
#include "plan/plan.h"

namespace tidemark::cleanup {

// What is known about the use of a plan's namesakes, whether they are approved or not. Any use of one that the plan
// lists counts. For the others, see UnplannedNamesakes. A use is never forgotten. Not thread-safe.
class Namesakes {
 public:
  // `plan` must outlive this object, and its members must not move.
  explicit Namesakes(const plan::Plan& plan);

  // Returns the topics that must be read before `removals` are checked. Returns each topic only once until expire().
  std::set<std::string_view> take_unread_topics(const plan::Removals& removals);
  // Makes take_unread_topics() omit `topic`, if `read` has all of its namesakes. The caller has passed it to observe().
  void count_as_read(std::string_view topic, const std::set<const plan::PlannedRemoval*>& read);
  // Reads the positions and consumers of the namesakes on `topic`, if it has any. Unless `may_load` is true, reads only
  // the metadata of an unloaded partition.
  void read(ClusterReader& cluster, std::string_view topic, bool may_load);
  // See UnplannedNamesakes::read().
  void read_unplanned(ClusterReader& cluster, const plan::Removals& removals, bool may_load,
                      const std::function<bool()>& may_continue) {
    unplanned_.read(cluster, removals, may_load, may_continue);
  }
  // Requires that all namesakes are read again.
  void expire();
  // Records what a read by the caller shows about the namesakes on that topic.
  void observe(const LiveTopic& topic);
  // The same, after the caller has read only the partitions of `read`. It clears no error.
  void observe(const LiveTopic& topic, Cursors read);
  // Records that the namesakes on `topic` could not be read. The next observe() clears the error.
  void record_failure(std::string_view topic, const Error& error);
  // Records that a consumer of this subscription was found in another way.
  void record_use(const plan::PlannedRemoval& member, const std::string& reason);
  // Records that the subscription was removed, so that it no longer matters whether its topic can be read.
  void record_removal(const plan::PlannedRemoval& member) { removed_.insert(&member); }

  // True if a use of a namesake that the plan lists has been found.
  bool has_found_use(const plan::PlannedRemoval& removal);
  // Returns the guard that is safe if no namesake of `removal` may have been used since the plan. Fails if one could
  // not be read. `history` is the daemon's, and may be empty. Sends no requests.
  Result<GuardResult> check(const plan::PlannedRemoval& removal, const RecordedActivity& history);

 private:
  // One subscription name in one namespace.
  struct Name {
    plan::Removals members;
    bool is_read = false;
    std::optional<GuardResult> use;
    std::map<std::string_view, Result<GuardResult>> doubts;  // by topic; its latest read has failed or proves nothing
    std::optional<TimeMs> history_ms;  // the last poll of the history that was searched; 0 if it has none
  };

  Result<GuardResult> check_planned(const plan::PlannedRemoval& removal, const RecordedActivity& history);
  // The policies can only excuse a change, such as a quota eviction. So they matter only if a cursor looks used.
  bool needs_policies(const LiveTopic& topic, const plan::Removals& members) const;
  Name* find(const plan::PlannedRemoval& member);
  void record(const plan::PlannedRemoval& member, GuardResult unused);

  const plan::Plan* plan_;
  UnplannedNamesakes unplanned_;
  std::map<std::pair<std::string_view, std::string_view>, Name> names_;
  std::map<std::string_view, plan::Removals> members_by_topic_;
  std::map<std::string_view, std::vector<std::pair<const plan::PlannedRemoval*, const plan::PlannedCursor*>>>
      cursors_by_partition_;
  std::set<std::string_view> taken_topics_;
  std::set<const plan::PlannedRemoval*> removed_;
};

}  // namespace tidemark::cleanup
