#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cleanup/apply/cluster_reader.h"
#include "model/snapshot.h"
#include "pulsar/internal_info.h"

namespace tidemark::cleanup {

// The current state of a topic and all its partitions, merged by the code that the detector uses. Not thread-safe.
class LiveTopic {
 public:
  struct Partition {
    // The metadata from before the cleanup loaded the topic. It is read once, because the broker reads every cursor
    // from the metadata store to respond.
    pulsar::InternalInfo stored;
    std::shared_ptr<const model::TopicView> view;
    // Whether the newest message came from a dead-letter or retry producer. Empty if it has not been read.
    std::optional<bool> holds_dead_letters;
  };

  // Reads the policies and metadata of the topic that all `removals` belong to, without loading it. `cluster` must
  // outlive the result.
  static Result<LiveTopic> read(ClusterReader& cluster, const std::vector<const PlannedRemoval*>& removals);

  // Reads a partition's positions and consumers, which loads it. With `read_message`, also sets `holds_dead_letters`.
  Result<void> refresh(const std::string& name, bool read_message);

  // The existing partitions by full name. A non-partitioned topic has one.
  const std::map<std::string, Partition>& partitions() const { return partitions_; }
  // Returns the subscription's cursor on a partition, or nullptr. refresh() invalidates it.
  const model::CursorView* find(const std::string& partition, std::string_view subscription) const;
  bool is_shadow_source() const { return is_shadow_source_; }
  // Returns the latest views of the partitions together with the policies that apply to them.
  model::Snapshot snapshot() const;

 private:
  explicit LiveTopic(ClusterReader& cluster) : api_(&cluster.api()), policies_(cluster.settings()) {}
  Result<void> read_policies(const std::string& topic);

  AdminApi* api_;
  model::Snapshot policies_;
  std::string shadow_source_;
  bool is_shadow_source_ = false;
  std::map<std::string, Partition> partitions_;
};

}  // namespace tidemark::cleanup
