#include "report/actions/steps.h"

#include <fmt/format.h>

#include "report/text/display_text.h"

namespace tidemark::report {

Action make_action(const Step& step, const Subject& subject, ActionSize size, const Invocation& invocation) {
  using fmt::arg;
  constexpr std::string_view kLoadTopics = "--set poll.load_topics";
  constexpr std::string_view kListLedgers = "--set poll.ledger_list_interval";
  auto summary = fmt::format(fmt::runtime(step.summary), arg("object", subject.object), arg("detail", subject.detail));
  Command command(fmt::format(
      fmt::runtime(step.command), arg("target", shell_word(subject.target)), arg("options", subject.options),
      arg("scan", invocation.arguments("scan", {kListLedgers})),
      arg("scan_unfiltered", invocation.arguments("scan", {"--topic", "--namespace", kLoadTopics})),
      arg("scan_cluster", invocation.arguments("scan", {"--topic", "--namespace", "--tenant", kLoadTopics})),
      arg("plan", invocation.arguments("plan", {kListLedgers})),
      arg("plan_unfiltered", invocation.arguments("plan", {"--topic", "--namespace", kListLedgers})),
      arg("check", invocation.arguments("check")),
      // The daemon would keep loading topics.
      arg("serve", invocation.arguments("serve", {kLoadTopics})),
      // tidemark-cleanup connects like `explain`, but takes the URL as an option.
      arg("cleanup", invocation.arguments("explain", {"--prometheus", "--abandoned-after", kListLedgers}, "--url"))));
  return {step.cause,         subject.object, std::move(summary),           step.loses,
          std::move(command), size,           step.command == steps::kStats};
}

}  // namespace tidemark::report
