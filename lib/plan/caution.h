#pragma once
// The kinds of warning that an approval must cover. A plan records those that it shows, and the confirmation adds its
// own. tidemark-cleanup skips a subscription that has any other. The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "model/protection.h"

namespace tidemark::plan {

enum class Caution : std::uint8_t {
  kLastSubscription,   // the topic loses its last subscription
  kTopicDeletion,      // the broker will or may delete the topic
  kTieredStorage,      // the removal deletes offloaded data
  kGeoReplicated,      // the subscription may be a standby
  kReplicated,         // a protection that --include has waived
  kDeadLetter,         // a protection that --include has waived
  kUnloadedSincePlan,  // the broker may have forgotten a consumer that returned
  kShorterRetention,   // the topic keeps less data than the plan showed
};
using Cautions = std::set<Caution>;

// Returns the name in a plan file, such as "topic_deletion".
std::string_view name_of(Caution caution);
// Returns nullopt if `name` is not a result of name_of().
std::optional<Caution> parse_caution(std::string_view name);

// True if the caution is about the removals from a topic together. It is shown only for the removal that completes the
// effect, and that can be another one by the time of the cleanup.
bool is_joint_effect(Caution caution);

// Returns the caution for removing a subscription although it has this protection, if there is one.
std::optional<Caution> caution_for_waiving(model::Protection protection);

}  // namespace tidemark::plan
