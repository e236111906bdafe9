// `tidemark replay` analyzes a recording offline.
#include <iostream>

#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/commands/commands.h"
#include "daemon/commands/recording_player.h"
#include "monitor/from_settings.h"

namespace tidemark::daemon {

int run(const ReplayArguments& arguments) {
  const auto& output = arguments.output;
  if (arguments.each && output.format == "prometheus")
    return fail(Error{Errc::kConfig, "--each: the format prometheus supports only one poll; select it with --until"});
  auto settings = load_settings(arguments.common, false);
  if (!settings) return fail(settings.error());
  const auto selection = parse_selection(arguments.selection);
  if (!selection) return fail(selection.error());
  const inventory::Filter filter = inventory::Filter::covering(*selection);
  const auto printable = [&](const ReplayResult& played) {
    return PrintablePoll{{*played.snapshot, played.evaluation},
                         {},
                         played.partial(),
                         arguments.each && played.polls > 1,
                         monitor::metric_limits_from_settings(*settings)};
  };
  const auto played = play_recording(arguments.recording, *settings, filter, [&](const ReplayResult& poll) {
    if (!arguments.each) return;
    if (output.format == "table") std::cout << "\nPoll of " << format_iso8601(poll.evaluation.at_ms) << "\n";
    print_findings(printable(poll), output);
  });
  if (!played) return report_replay_error(played.error());
  if (!arguments.each) print_findings(printable(*played), output);
  return exit_status(printable(*played), output);
}

}  // namespace tidemark::daemon
