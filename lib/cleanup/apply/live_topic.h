#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cleanup/apply/cluster_reader.h"
#include "model/snapshot.h"
#include "pulsar/internal_info.h"

namespace tidemark::cleanup {

// The current state of a topic and all its partitions, read from the brokers just before a removal. The responses are
// merged by the same code as in a scan. Not thread-safe.
class LiveTopic {
 public:
  struct Partition {
    // The partition's internal-info from before the cleanup loaded the topic. It is never refreshed, because the
    // request is expensive: the broker reads every cursor from the metadata store.
    pulsar::InternalInfo stored;
    std::shared_ptr<const model::TopicView> view;
    std::optional<plan::MessageSample> sample;  // empty until sample() has run
    bool has_statistics = false;                // `view` has the positions and consumers
    std::vector<pulsar::Segment> segments;      // set only for a scalable topic, which has no `stored` metadata
  };

  // Reads the policies and metadata of the topic that all `removals` belong to. This loads the topic only if it is
  // scalable, because such a topic lists its subscriptions only in its statistics. `cluster` must outlive the result.
  static Result<LiveTopic> read(ClusterReader& cluster, const plan::Removals& removals);
  // The same without the policies.
  static Result<LiveTopic> read_metadata(ClusterReader& cluster, const plan::Removals& removals);

  // Returns one partition or non-partitioned topic whose metadata is known, without policies. Sends no request.
  static LiveTopic of_partition(ClusterReader& cluster, const std::string& name, pulsar::InternalInfo stored);

  // These read the policies of the namespace, those of the topic, or both, unless they are fresh.
  Result<void> refresh_namespace_policies();
  Result<void> refresh_topic_policies();
  Result<void> refresh_policies();
  bool has_fresh_policies() const;

  // The next functions make the broker load the partitions. Those that take a list read several at once.
  // Samples a few messages of each partition, unless an earlier call has.
  Result<void> sample(const std::vector<std::string>& names);
  // Reads the cursor positions and consumers of each partition.
  Result<void> refresh_cursors(const std::vector<std::string>& names);
  // Calls sample(), and then refresh_cursors().
  Result<void> refresh(const std::string& name);
  // Checks whether a Pulsar function or sink uses the subscription. If so, snapshot() lists it as protected.
  Result<void> check_functions(const std::string& subscription);

  const std::string& name() const { return topic_; }  // without "-partition-N"
  std::vector<std::string> partition_names() const;
  // Returns the partitions whose metadata suggests that they are loaded, and that the plan also found loaded. The
  // metadata alone is not enough, because the topics of a crashed broker still look loaded.
  std::vector<std::string> loaded_partitions() const;
  // True if the subscription exists on one of its planned partitions.
  bool has_subscription(const plan::PlannedRemoval& removal) const;
  // The existing partitions by full name. A non-partitioned topic has one.
  const std::map<std::string, Partition>& partitions() const { return partitions_; }
  // Returns the subscription's cursor on a partition, or nullptr. refresh() invalidates it.
  const model::CursorView* find(const std::string& partition, std::string_view subscription) const;
  // Returns a snapshot with the topic's policies and the known reasons to protect its subscriptions.
  model::Snapshot snapshot() const;

 private:
  explicit LiveTopic(ClusterReader& cluster) : cluster_(&cluster), policies_(cluster.settings()) {}
  void add_partition(const std::string& name, pulsar::InternalInfo stored);
  Result<void> read_topic_policies();
  Result<void> sample_partition(const std::string& name);
  Result<void> refresh_partition(const std::string& name);
  // Implements refresh() for a scalable topic, by reading and merging the stats of its segments.
  Result<void> refresh_segments();

  ClusterReader* cluster_;
  std::string topic_;                     // without "-partition-N"
  std::set<std::string> subscriptions_;   // the subscriptions that the plan lists
  std::set<std::string> loaded_in_plan_;  // partition names
  model::Snapshot policies_;  // without the namespaces, which can be large, and which their topics therefore share
  std::map<std::string, std::shared_ptr<const model::NamespaceView>> namespaces_;
  // Of `namespaces_`. Another task may already have given the ClusterReader newer policies.
  Freshness namespace_policies_;
  bool has_namespace_ = true;  // see ClusterReader::read_namespace_policies()
  Freshness topic_policies_{Freshness::Lifetime::kLong};
  // The protections that any response has shown, such as use by a Pulsar function, dead letters, or a shadow topic.
  model::ProtectionMarks marks_;
  // If this is a partitioned shadow topic, the name of its source topic. Otherwise empty.
  std::string shadow_source_;
  std::map<std::string, Partition> partitions_;
};

}  // namespace tidemark::cleanup
