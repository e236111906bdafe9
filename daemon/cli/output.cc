#include "daemon/cli/output.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <utility>

#include "report/text/csv.h"
#include "report/text/nagios.h"
#include "report/text/tables.h"
#include "report/web/api_json.h"

namespace tidemark::daemon {

report::TableOptions terminal_options() {
  report::TableOptions options;
  winsize size{};
  if (isatty(STDOUT_FILENO) == 0) return options;
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0) options.width = size.ws_col;
  options.color = std::getenv("NO_COLOR") == nullptr;
  return options;
}

namespace {

std::string table(const Shown& shown) {
  auto options = terminal_options();
  options.problems = shown.problems;
  return (shown.follows ? "\n" : "") + report::findings_table(shown.evaluation, options);
}

std::string metrics(const Shown& shown) {
  report::CardinalityLimiter keeper;
  return report::render_cluster_metrics(shown.snapshot, shown.evaluation, shown.limits, keeper);
}

report::CheckOptions check_options(const Shown& shown, const Printing& printing) {
  return {model::severity_named(printing.fail_on), printing.strict && shown.partial, shown.problems};
}

int unknown(const Error& error) {
  std::cout << report::check_unknown(error.text()) << std::flush;
  return static_cast<int>(report::CheckStatus::kUnknown);
}

}  // namespace

void print_verdicts(const Shown& shown, const Printing& printing) {
  if (printing.format == "json") {
    std::cout << report::findings_json(shown.evaluation) << "\n";
  } else if (printing.format == "csv") {
    std::cout << (shown.follows ? "" : report::csv_header()) << report::csv_rows(shown.evaluation);
  } else if (printing.format == "prometheus") {
    std::cout << metrics(shown);
  } else if (printing.format == "nagios") {
    std::cout << report::check_text(shown.evaluation, check_options(shown, printing));
  } else {
    std::cout << table(shown);
  }
  std::cout << std::flush;
}

int exit_status(const Shown& shown, const Printing& printing) {
  if (!std::cout) return fail(Error{Errc::kIo, "standard output: writing failed, is the disk full?"}, printing);
  if (printing.is_check()) return static_cast<int>(check_status(shown.evaluation, check_options(shown, printing)));
  const auto least = model::severity_named(printing.fail_on);  // empty: never
  const bool found = least && std::any_of(shown.evaluation.findings.begin(), shown.evaluation.findings.end(),
                                          [&](const auto& finding) { return finding.severity >= *least; });
  if (found) return kFindings;
  return printing.strict && shown.partial ? kPartial : kClean;
}

int fail(const Error& error, const Printing& printing) { return printing.is_check() ? unknown(error) : fail(error); }

int fail_input(const Error& error, const Printing& printing) {
  return printing.is_check() ? unknown(error) : fail_input(error);
}

int fail_recording(const Error& error, const Printing& printing) {
  return error.code() == Errc::kNetwork ? fail(error, printing) : fail_input(error, printing);
}

}  // namespace tidemark::daemon
