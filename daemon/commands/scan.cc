// One pass over a cluster: what can be told without a history, with bounds out of the cluster's own documents.
#include <iostream>

#include "base/log.h"
#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/cli/single_scan.h"
#include "daemon/commands/commands.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {

int run(const ScanArguments& arguments) {
  auto settings = load_settings(arguments.common);
  if (!settings) return fail(settings.error(), arguments.printing);
  auto cluster = chosen_cluster(*settings, arguments.common);
  if (!cluster) return fail(cluster.error(), arguments.printing);
  auto filter = parse_filter(arguments.filter);
  if (!filter) return fail(filter.error(), arguments.printing);
  log::set_level(settings->log.level);
  const auto outcome = one_pass(*settings, *cluster, *filter);
  if (!outcome) return fail(outcome.error(), arguments.printing);
  const auto problems = outcome->problem_lines();
  if (!arguments.printing.shows_problems()) {
    for (const auto& line : problems) std::cerr << "tidemark: " << report::escape_unprintable(line) << "\n";
  }
  const Shown shown{
      *outcome->snapshot,         *outcome->evaluation, problems, outcome->partial() || !problems.empty(), false,
      metric_limits_of(*settings)};
  print_verdicts(shown, arguments.printing);
  return exit_status(shown, arguments.printing);
}

}  // namespace tidemark::daemon
