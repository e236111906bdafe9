#pragma once
// Finds reasons to keep a subscription that has no consumer ("protections"). See docs/cleanup-checks.md.

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "model/protection.h"
#include "model/snapshot.h"
#include "model/topic_view.h"

namespace tidemark::retention {

// True if the topic has a replicator, or its namespace has several replication clusters. Thread-safe.
bool is_geo_replicated(const model::Snapshot& snapshot, const model::TopicView& topic);

// Finds the protections of a topic's subscriptions. Immutable and thread-safe. The snapshot must outlive it.
class Protections {
 public:
  // Tells whether the cursor with this index in TopicView::cursors is to be removed unless it is protected.
  using IsProposedForRemoval = std::function<bool(std::size_t)>;

  // `waived` lists the protections that the operator overrides. They are still reported, but do not prevent a removal.
  explicit Protections(const model::Snapshot& snapshot, model::ProtectionSet waived = {})
      : snapshot_(snapshot), waived_(std::move(waived)) {}

  // Returns the reasons to keep each of the topic's cursors. If removing all proposed cursors would make a reader lose
  // messages or let the broker delete the topic, the responsible cursors get kReader or kTopicDeletion.
  std::vector<model::ProtectionSet> classify(const model::TopicView& topic,
                                             const IsProposedForRemoval& is_proposed_for_removal) const;

  // Returns, for each cursor, a reason why subscription expiration should not delete it, or kNone. Replicated
  // subscriptions get kNone, because brokers never expire them.
  std::vector<model::Protection> reasons_not_to_expire(const model::TopicView& topic) const;

  // True for a shadow topic. It lists the ledgers of its source topic and has no storage of its own.
  bool is_shadow(const model::TopicView& topic) const;

 private:
  model::ProtectionSet topic_wide_protections(const model::TopicView& topic) const;

  const model::Snapshot& snapshot_;
  model::ProtectionSet waived_;
};

}  // namespace tidemark::retention
