#pragma once
// Output in the Nagios plugin format: a status line with performance data, followed by the most severe findings.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/finding.h"

namespace tidemark::report {

// Exit codes of a Nagios plugin.
enum class CheckStatus : int { kOk = 0, kWarning = 1, kCritical = 2, kUnknown = 3 };

struct CheckOptions {
  // The Nagios check fails on findings of at least this severity. If empty, findings never fail it.
  std::optional<model::Severity> min_severity = model::Severity::kWarning;
  // Report UNKNOWN instead of OK, because part of the cluster could not be read.
  bool partial_is_unknown = false;
  std::vector<std::string> problems;  // Polling errors, listed before the findings.
};

// Returns CRITICAL or WARNING according to the findings, and UNKNOWN if no listed topic could be evaluated.
CheckStatus check_status(const model::Evaluation& evaluation, const CheckOptions& options);

// Returns the plugin output, which is at most 4 KB and ends in a newline.
std::string check_text(const model::Evaluation& evaluation, const CheckOptions& options);

// Returns the plugin output for a scan that failed: "TIDEMARK UNKNOWN - reason".
std::string check_unknown(std::string_view reason);

}  // namespace tidemark::report
