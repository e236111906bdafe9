#pragma once
// Prints findings in the requested format and derives the exit code.

#include <memory>
#include <string>
#include <vector>

#include "daemon/cli/options.h"
#include "exporter/cluster_metrics.h"
#include "model/results/evaluation.h"
#include "report/text/tables.h"

namespace tidemark::daemon {

// The results of one poll, prepared for printing.
struct PrintablePoll {
  // The poll's data and findings, from which the recommended next steps are derived.
  advice::Situation situation;
  std::vector<std::string> problems;  // One message per failed request.
  bool partial = false;               // Part of the cluster could not be evaluated.
  bool continuation = false;  // True if an earlier poll has already been printed. The CSV header is then omitted.
  exporter::MetricLimits limits;
  bool interrupted = false;  // A signal ended the scan early.
};

// Returns kConfig if the output format cannot be limited to the selection's owners.
Result<void> check_format(const OutputArguments& output, const model::Selection& selection);

// Returns what advice::Situation::listing points to, or null if the selection has no owners.
std::unique_ptr<const results::Evaluation> make_listing(const results::Evaluation& evaluation,
                                                        const model::Selection& selection);

// Returns the number of columns of the terminal at `descriptor`, or 80 if it does not report a size.
std::size_t terminal_width(int descriptor);

// Like terminal_width(), but returns 0, which means unlimited, if `descriptor` is not a terminal.
std::size_t width_if_terminal(int descriptor);

// Returns the table width and color setting that suit standard output.
report::TableOptions terminal_options();

void print_findings(const PrintablePoll& printable, const OutputArguments& output);

// Returns the first exit code that applies: kUsage if writing to stdout failed, kUnreachable if interrupted, kFindings
// if a finding reaches --fail-on, kPartial for a partial result with --strict, or kClean.
int exit_status(const PrintablePoll& printable, const OutputArguments& output);

// Prints an error from replaying a recording and returns the exit code. The code is kUnreachable if the recorded
// cluster did not respond, otherwise kUsage.
int report_replay_error(const Error& error);

}  // namespace tidemark::daemon
