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

enum class Step : std::uint8_t {
  // Steps for cursors.
  kRemoveLeaks,
  kStartOrRemove,
  kAskAboutConsumer,
  kAskAboutKeptBacklog,
  kSubscribeToAllPartitions,
  kReachBrokers,
  kLoadTopic,
  kFixAcknowledgments,
  kEndStall,
  kInspectStall,
  kCatchUp,
  kWatchBacklog,
  kAwaitDelayed,
  kRestoreReplication,
  kFixTopicCompaction,
  kSnapshotDeduplication,
  // Steps for policies.
  kRaiseQuota,
  kRaiseTtl,
  kReviewRetention,
  kLimitRetention,
  // Steps for other topic data.
  kCloseLedger,
  kAwaitRollover,
  kTrim,
  kReviewCompactedKeys,
  kListTopics,
  // Steps for bookies.
  kCompact,
  kPrepareCompaction,
  kRestartBookie,
  kResumeCompaction,
  kListLedgers,
  kInspectOrphans,
  kFindOtherFiles,
  kAddSpace,
  // Steps for the whole cluster.
  kEndOutage,
  kCheckBookies,
  kCheckAccess,
  kMonitor,
};

// What the operator loses by taking a step, from the least to the most.
enum class Loss : std::uint8_t { kNothing, kAbandonedBacklog, kIdleBacklog, kRetainedData };

enum class Effect : std::uint8_t {
  kFrees,        // frees the data and ends its growth
  kStopsGrowth,  // ends the growth, but frees nothing
  kUnknown,      // only investigates, so the effect is unknown
};

struct StepTraits {
  std::string_view cause;  // the problem that the step addresses, as named in JSON output
  Effect effect = Effect::kUnknown;
  Loss loss = Loss::kNothing;
  std::string_view loses = {};  // a sentence that warns about data loss; empty if the step loses nothing
};

StepTraits traits_of(Step step);

// True if the step leads to a cleanup plan.
inline bool is_removal(Step step) { return step == Step::kRemoveLeaks || step == Step::kStartOrRemove; }

// How urgent an action is, in ascending order.
enum class Urgency : std::uint8_t { kNone, kLosesMessages, kBlocksWrites, kOutage };

// One step for one object, with its expected effect. `object` and `summary` contain untrusted names, so escape them for
// display. Sizes count all copies on the bookies.
struct Action {
  Step step = Step::kMonitor;
  std::string object;
  std::string summary;   // what to do, and why
  Command command = {};  // may be empty
  Urgency urgency = Urgency::kNone;
  std::int64_t held_bytes = 0;
  double bytes_per_day = 0;
  std::optional<std::int64_t> frees_bytes = {};  // bytes freed once the bookies have compacted; empty if unknown
  // The predicted state of the disks after this action. Set only while a disk is at risk. For Effect::kUnknown, it
  // assumes that all the data is freed, and is used only for ranking.
  std::optional<Outcome> outcome = {};
  SizeFormat format = {};
  bool is_major = false;      // concerns a large share of the used space or growth; see Holding::is_major
  bool is_essential = false;  // shown even when the list of actions is shortened
};

inline bool ends_risk(const Action& action) {
  return action.outcome && action.outcome->ends_risk && traits_of(action.step).effect != Effect::kUnknown;
}

// True if `action.outcome` should be shown to the user. False if it is empty or is only used for ranking.
bool predicts_outcome(const Action& action);

// Returns the action's summary, followed by the space that it frees, its effect on the disk forecast,
// and any data loss.
std::string description_of(const Action& action);

}  // namespace tidemark::advice
