#pragma once
// Finds the namesakes that a plan does not list; see namesakes.h. Pulsar cannot list the subscriptions of a namespace,
// so this reads the metadata of its topics. It loads no topic that looks unloaded, and so omits scalable topics.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cleanup/apply/cluster_reader.h"
#include "cleanup/apply/recorded_activity.h"
#include "cleanup/apply/returning_job.h"
#include "cleanup/guard.h"
#include "plan/plan.h"
#include "pulsar/internal_info.h"

namespace tidemark::cleanup {

// Not thread-safe.
class UnplannedNamesakes {
 public:
  // `plan` must outlive this object, and its members must not move.
  explicit UnplannedNamesakes(const plan::Plan& plan);

  // Reads the namesakes of `removals` that were not read yet. Gives up once `may_continue` returns false. If
  // `may_load` is true, a topic whose metadata cannot be read is asked for its statistics instead.
  void read(ClusterReader& cluster, const plan::Removals& removals, bool may_load,
            const std::function<bool()>& may_continue);
  // Records what a read by the caller shows about the namesakes on one partition.
  void observe(const model::TopicView& partition);
  // Makes read() read everything again. A return that check() has found is not forgotten.
  void expire();

  // Returns the guard that is safe unless a namesake may have just returned. Fails if a topic that may have one could
  // not be read. Sends no requests.
  Result<GuardResult> check(const plan::PlannedRemoval& removal, const RecordedActivity& history);

 private:
  // One of the plan's subscription names in one namespace.
  struct Name {
    std::set<std::string_view> planned_topics;
    std::map<std::string, Result<NamesakeUse>> unplanned;  // by partition
    std::optional<GuardResult> has_returned;
  };
  struct Namespace {
    // Returns the name if the plan has it, but not on the topic of `partition`.
    Name* find_unplanned(std::string_view name, std::string_view partition);

    std::map<std::string_view, Name> names;
    std::map<std::string_view, std::size_t> name_count_by_topic;
    bool is_searched = false;
    std::optional<Error> error;                          // why a topic or the list of topics could not be read
    std::set<std::string> without_metadata;              // the partitions whose subscriptions are unknown
    std::map<std::string, pulsar::InternalInfo> unread;  // the loaded partitions whose consumers were not read yet
  };

  void read_namespace(ClusterReader& cluster, std::string_view ns_name, const std::set<std::string_view>& names,
                      bool may_load, const std::function<bool()>& may_continue);
  void search(ClusterReader& cluster, std::string_view ns, const std::function<bool()>& may_continue);
  void record_metadata(ClusterReader& cluster, const std::string& partition, ClusterReader::TopicMetadata metadata);
  Result<void> read_consumers(ClusterReader& cluster, const std::string& partition, pulsar::InternalInfo stored);
  void read_namesakes_on(ClusterReader& cluster, Namespace& ns, const std::string& partition);

  const plan::Plan* plan_;
  std::map<std::string_view, Namespace> namespaces_;
};

}  // namespace tidemark::cleanup
