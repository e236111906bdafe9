#include "daemon/cli/output.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "daemon/cli/selection_options.h"
#include "report/csv.h"
#include "report/json.h"
#include "report/text/tables.h"

namespace tidemark::daemon {

Result<void> check_format(const OutputArguments& output, const model::Selection& selection) {
  if (output.format != "prometheus") return {};
  if (!selection.groups.empty())
    return Error{Errc::kConfig, "--group: the format prometheus has all groups; select by the label group"};
  if (selection.owners.empty()) return {};
  return Error{Errc::kConfig, "--owner: the format prometheus has all owners; select by the label subscription_owner"};
}

std::unique_ptr<const results::Evaluation> make_listing(const results::Evaluation& evaluation,
                                                        const model::Selection& selection) {
  if (selection.owners.empty() && selection.groups.empty()) return nullptr;
  return std::make_unique<const results::Evaluation>(evaluation.listing_only(selection.owners, selection.groups));
}

std::size_t terminal_width(int descriptor) {
  winsize size{};
  if (ioctl(descriptor, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return 80;
  return size.ws_col;
}

std::size_t width_if_terminal(int descriptor) { return isatty(descriptor) != 0 ? terminal_width(descriptor) : 0; }

report::TableOptions terminal_options() {
  report::TableOptions options;
  if (isatty(STDOUT_FILENO) == 0) return options;
  options.width = terminal_width(STDOUT_FILENO);
  const char* no_color = std::getenv("NO_COLOR");
  options.color = no_color == nullptr || *no_color == '\0';  // see https://no-color.org
  return options;
}

void print_findings(const PrintablePoll& printable, const OutputArguments& output) {
  const auto& evaluation = printable.situation.listed();
  if (output.format == "json") {
    auto json = report::findings_stream(evaluation, report::HealthyCursors::kInclude,
                                        advise(printable.situation).actions, printable.interrupted);
    for (auto piece = json.next_piece(); !piece.empty(); piece = json.next_piece()) std::cout << piece;
    std::cout << "\n";
  } else if (output.format == "csv") {
    if (!printable.continuation) std::cout << report::csv_header();
    report::write_csv_rows(std::cout, evaluation);
  } else if (output.format == "prometheus") {
    exporter::CardinalityLimiter limiter;
    std::cout << exporter::render_cluster_metrics({{&printable.situation.snapshot, &evaluation, &limiter}},
                                                  printable.limits);
  } else {
    auto options = terminal_options();
    options.all = output.all;
    // Wrap redirected output too, because people read it in a pod's log.
    constexpr std::size_t kRedirectedWidth = 100;
    constexpr std::size_t kRedirectedWidthForAll = 120;
    if (options.width == 0) options.width = output.all ? kRedirectedWidthForAll : kRedirectedWidth;
    options.problems = printable.problems;
    options.interrupted = printable.interrupted;
    std::cout << report::render_terminal_report(printable.situation, options);
  }
  std::cout << std::flush;
}

int exit_status(const PrintablePoll& printable, const OutputArguments& output) {
  const auto& evaluation = printable.situation.listed();
  if (!std::cout) return fail(Error{Errc::kIo, "standard output: write failed; check for a full disk"});
  if (printable.interrupted) return kUnreachable;
  // "never" is not a severity, so with `--fail-on never` no finding affects the exit code.
  const auto min_severity = model::parse_severity_name(output.fail_on);
  const bool found =
      min_severity && std::any_of(evaluation.findings.begin(), evaluation.findings.end(),
                                  [&](const auto& finding) { return finding.severity >= *min_severity; });
  if (found) return kFindings;
  return output.strict && printable.partial ? kPartial : kClean;
}

int report_replay_error(const Error& error) {
  return error.code() == Errc::kNetwork ? fail(error) : report_input_error(error);
}

}  // namespace tidemark::daemon
