#pragma once
// Identifies subscriptions that look abandoned but keep data that is still needed. See docs/cleanup.md.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/snapshot.h"
#include "model/states.h"

namespace tidemark::retention {

// Reasons why a subscription is protected from cleanup, as shown in findings and cleanup plans.
inline constexpr std::string_view kReplicatedReason =
    "protected replicated subscription: consumers in another cluster need it after a failover";
inline constexpr std::string_view kDeadLetterReason =
    "protected dead-letter or retry topic: the subscription keeps failed messages from being deleted";
inline constexpr std::string_view kShadowReason =
    "protected shadow topic: unsubscribing can delete the ledgers of its source topic";
inline constexpr std::string_view kShadowSourceReason =
    "protected source of a shadow topic: unsubscribing can delete ledgers that the shadow topic reads";

// Index of the subscriptions that cleanup must not remove. Protection found on one partition applies to all partitions
// of the topic. The index is immutable, and the snapshot must outlive it.
class Protections {
 public:
  explicit Protections(const model::Snapshot& snapshot);

  // Returns why the subscription is protected from cleanup, or an empty string if it is not.
  std::string_view reason(const model::TopicView& topic, const model::CursorView& cursor) const;

  // Returns every reason that applies to the subscription. reason() returns the first of them.
  std::vector<std::string_view> reasons(const model::TopicView& topic, const model::CursorView& cursor) const;

  // True if a subscription expiration policy could delete a protected subscription in the namespace. Replicated
  // subscriptions do not count, because brokers never expire them.
  // The snapshot must hold all topics.
  bool expiration_is_unsafe(std::string_view ns) const;
  // The same check for one topic.
  bool expiration_is_unsafe(const model::TopicView& topic) const;

  // True for a shadow topic. It lists the ledgers of its source topic and has no storage of its own.
  bool is_shadow(const model::TopicView& topic) const;

  // Silences the finding of an abandoned, idle or unused subscription that is protected from cleanup, by setting
  // `keep_reason`. Clears that reason in any other state. A user's own `tidemark.keep` reason is left unchanged.
  void annotate(const model::TopicView& topic, const model::CursorView& cursor, model::State state,
                std::string& keep_reason) const;

 private:
  const model::Snapshot& snapshot_;
  std::shared_ptr<const model::ProtectionMarks> marks_;
};

}  // namespace tidemark::retention
