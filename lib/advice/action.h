#pragma once
// An Action is one recommended step for the operator. All types are plain values, and the functions are thread-safe.
// Operators paste the suggested commands, so no command may delete messages. Only tidemark-cleanup deletes messages,
// after an approval.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "advice/command.h"
#include "advice/disk_space.h"
#include "advice/risk.h"

namespace tidemark::advice {

// The kinds of action that Tidemark can recommend to an operator.
enum class Step : std::uint8_t {
  // Recommendations about subscriptions and other cursors.
  kRemoveLeaks,    // plan the removal of abandoned, unused and suspect subscriptions
  kStartOrRemove,  // start the consumers of idle subscriptions, or remove the subscriptions
  kAskAboutConsumer,
  kAskAboutKeptBacklog,  // ask the owner about a subscription that is kept on purpose
  kSubscribeToAllPartitions,
  kReachBrokers,  // scan again from a host that can reach all brokers
  kLoadTopic,
  kFixAcknowledgments,
  kEndStall,  // end the open transaction that blocks a subscription
  kInspectStall,
  kCatchUp,  // speed up the consumers, or raise the dispatch rate limit
  kWatchBacklog,
  kAwaitDelayed,
  kRestoreReplication,
  kFixTopicCompaction,
  kSnapshotDeduplication,
  // Recommendations about backlog quotas, TTLs and retention.
  kRaiseQuota,
  kRaiseTtl,
  kReviewRetention,
  kLimitRetention,
  // Recommendations about other topic data, such as open or untrimmed ledgers.
  kCloseLedger,
  kAwaitRollover,
  kTrim,  // load the topic, so that the broker deletes its acknowledged ledgers
  kReviewCompactedKeys,
  kListTopics,
  // Recommendations about the bookies and their disks.
  kCompact,
  kPrepareCompaction,
  kRestartBookie,
  kResumeCompaction,
  kListLedgers,
  kInspectOrphans,
  kFindOtherFiles,  // look for files on the ledger disks that belong to no topic
  kAddSpace,
  // Recommendations about the whole cluster.
  kEndOutage,
  kCheckBookies,
  kCheckAccess,
  kMonitor,  // run `tidemark serve`; suggested if there is nothing else to do
};

// What the operator loses by taking a step, from the least to the most.
enum class Loss : std::uint8_t { kNothing, kAbandonedBacklog, kIdleBacklog, kRetainedData };

// What a step does to the disk space of the data that it addresses.
enum class Effect : std::uint8_t {
  kFrees,        // frees the data and ends its growth
  kStopsGrowth,  // ends the growth, but frees nothing
  kUnknown,      // only investigates, so the effect is unknown
};

// The properties that all actions with the same Step share.
struct StepTraits {
  std::string_view cause;  // the problem that the step addresses, as named in JSON output
  Effect effect = Effect::kUnknown;
  Loss loss = Loss::kNothing;
  std::string_view loses = {};  // a sentence that warns about data loss; empty if the step loses nothing
};

StepTraits look_up_step_traits(Step step);

// True if the step recommends removing subscriptions with a cleanup plan.
inline bool is_removal(Step step) { return step == Step::kRemoveLeaks || step == Step::kStartOrRemove; }

// How urgent an action is, in ascending order.
enum class Urgency : std::uint8_t { kNone, kLosesMessages, kBlocksWrites, kOutage };

// A recommendation to the operator, such as removing a subscription, with its expected effect. `object` and `summary`
// contain untrusted names, so escape them for display. Sizes count all copies on the bookies.
struct Action {
  Step step = Step::kMonitor;
  std::string object;    // what the action applies to, such as "the bookies" or a topic name
  std::string summary;   // what to do, and why
  Command command = {};  // may be empty
  Urgency urgency = Urgency::kNone;
  std::int64_t held_bytes = 0;                   // the disk space of the affected data
  double bytes_per_day = 0;                      // the growth of the affected data
  std::optional<std::int64_t> frees_bytes = {};  // bytes freed once the bookies have compacted; empty if unknown
  // The predicted state of the disks after this action. Set only while a disk is at risk. For Effect::kUnknown, it
  // assumes that all the data is freed, and is used only for ranking.
  std::optional<Outcome> outcome = {};
  // Whether this action's sizes are displayed for one copy or for all copies.
  SizeFormat format = {};
  bool is_major = false;      // concerns a large share of the used space or growth; see Holding::is_major
  bool is_essential = false;  // shown even when the list of actions is shortened
};

// True if this action alone is predicted to keep the disks from filling soon; see Outcome::ends_disk_risk.
inline bool ends_disk_risk(const Action& action) {
  return action.outcome && action.outcome->ends_disk_risk &&
         look_up_step_traits(action.step).effect != Effect::kUnknown;
}

// True if `action.outcome` should be shown to the user. False if it is empty or is only used for ranking.
bool predicts_outcome(const Action& action);

// Returns the action's summary, followed by the space that it frees, its effect on the disk forecast,
// and any data loss.
std::string describe_action(const Action& action);

}  // namespace tidemark::advice
