#pragma once
// The opening lines of a report. The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "advice/situation.h"
#include "advice/usage/usage.h"

namespace tidemark::advice {

// What the opening lines say about the used space.
struct MainCause {
  UsageBar bar;
  std::optional<std::int64_t> owner_bytes = {};  // set if the bar has only the listed owners' data: one copy of it
  std::optional<detector::RemovalOutcome> removal =
      {};  // set to promise the outcome of removing the bar's subscriptions
};

// Returns the report's opening lines: when the first disk fills, what takes the space, and what a cleanup would change.
// The data of listed owners comes before the disks.
// If disk usage is unknown, the lines describe the topic data and then say why it is unknown.
std::vector<std::string> build_headline(const Situation& situation, const DiskUsage& usage,
                                        const std::optional<MainCause>& main, bool is_healthy);

// True if the opening lines already say what a rule's finding says.
bool is_in_headline(const Situation& situation, const model::Finding& finding);

// Names the groups and owners to which `listed` is limited, such as "'web-*' of team-data". Empty if it lists
// everything.
std::string listing_name(const results::Evaluation& listed);

}  // namespace tidemark::advice
