// What a recording comes to, on its own clock.
#include <algorithm>
#include <iostream>
#include <optional>

#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/cli/recording_player.h"
#include "daemon/commands/commands.h"
#include "daemon/monitor/from_settings.h"

namespace tidemark::daemon {
namespace {

// A check is one line, and the series of two polls on one page are a contradiction.
std::optional<Error> unprintable(const ReplayArguments& arguments) {
  const auto& format = arguments.printing.format;
  if (!arguments.each || (format != "nagios" && format != "prometheus")) return std::nullopt;
  return Error{Errc::kConfig, "--each: the format " + format + " shows one poll; choose it with --until"};
}

bool has_held_threshold(const Common& common) {
  const auto sets_threshold = [](const auto& assignment) { return assignment.starts_with("detect.held_min_bytes="); };
  return !common.config.empty() || std::ranges::any_of(common.sets, sets_threshold);
}

}  // namespace

int run(const ReplayArguments& arguments) {
  const auto& printing = arguments.printing;
  if (const auto error = unprintable(arguments)) return fail(*error, printing);
  auto settings = load_settings(arguments.common, false);
  if (!settings) return fail(settings.error(), printing);
  auto filter = parse_filter(arguments.filter);
  if (!filter) return fail(filter.error(), printing);
  const auto shown = [&](const Played& played) {
    return Shown{
        *played.snapshot,           played.evaluation, {}, played.partial(), arguments.each && played.polls > 1,
        metric_limits_of(*settings)};
  };
  auto recording = arguments.recording;
  recording.report_all_held = !has_held_threshold(arguments.common);
  const auto played = play(recording, *settings, *filter, [&](const Played& poll) {
    if (arguments.each) print_verdicts(shown(poll), printing);
  });
  if (!played) return fail_recording(played.error(), printing);
  if (!arguments.each) print_verdicts(shown(*played), printing);
  const auto is_held = [](const auto& finding) { return finding.rule == "held_without_cursor"; };
  if (recording.report_all_held && printing.format == "table" &&
      std::ranges::any_of(played->evaluation.findings, is_held)) {
    std::cerr << "tidemark: showing held_without_cursor findings of any size; pass --config or --set "
                 "detect.held_min_bytes=1GiB to use the same thresholds as serve\n";
  }
  return exit_status(shown(*played), printing);
}

}  // namespace tidemark::daemon
