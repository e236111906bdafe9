#include "daemon/cli/next_step.h"

#include <algorithm>
#include <string_view>

#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

std::string wrapped_command(const std::string& command, const std::vector<GivenArgument>& arguments,
                            std::size_t width) {
  constexpr std::string_view kContinuation = " \\";
  std::string text;
  std::string line = "  tidemark " + command;
  for (const auto& [name, value] : arguments) {
    const auto words = " " + name + (name.empty() || value.empty() ? "" : " ") + report::shell_word(value);
    if (width > 0 && report::columns(line + words) + kContinuation.size() > width) {
      text.append(line).append(kContinuation).append("\n");
      line = "   ";
    }
    line += words;
  }
  return text + line + "\n";
}

}  // namespace

std::string next_step(const results::Evaluation& evaluation, bool requests_failed, const ReusableArguments& arguments,
                      std::size_t width) {
  const auto suggest = [&](const std::string& command, std::string_view sentence) {
    auto given = arguments.at(command);
    if (command == "plan") given.push_back({"--out", "plan.yaml"});
    return "\n" + report::wrap(sentence, width) + wrapped_command(command, given, width);
  };
  bool can_plan = false;
  // The plan skips a subscription that has only its last known state.
  evaluation.for_each_subscription({.removable = true}, [&](const auto& one) { can_plan |= is_leftover(one.state); });
  if (can_plan) return suggest("plan", "Next, write a cleanup plan to review. This deletes nothing:");
  if (requests_failed) return suggest("check", "Next, find out why the data is incomplete:");
  return suggest("serve", "Next, monitor the cluster to track how long subscriptions stay inactive:");
}

}  // namespace tidemark::daemon
