#pragma once
// The warnings that a plan shows about why a subscription may still be needed. See docs/cleanup.md. Does no I/O.

#include <string>
#include <string_view>

#include "model/protection.h"
#include "model/snapshot.h"

namespace tidemark::plan {

// A warning that applies to every group, so a plan or a review shows it only once.
inline constexpr std::string_view kGeneralCaution =
    "A monthly job looks like a leak, and a recent consumer can go unnoticed. Ask the owner if you are not sure.";

// What the check of the messages can miss on any topic.
inline constexpr std::string_view kSamplingCaution =
    "Only a few messages of each topic are inspected. A removal can delete dead letters or delayed messages that this "
    "sample missed.";

inline constexpr std::string_view kPeriodicJobRisk =
    "Its consumer has returned after earlier pauses, so it is probably a periodic job.";
inline constexpr std::string_view kGeoReplicatedRisk =
    "The topic is geo-replicated, so the subscription may be a standby for a failover from another cluster.";
inline constexpr std::string_view kSelectedOnlyByNameRisk =
    "It is listed only because of --subscription. Its consumer may be restarting or paused.";
inline constexpr std::string_view kUnconfirmedAgeRisk =
    "The inactivity is an estimate. A consumer or a cursor reset may have gone unnoticed.";
inline constexpr std::string_view kUnloadedSincePlanRisk =
    "The topic may have been unloaded since the plan was written. That hides a consumer that returned but acknowledged "
    "nothing.";
inline constexpr std::string_view kShorterRetentionRisk =
    "The topic's retention is now shorter or smaller than the plan showed, so the removal can delete more messages.";
inline constexpr std::string_view kTieredStorageRisk = "The removal deletes data from tiered storage.";
inline constexpr std::string_view kNoBacklogRisk =
    "It has no known backlog, so its application may only be scaled to zero.";
inline constexpr std::string_view kNeverAcknowledgedRisk =
    "No acknowledgment is known. Its owner may use it only to retain messages.";
inline constexpr std::string_view kScalableTopicRisk =
    "A scalable topic reports no subscription properties or delayed messages, so none were checked. "
    "The freed size is an estimate, and segments on which the subscription has no cursor may hold more unread "
    "messages.";

// Returns the warning for a subscription whose protection `plan --include` has waived.
std::string waived_protection_risk(model::Protection protection);

// True if nothing shows that the subscription has ever acknowledged a message.
bool may_never_have_acknowledged(const model::Snapshot& snapshot, const model::TopicView& topic,
                                 const model::CursorView& cursor);

}  // namespace tidemark::plan
