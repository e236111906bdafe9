#pragma once
// Finds stale topic metadata by comparing each namespace's topic list with its partitioned topics and loaded topics.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/listed_topics.h"
#include "model/namespace_view.h"
#include "topics/topic_record.h"

namespace tidemark::inventory {

// Finds stale topic metadata, such as a missing partition, by cross-checking each namespace's topic lists.
class ListCheck {
 public:
  // These two methods record that a namespace's topic list, or its partitioned topic list, was read completely in the
  // poll at `at`.
  void ingest_topics(const std::string& ns, TimeMs at) { namespaces_[ns].topic_list_read_ms = at; }
  void ingest_partitioned_topics(const std::string& ns, const std::vector<std::string>& topics, TimeMs at);

  // Returns the partitioned topics whose partition count must be requested: once a day, and again if it disagrees with
  // the topic list.
  std::vector<std::string> due_partition_counts(TimeMs now) const;
  // Records a partition count response. If `partitions` is empty, the previous count is kept.
  void ingest_topic_partition_count(const std::string& ns, const std::string& topic, std::optional<int> partitions,
                                    TimeMs at);

  // Returns the namespaces that are ready for another compare(). Both their topic list and their partitioned topic list
  // must have been read a minute or more after the previous compare().
  std::vector<std::string> namespaces_to_compare() const;
  // Records inconsistencies (ListFault) between a namespace's topic list, its partitioned topic list and its cached
  // `topics`, such as a missing partition. Ignores system topics. `at` is the start of the current poll.
  void compare(const std::string& ns, std::span<topics::TopicRecord* const> topics, TimeMs at,
               OptionalTime metadata_read_ms);

  // Returns the namespaces whose topic list and partitioned topic list must be requested again, to confirm a mismatch
  // that compare() found. Further calls in the same poll return nothing.
  std::vector<std::string> take_due_rechecks(TimeMs now);

  // Drops the namespaces for which `keep` returns false.
  void retain(const std::function<bool(const std::string& ns)>& keep);
  // Copies each namespace's last two compare() results into `namespaces`.
  void add_results(std::map<std::string, model::NamespaceView>& namespaces) const;

 private:
  struct PartitionCount {
    int partitions = 0;  // 0 if the partition count is unknown
    // The number of partitions according to the topic list at the last compare(): the highest partition index plus 1,
    // or 0 if no partition was listed.
    std::int64_t listed = 0;
    OptionalTime requested_ms;
    OptionalTime due_ms;
    bool disagrees_with_list = false;  // the topic list has disagreed with the count since it was read
  };
  struct Namespace {
    OptionalTime topic_list_read_ms;
    OptionalTime partitioned_list_read_ms;
    OptionalTime recheck_due_ms;  // when to request both lists again
    std::set<std::string, std::less<>> partitioned;
    // Partition counts by topic. Separate from `partitioned`, because a count can arrive before the partitioned topic
    // list.
    std::map<std::string, PartitionCount, std::less<>> counts;
    // The results of the latest compare() and of the previous one.
    std::shared_ptr<const model::ListCheckResult> latest_result;
    std::shared_ptr<const model::ListCheckResult> previous_result;
  };

  std::map<std::string, Namespace> namespaces_;
  OptionalTime last_recheck_poll_ms_;
};

}  // namespace tidemark::inventory
