#include "report/text/nagios.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "report/overview.h"
#include "report/overview_text.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

// Older Nagios agents truncate plugin output at 4 KB.
constexpr std::size_t kLineColumns = 200;
constexpr std::size_t kDetailLines = 20;
constexpr std::size_t kMaxBytes = 4096;

std::string_view status_name(CheckStatus status) {
  constexpr std::array<std::string_view, 4> kNames{"OK", "WARNING", "CRITICAL", "UNKNOWN"};
  return kNames.at(static_cast<std::size_t>(status));
}

// Escapes unprintable characters and '|', which Nagios reads as the start of performance data.
std::string escape_line(std::string_view text) {
  std::string out;
  for (const char c : escape_unprintable(text)) {
    if (c == '|') {
      out += "\\x7c";
    } else {
      out += c;
    }
  }
  return out;
}

std::string performance_value(std::optional<std::int64_t> value, std::string_view unit) {
  return value ? fmt::format("{}{}", *value, unit) : "U";
}

std::int64_t count_of(const model::Evaluation& evaluation, model::Severity severity) {
  return std::ranges::count(evaluation.findings, severity, &model::Finding::severity);
}

// Formats the Nagios performance data. Zero counts are included, because graphing tools expect a fixed set of labels.
std::string performance_data(const model::Evaluation& evaluation, const Overview& overview) {
  std::map<model::State, std::size_t> counts(overview.counts.begin(), overview.counts.end());
  std::string text;
  const auto add = [&text](std::string_view label, const std::string& value) {
    text += fmt::format("{}'{}'={};;;0", text.empty() ? "" : " ", label, value);
  };
  for (const auto& descriptor : model::kStates) add(descriptor.name, std::to_string(counts[descriptor.state]));
  add("pinned_bytes", performance_value(overview.pinned_bytes, "B"));
  add("reclaimable_bytes", performance_value(overview.reclaimable_bytes, "B"));
  add("findings_critical", std::to_string(count_of(evaluation, model::Severity::kCritical)));
  add("findings_warning", std::to_string(count_of(evaluation, model::Severity::kWarning)));
  add("findings_info", std::to_string(count_of(evaluation, model::Severity::kInfo)));
  add("topics_unknown", std::to_string(evaluation.coverage.unknown));
  const auto add_split = [&add](const std::string& name, const StorageSplit& split) {
    add(name + "_bookie_bytes", performance_value(split.bookie, "B"));
    add(name + "_offloaded_bytes", performance_value(split.offloaded, "B"));
  };
  add_split("pinned", split_storage(overview.pinned_bytes, overview.offloaded.pinned));
  add_split("reclaimable", split_storage(overview.reclaimable_bytes, overview.offloaded.reclaimable));
  return text;
}

// Returns the findings that fail the check, most severe first.
std::vector<const model::Finding*> failing_findings(const model::Evaluation& evaluation, const CheckOptions& options) {
  std::vector<const model::Finding*> findings;
  for (const auto& finding : evaluation.findings) {
    if (options.min_severity && finding.severity >= *options.min_severity) findings.push_back(&finding);
  }
  return findings;
}

std::vector<std::string> detail_lines(const model::Evaluation& evaluation, const CheckOptions& options) {
  std::vector<std::string> lines;
  for (const auto& problem : options.problems) lines.push_back("incomplete data: " + problem);
  for (const auto* finding : failing_findings(evaluation, options)) {
    lines.push_back(fmt::format("{} {} {}: {}", model::name_of(finding->severity), finding->rule, finding->subject,
                                finding->summary));
  }
  return lines;
}

}  // namespace

CheckStatus check_status(const model::Evaluation& evaluation, const CheckOptions& options) {
  const auto findings = failing_findings(evaluation, options);
  const bool critical = std::ranges::any_of(
      findings, [](const auto* finding) { return finding->severity == model::Severity::kCritical; });
  if (critical) return CheckStatus::kCritical;
  if (!findings.empty()) return CheckStatus::kWarning;
  const bool nothing_evaluated = evaluation.coverage.listed > 0 && evaluation.coverage.evaluated == 0;
  return nothing_evaluated || options.partial_is_unknown ? CheckStatus::kUnknown : CheckStatus::kOk;
}

std::string check_text(const model::Evaluation& evaluation, const CheckOptions& options) {
  const auto overview = overview_of(evaluation);
  auto text = fmt::format("TIDEMARK {} - {} | {}\n", status_name(check_status(evaluation, options)),
                          escape_line(summary_text(overview)), performance_data(evaluation, overview));
  const auto lines = detail_lines(evaluation, options);
  std::size_t shown = 0;
  for (; shown < std::min(lines.size(), kDetailLines); ++shown) {
    const auto line = shorten(escape_line(lines[shown]), kLineColumns) + "\n";
    constexpr std::size_t kLastLineBytes = 64;
    if (text.size() + line.size() + kLastLineBytes > kMaxBytes) break;
    text += line;
  }
  if (shown < lines.size()) text += fmt::format("... and {} more\n", lines.size() - shown);
  return text;
}

std::string check_unknown(std::string_view reason) {
  return fmt::format("TIDEMARK {} - {}\n", status_name(CheckStatus::kUnknown), escape_line(reason));
}

}  // namespace tidemark::report
