#include "daemon/cli/next_step.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "report/overview.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

std::string wrapped_command(const std::string& command, const std::vector<GivenArgument>& arguments,
                            std::size_t width) {
  constexpr std::string_view kContinuation = " \\";
  std::string text;
  std::string line = "  " + command;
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

constexpr std::string_view kLoadTopics = "poll.load_topics=true";

bool loads_topics(const GivenArgument& given) { return given.name == "--set" && given.value == kLoadTopics; }

// tidemark-cleanup connects like `explain`, but takes the URL as an option.
std::vector<GivenArgument> compaction_arguments(const ReusableArguments& arguments) {
  auto given = arguments.at("explain");
  std::erase_if(given, [](const auto& one) { return one.name == "--prometheus" || one.name == "--abandoned-after"; });
  if (!given.empty() && given.front().name.empty()) given.front().name = "--url";
  given.insert(given.end(), {{"--apply", ""}, {"--compact", ""}});
  return given;
}

// After a broker crash, the subscriptions of an unloaded topic have only an upper bound on their size. Returns the
// topic with the largest such bound, if it exceeds `min_bytes`.
std::optional<std::string> largest_crashed_topic(const results::Evaluation& evaluation, std::int64_t min_bytes) {
  std::optional<std::string> topic;
  const auto unknown = model::StateSet::where([](model::State state) { return state == model::State::kUnknown; });
  evaluation.for_each_subscription({.states = unknown}, [&](const results::Subscription& one) {
    const auto bytes = one.max_pinned_bytes.value_or(0);
    if (bytes <= min_bytes || is_muted(one)) return;
    min_bytes = bytes;
    topic = results::topic_of(one);
  });
  return topic;
}

}  // namespace

std::string next_step(const results::Evaluation& evaluation, bool requests_failed, const ReusableArguments& arguments,
                      std::size_t width) {
  const auto suggest = [&](const std::string& command, std::string_view sentence,
                           const std::vector<GivenArgument>& more = {}) {
    auto given = arguments.at(command);
    if (command == "serve") std::erase_if(given, loads_topics);  // The daemon would keep loading topics.
    // The topic and the subscription of `explain` precede the URL.
    given.insert(command == "explain" ? given.begin() : given.end(), more.begin(), more.end());
    return "\n" + report::wrap(sentence, width) + wrapped_command("tidemark " + command, given, width);
  };
  if (std::ranges::count(evaluation.findings, "reclaim_stuck", &model::Finding::rule) > 0) {
    return "\n" + report::wrap("Next, force a compaction to free the deleted data:", width) +
           wrapped_command("tidemark-cleanup", compaction_arguments(arguments), width);
  }
  if (evaluation.outage) return suggest("scan", "Next, " + evaluation.outage->remedy + ". Then scan again:");
  bool can_plan = false;
  // The plan skips a subscription that has only its last known state.
  evaluation.for_each_subscription(
      results::with_findings(), [&](const auto& one) { can_plan |= is_plannable(one) && is_consumerless(one.state); });
  std::optional<results::Group> largest;
  for (const auto& group : can_plan ? std::vector<results::Group>() : report::largest_first(evaluation)) {
    const bool pins = group.pinned.pinned_bytes > 0;
    if (!largest && pins && !is_muted(group.worst)) largest = group;
  }
  if (can_plan)
    return suggest("plan", "Next, write a cleanup plan to review. This deletes nothing:", {{"--out", "plan.yaml"}});
  auto scan = arguments.at("scan");
  const auto crashed = largest_crashed_topic(evaluation, largest ? largest->pinned.pinned_bytes.value_or(0) : 0);
  if (crashed && std::ranges::none_of(scan, loads_topics)) {
    std::erase_if(scan, [](const auto& given) { return given.name == "--topic" || given.name == "--namespace"; });
    scan.insert(scan.end(), {{"--topic", *crashed}, {"--set", std::string(kLoadTopics)}});
    return "\n" +
           report::wrap(
               "Some cursor positions are unknown, for example after a broker crash. Next, load the topic whose "
               "subscriptions may pin the most:",
               width) +
           wrapped_command("tidemark scan", scan, width);
  }
  if (largest) {
    const auto& worst = largest->worst;
    // With a critical finding, such as a full disk, there is no time to wait for more history.
    const bool urgent = !evaluation.findings.empty() && evaluation.findings[0].severity == model::Severity::kCritical;
    // Neither option dates the last activity on a scalable topic.
    const auto* options = model::is_scalable(worst.topic) ? "" : "add --prometheus URL, lower --abandoned-after, or ";
    const auto sentence =
        worst.state != model::State::kIdle || urgent
            ? "Next, see what to do about the subscription that pins the most:"
            : std::string("To confirm inactivity, ") + options +
                  "keep `tidemark serve --state DIR` running. Next, look at the largest subscription:";
    const auto scope = largest->members.total() == 1 ? results::topic_of(worst) : model::namespace_of(worst.topic);
    return suggest("explain", sentence, {{"", std::string(scope)}, {"", std::string(largest->name())}});
  }
  if (requests_failed) return suggest("check", "Next, find out why the data is incomplete:");
  std::vector<GivenArgument> state;
  if (std::ranges::count(arguments.at("serve"), "--state", &GivenArgument::name) == 0) state = {{"--state", "state"}};
  return suggest("serve", "See docs/disk-full.md for each cause. Next, monitor the cluster:", state);
}

}  // namespace tidemark::daemon
