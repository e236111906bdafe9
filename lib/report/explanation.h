#pragma once
// Explains a cursor's state in plain sentences, for the web UI and `tidemark explain`. The text contains untrusted
// names, so escape it for display. The functions are thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "advice/advice.h"

namespace tidemark::report {

struct Explanation {
  std::string summary;
  std::vector<std::string> details;
  // Sentences that say what to do and what effect it has, followed by general advice. Empty if no action is needed.
  std::vector<std::string> remedy;
  std::vector<std::string> commands;  // The shell command that carries out the remedy. Empty if there is none.
};

// Explains a subscription's state and what to do about it. `subscription` must come from `situation.evaluation`.
Explanation explain(const advice::Situation& situation, const results::Subscription& subscription);

// Explains a group of similarly named subscriptions. `group` must come from results::ranked_groups().
Explanation explain(const advice::Situation& situation, const results::Group& group);

}  // namespace tidemark::report
