#pragma once
// One thing that an operator can do. All types are plain values, and the functions are thread-safe.
// Operators paste the commands, so none may delete messages. Only tidemark-cleanup does that, after an approval.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "advice/command.h"
#include "advice/disk_space.h"
#include "advice/risk.h"

namespace tidemark::advice {

enum class Step : std::uint8_t {
  // Cursors.
  kRemoveLeaks,
  kStartOrRemove,
  kAskAboutConsumer,
  kAskAboutKept,
  kSubscribeEverywhere,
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
  // Policies.
  kRaiseQuota,
  kRaiseTtl,
  kReviewRetention,
  kLimitRetention,
  // Other topic data.
  kCloseLedger,
  kAwaitRollover,
  kTrim,
  kReviewKeys,
  kListTopics,
  // Bookies.
  kCompact,
  kPrepareCompaction,
  kRestartBookie,
  kResumeCompaction,
  kListLedgers,
  kInspectOrphans,
  kFindOtherFiles,
  kAddSpace,
  // The cluster.
  kEndOutage,
  kCheckBookies,
  kCheckAccess,
  kMonitor,
};

// What ending the risk this way may cost, from the least to the most.
enum class Loss : std::uint8_t { kNothing, kAbandonedBacklog, kIdleBacklog, kRetainedData };

enum class Effect : std::uint8_t {
  kFrees,        // the holding and its growth go
  kStopsGrowth,  // the holding keeps its size
  kUnknown,      // an inspection, which promises nothing
};

struct StepTraits {
  std::string_view cause;  // the name in JSON
  Effect effect = Effect::kUnknown;
  Loss loss = Loss::kNothing;
  std::string_view loses = {};  // a sentence; empty if following the step loses nothing
};

StepTraits traits_of(Step step);

// True if the step leads to a cleanup plan.
inline bool is_removal(Step step) { return step == Step::kRemoveLeaks || step == Step::kStartOrRemove; }

// From the least to the most urgent.
enum class Urgency : std::uint8_t { kNone, kLosesMessages, kBlocksWrites, kOutage };

// `object` and `summary` contain untrusted names, so escape them for display. Sizes count all copies on the bookies.
struct Action {
  Step step = Step::kMonitor;
  std::string object;
  std::string summary;   // what to do, and the facts that decide it
  Command command = {};  // may be empty
  Urgency urgency = Urgency::kNone;
  std::int64_t held_bytes = 0;
  double bytes_per_day = 0;
  std::optional<std::int64_t> frees_bytes = {};  // after a compaction; empty if that is unknown
  // Set while a disk is at risk. For Effect::kUnknown, it assumes that the data is gone, and only ranks the action.
  std::optional<Outcome> outcome = {};
  SizeFormat format = {};
  bool is_major = false;      // see Holding
  bool is_essential = false;  // a shortened list must keep it
};

inline bool ends_risk(const Action& action) {
  return action.outcome && action.outcome->ends_risk && traits_of(action.step).effect != Effect::kUnknown;
}

// Returns the summary, followed by what the action frees, how it changes the date, and what it loses.
std::string description_of(const Action& action);

}  // namespace tidemark::advice
