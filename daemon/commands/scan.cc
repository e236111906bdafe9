// `tidemark scan` polls a cluster once and prints the findings.
#include <iostream>

#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/cli/single_scan.h"
#include "daemon/commands/commands.h"
#include "detector/forecast/forecast.h"

namespace tidemark::daemon {

int run(const ScanArguments& arguments) {
  const Result<ClusterSettings> settings = ClusterSettings::load(arguments.common);
  if (!settings) return fail(settings.error());
  const auto selection = parse_selection(arguments.selection);
  if (!selection) return fail(selection.error());
  if (const auto valid = check_format(arguments.output, *selection); !valid) return fail(valid.error());
  // An interrupted scan must not print metrics, because Prometheus would treat the missing findings as resolved.
  const bool needs_all = arguments.output.format == "prometheus";
  const inventory::Filter places = inventory::Filter::covering(*selection);
  Result<ScanSources> sources = ScanSources::find(*settings, places);
  if (!sources) return fail(sources.error());
  const auto result =
      scan_once(*sources, places, {needs_all ? OnInterrupt::kFail : OnInterrupt::kReturnPartial, arguments.invocation});
  if (!result) return fail(result.error());
  if (const auto note = partial_coverage_note(*sources, *result->evaluation)) print_note(*note);
  const auto problems = result->problem_lines();
  if (arguments.output.format != "table") {
    for (const auto& line : problems) print_note(line);
  }
  for (const std::string& note : unknown_name_notes(*selection, *result->evaluation)) print_note(note);
  const auto listing = make_listing(*result->evaluation, *selection);
  const advice::Situation situation{*result->snapshot,
                                    *result->evaluation,
                                    arguments.invocation,
                                    !problems.empty(),
                                    !sources->sources().has_history(),
                                    listing.get()};
  const PrintablePoll printable{situation,
                                problems,
                                result->partial() || !problems.empty(),
                                false,
                                monitor::metric_limits_from_settings(settings->all),
                                result->interrupted};
  // Through a proxy or as a tenant admin, topics are read one by one, and a failed request can hide any number of
  // subscriptions. Then behave as with --strict, so that the exit code is not 0. Failed Prometheus queries do not
  // count.
  const bool request_failed = problems.size() > result->problems.count(monitor::kPrometheusHistoryProblem);
  auto output = arguments.output;
  output.strict = output.strict || (result->access != inventory::AccessMode::kDirect && request_failed);
  print_findings(printable, output);
  if (result->interrupted && output.format != "table")
    std::cerr << "tidemark: scan interrupted; the results are partial\n";
  const int status = exit_status(printable, output);
  const bool lacks_topics = result->evaluation->is_mostly_unknown() ||
                            (request_failed && detector::has_much_unread_data(*result->evaluation));
  const bool lacks_bookies = result->snapshot->omitted_bookies > 0;
  const bool is_inconclusive = lacks_topics || lacks_bookies || !result->snapshot->metadata_store_symptom.empty();
  return status == kClean && is_inconclusive ? kPartial : status;
}

}  // namespace tidemark::daemon
