// `tidemark replay` analyzes a recording offline.
#include <algorithm>
#include <iostream>

#include "daemon/shared/cli/options.h"
#include "daemon/shared/cli/output.h"
#include "daemon/shared/monitor/from_settings.h"
#include "daemon/tidemark/commands/commands.h"
#include "daemon/tidemark/commands/recording_player.h"

namespace tidemark::daemon {
namespace {

// True if the user may have set detect.held_min_bytes, with --set or in a configuration file.
bool may_configure_held_min_bytes(const ConfigArguments& common) {
  const auto sets_threshold = [](const auto& assignment) { return assignment.starts_with("detect.held_min_bytes="); };
  return !common.config.empty() || std::ranges::any_of(common.sets, sets_threshold);
}

}  // namespace

int run(const ReplayArguments& arguments) {
  const auto& output = arguments.output;
  if (arguments.each && output.format == "prometheus")
    return fail(Error{Errc::kConfig, "--each: the format prometheus supports only one poll; select it with --until"});
  auto settings = load_settings(arguments.common, false);
  if (!settings) return fail(settings.error());
  auto filter = parse_filter(arguments.filter);
  if (!filter) return fail(filter.error());
  const auto printable = [&](const ReplayResult& played) {
    return PrintablePoll{{*played.snapshot, played.evaluation},
                         {},
                         played.partial(),
                         arguments.each && played.polls > 1,
                         metric_limits_from_settings(*settings)};
  };
  auto recording = arguments.recording;
  recording.report_unpinned_storage_of_any_size = !may_configure_held_min_bytes(arguments.common);
  const auto played = play_recording(recording, *settings, *filter, [&](const ReplayResult& poll) {
    if (!arguments.each) return;
    if (output.format == "table") std::cout << "\nPoll of " << format_iso8601(poll.evaluation.at_ms) << "\n";
    print_findings(printable(poll), output);
  });
  if (!played) return report_replay_error(played.error());
  if (!arguments.each) print_findings(printable(*played), output);
  const auto is_held = [](const auto& finding) { return finding.rule == "held_without_cursor"; };
  if (recording.report_unpinned_storage_of_any_size && output.format == "table" &&
      std::ranges::any_of(played->evaluation.findings, is_held)) {
    std::cerr << "tidemark: showing held_without_cursor findings of any size; pass --config or --set "
                 "detect.held_min_bytes=1GiB to use the same thresholds as serve\n";
  }
  return exit_status(printable(*played), output);
}

}  // namespace tidemark::daemon
