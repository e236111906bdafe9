// What a recording comes to, on its own clock.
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
  const auto played = play(arguments.recording, *settings, *filter, [&](const Played& poll) {
    if (arguments.each) print_verdicts(shown(poll), printing);
  });
  if (!played) return fail_recording(played.error(), printing);
  if (!arguments.each) print_verdicts(shown(*played), printing);
  return exit_status(shown(*played), printing);
}

}  // namespace tidemark::daemon
