#pragma once
// The risks of removing a subscription, and their sentences. See docs/cleanup.md. The functions do no I/O and are
// thread-safe.

#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "model/protection.h"
#include "model/snapshot.h"
#include "model/topic_view.h"

namespace tidemark::plan {

// A warning that applies to every group, so a plan or a review shows it only once.
inline constexpr std::string_view kGeneralCaution =
    "A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.";

// What the check of the messages can miss on any topic.
inline constexpr std::string_view kSamplingCaution =
    "Only a few messages of each topic are inspected. A removal can delete dead letters or delayed messages that this "
    "sample missed.";

enum class Risk : std::uint8_t {
  // The cautions, which an approval must cover. A plan records those that it shows, and the confirmation adds its own.
  // tidemark-cleanup skips a subscription that has any other.
  kLastSubscription,
  kTopicDeletion,
  kTieredStorage,
  kGeoReplicated,
  kReplicated,  // a protection that --include has waived
  kDeadLetter,  // the same
  kUnloadedSincePlan,
  kShorterRetention,
  kPendingNotice,
  // The other risks have their own guard, or are only shown.
  kMaybeReplicated,  // a waived protection that implies kGeoReplicated
  kDelayedMessages,
  kUninspected,
  kMayBeInUse,
  kPeriodicJob,
  kSelectedOnlyByName,
  kUnconfirmedAge,
  kNoBacklog,
  kNeverAcknowledged,
  kScalableTopic,
  kExpiredSilence,
};
using Risks = std::set<Risk>;

// Convert between a caution and its name in a plan file, such as "topic_deletion". Other risks have no name.
std::string_view name_of(Risk caution);
std::optional<Risk> parse_caution(std::string_view name);

// True if the risk is about the removals from a topic together. It is shown only for the removal that completes the
// effect, and that can be another one by the time of the cleanup.
inline bool is_joint_effect(Risk risk) { return risk <= Risk::kTieredStorage; }

// True if a plan lists the risk under `warnings`, with its topic, and false if it lists it under `risks`.
inline bool is_shown_with_topic(Risk risk) {
  return is_joint_effect(risk) || risk == Risk::kUninspected || risk == Risk::kMayBeInUse;
}

// What a removal does to a topic that loses its last subscription, or its last subscription with a backlog.
struct TopicDeletionPrediction {
  bool last_subscription = false;
  std::optional<bool> deleted = false;  // whether the broker deletes the topic once it is inactive; empty if unknown
  bool waits_for_producers = false;

  auto operator<=>(const TopicDeletionPrediction&) const = default;
};

// A risk, with the values that its sentence needs.
struct Warning {
  Risk risk;
  std::string subject = {};  // the subscription of kMayBeInUse, the obstacle of kUninspected, or the silence's reason
  TimeMs until_ms = 0;       // when the silence of kExpiredSilence has ended, or when kPendingNotice is due
  TopicDeletionPrediction topic = {};  // of kLastSubscription and kTopicDeletion

  // Returns the cautions that the sentence states.
  Risks cautions() const;
  std::string sentence() const;  // not escaped

  auto operator<=>(const Warning&) const = default;
};
using Warnings = std::set<Warning>;

// Returns the warning for removing a subscription although it has this protection, or nullopt if it cannot be waived.
std::optional<Warning> warning_for_waiving(model::Protection protection);

// True if nothing shows that the subscription has ever acknowledged a message.
bool may_never_have_acknowledged(const model::Snapshot& snapshot, const model::TopicView& topic,
                                 const model::CursorView& cursor);

}  // namespace tidemark::plan
