#pragma once
// Identifies subscriptions that look abandoned but keep data that is still needed. See docs/cleanup.md.

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "model/snapshot.h"
#include "model/states.h"

namespace tidemark::retention {

// Reasons for protection, as shown in findings and cleanup plans.
inline constexpr std::string_view kReplicatedReason =
    "protected replicated subscription: consumers in another cluster need it after a failover";
inline constexpr std::string_view kDeadLetterReason =
    "protected dead-letter or retry topic: the subscription keeps failed messages from being deleted";
inline constexpr std::string_view kShadowReason =
    "protected shadow topic: unsubscribing can delete the ledgers of its source topic";
inline constexpr std::string_view kShadowSourceReason =
    "protected source of a shadow topic: unsubscribing can delete ledgers that the shadow topic reads";

// Index of the protected subscriptions in a snapshot, which must outlive it. A marker on one partition protects all
// partitions. Immutable after construction.
class Protections {
 public:
  explicit Protections(const model::Snapshot& snapshot);

  // Returns one of the reasons above, or an empty string if the cursor is not a protected subscription.
  std::string_view reason(const model::TopicView& topic, const model::CursorView& cursor) const;

  // True if a subscription expiration policy could delete a protected subscription in the namespace. Replicated
  // subscriptions do not count, because brokers never expire them.
  bool expiration_is_unsafe(std::string_view ns) const;

  // True for a shadow topic. It lists the ledgers of its source topic and has no storage of its own.
  bool is_shadow(const model::TopicView& topic) const;

  // Updates `keep_reason`, the subscription's `tidemark.keep` annotation, so that a protected subscription is silenced
  // while it is abandoned, idle or unused. A reason that a user has set is never changed.
  void annotate(const model::TopicView& topic, const model::CursorView& cursor, model::State state,
                std::string& keep_reason) const;

 private:
  void add_shadow(std::string_view source, std::string_view shadow);

  const model::Snapshot& snapshot_;
  // Topic names are stored without their partition suffix.
  std::set<std::string, std::less<>> shadows_;
  std::set<std::string, std::less<>> shadow_sources_;
  std::set<std::string_view> dead_letter_topics_;
  std::set<std::pair<std::string_view, std::string_view>> replicated_;  // topic and subscription
};

}  // namespace tidemark::retention
