#pragma once
// The terminal report: a summary, subscription groups, subscriptions, other findings and coverage. Names are untrusted
// input and are escaped.

#include <cstddef>
#include <string>
#include <vector>

#include "results/evaluation.h"

namespace tidemark::report {

struct TableOptions {
  std::size_t width = 0;  // Terminal width; 0 means unlimited.
  bool color = false;
  std::size_t rows = 20;              // Maximum number of rows per section.
  std::vector<std::string> problems;  // Polling errors, shown at the end of the report.
  bool interrupted = false;           // Marks the report as the partial result of an interrupted scan.
};

std::string findings_table(const results::Evaluation& evaluation, const TableOptions& options);

}  // namespace tidemark::report
