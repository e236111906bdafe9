#pragma once
// Explains a cursor's state in plain sentences, for the web UI and `tidemark explain`. The text contains untrusted
// names, so escape it for display. The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "advice/advice.h"

namespace tidemark::report {

// The pulsar-admin commands for a subscription's keep.
struct KeepCommands {
  std::string set;               // empty if it is kept already, or there is no reason to keep it
  std::vector<std::string> end;  // one for each of its keeps in Pulsar, or else for the keep that `set` creates
};

// kGroup stands for the names of the subscription's group, on every topic of its namespace.
enum class KeepScope : std::uint8_t { kSubscription, kGroup };

// `set` is also empty if no key can express the scope.
KeepCommands keep_commands_for(const model::Snapshot& snapshot, const results::Subscription& subscription,
                               KeepScope scope);

struct Explanation {
  std::string summary;
  std::vector<std::string> details;
  // Sentences that say what to do and what effect it has, in order. Empty if no action is needed.
  std::vector<std::string> remedy;
  std::vector<std::string> commands;  // The shell command that carries out the remedy. Empty if there is none.
  KeepCommands keep;
  OptionalTime notice_due_ms;  // of the first subscription that is announced for removal; on the brokers' clock
};

// Explains a subscription's state and what to do about it. `subscription` must come from `situation.evaluation`.
Explanation explain(const advice::Situation& situation, const results::Subscription& subscription);

// Explains a group of similarly named subscriptions. `group` must come from plan::Removable. `connected` is
// the number of its members that have a consumer, if that is known.
Explanation explain(const advice::Situation& situation, const results::Group& group,
                    std::optional<std::int64_t> connected);

// Explains a group that has no leftovers, but `connected` members whose client takes a new name at each start.
Explanation explain_leaking_client(const results::Subscription& member, std::int64_t connected);

// Says when subscriptions were removed. `removed` has their cursors, and must not be empty. `now` is the time of the
// evaluation that lists them.
Explanation explain_removed(std::span<const model::RemovedCursor> removed, TimeMs now);

}  // namespace tidemark::report
