#pragma once
// An Action is one recommended step for the operator. All types are plain values, and the functions are thread-safe.
// Operators paste the suggested commands, so no command may delete messages. Only tidemark-cleanup deletes messages,
// after an approval.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "advice/command.h"
#include "advice/usage/usage_row.h"
#include "detector/compaction/removal_outcome.h"
#include "model/results/forecast.h"

namespace tidemark::advice {

// What following a remedy does to the disk space of its data. Only the first two have an Action::outcome.
enum class Effect : std::uint8_t {
  kRemoves,       // a cleanup plan removes subscriptions
  kCompacts,      // a compaction that the bookies' threshold allows
  kReleases,      // the data is freed once its cause is repaired
  kStopsGrowth,   // ends the growth, but frees nothing
  kInvestigates,  // finds out how the data can be freed
  kUnknown,       // waits, or asks whether anything is wrong
};

// What to do about one cause. The sentences contain untrusted names, so escape them for display.
struct Remedy {
  std::string instruction = {};  // one sentence
  Command command = {};          // may be empty
  Effect effect = Effect::kUnknown;
  std::string_view loses = {};      // one sentence; empty if no data is lost
  std::string reason = {};          // one sentence that says why; if it is empty, advise() says how much space is held
  std::string_view details = {};    // further sentences, which a step leaves out
  model::Selection selection = {};  // what the command of an Effect::kRemoves plans
};

// How urgent an action is, in ascending order.
enum class Urgency : std::uint8_t { kNone, kLosesMessages, kBlocksWrites, kOutage };

// How much an action helps, in ascending order.
enum class Benefit : std::uint8_t {
  kSmall,
  kAddsSpace,  // the last resort, unless the other actions are small
  kLarge,      // its data is at least half as large as that of the largest action, or causes most of the growth
  kEndsRisk,   // see ends_disk_risk()
};

// A remedy for some rows of disk usage, or for a problem of the whole cluster.
struct Action {
  std::optional<Category> category() const { return data ? std::optional(category_of(*data)) : std::nullopt; }

  std::string_view cause;  // the problem that the action addresses, as named in JSON output
  std::string object;      // what the action applies to, such as "the bookies" or a topic name
  Remedy remedy = {};
  Urgency urgency = Urgency::kNone;
  Benefit benefit = Benefit::kSmall;
  Loss loss = Loss::kNothing;
  std::optional<Cause> data = {};  // empty if the action is not about a row of disk usage
  // The disk space of the affected data, and its expected size in two weeks, with all copies.
  std::int64_t held_bytes = 0;
  double held_bytes_in_two_weeks = 0;
  double held_bytes_per_day = 0;                 // the growth of `held_bytes`
  std::optional<std::int64_t> frees_bytes = {};  // disk space freed once the bookies have compacted; empty if unknown
  std::optional<detector::RemovalOutcome> outcome = {};  // set for a removal or compaction of known size
  // The forecast for the most urgent disk after this action. Set only while space is short, and `outcome` is promised.
  std::optional<results::DiskForecast> disk_after = {};
  std::vector<std::string> named_groups = {};  // the subscription names or name patterns that the remedy names
  bool is_reliable = false;     // the step is expected to free its data from the disks that need the space
  bool leaves_no_risk = false;  // see leaves_no_disk_risk(); set only with Benefit::kEndsRisk
  bool is_essential = false;    // shown even when the list of actions is shortened
};

inline constexpr std::string_view kRemovalLoses =
    "A plan deletes nothing, but a removal deletes unread messages for good.";

// Returns at most three sentences: what to do, why, and what is lost.
std::vector<std::string> sentences_of(const Remedy& remedy);
// Returns those sentences as one paragraph.
std::string describe(const Remedy& remedy);

}  // namespace tidemark::advice
