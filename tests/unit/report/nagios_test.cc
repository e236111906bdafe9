#include "report/text/nagios.h"

#include "support/catch.h"
#include "unit/report/samples.h"

namespace nagios_test {

using namespace tidemark;
using namespace tidemark::report;
using model::Severity;

namespace {

model::Evaluation with(std::vector<Severity> severities) {
  model::Evaluation evaluation;
  for (const auto severity : severities) {
    model::Finding finding;
    finding.rule = "abandoned";
    finding.severity = severity;
    finding.subject = "persistent://t/n/x [s|1]";
    finding.summary = "why\nso";
    evaluation.findings.push_back(finding);
  }
  return evaluation;
}

std::string first_line(const std::string& text) { return text.substr(0, text.find('\n')); }

}  // namespace

TEST_CASE("the Nagios status depends on the findings and the minimum severity") {
  struct Row {
    std::vector<Severity> findings;
    std::optional<Severity> min_severity;
    bool partial_is_unknown;
    CheckStatus status;
  };
  const std::vector<Row> rows{
      {{}, Severity::kWarning, false, CheckStatus::kOk},
      {{}, Severity::kWarning, true, CheckStatus::kUnknown},
      {{Severity::kInfo}, Severity::kWarning, false, CheckStatus::kOk},
      {{Severity::kInfo}, Severity::kInfo, false, CheckStatus::kWarning},
      {{Severity::kWarning}, Severity::kWarning, false, CheckStatus::kWarning},
      {{Severity::kWarning}, Severity::kWarning, true, CheckStatus::kWarning},
      {{Severity::kWarning}, Severity::kCritical, false, CheckStatus::kOk},
      {{Severity::kCritical, Severity::kWarning}, Severity::kCritical, true, CheckStatus::kCritical},
      {{Severity::kCritical}, std::nullopt, false, CheckStatus::kOk},
  };
  for (const auto& row : rows) {
    CheckOptions options;
    options.min_severity = row.min_severity;
    options.partial_is_unknown = row.partial_is_unknown;
    CHECK(check_status(with(row.findings), options) == row.status);
  }
}

TEST_CASE("the Nagios status is UNKNOWN if no topic could be evaluated") {
  model::Evaluation evaluation;
  CHECK(check_status(evaluation, {}) == CheckStatus::kOk);
  evaluation.coverage = {7, 0, 7};
  CHECK(check_status(evaluation, {}) == CheckStatus::kUnknown);
  evaluation.coverage = {7, 1, 6};
  CHECK(check_status(evaluation, {}) == CheckStatus::kOk);
}

TEST_CASE("the Nagios status line has performance data in base units") {
  const auto line = first_line(check_text(report_samples::evaluation(), {}));
  CHECK(line ==
        "TIDEMARK WARNING - 6 abandoned, 1 idle, 1 unused, 1 unknown of 9 subscriptions; internal cursors: 1 "
        "rewound; at least 10.8 kB pinned, 5.6 kB "
        "reclaimable; reclaimable bytes unknown for 1 topic. | 'unknown'=1;;;0 'rewound'=0;;;0 'delayed'=0;;;0 "
        "'abandoned'=6;;;0 'idle'=1;;;0 'unused'=1;;;0 "
        "'unacked_blocked'=0;;;0 'ack_hole'=0;;;0 'stalled'=0;;;0 'lagging'=0;;;0 'ok'=0;;;0 'pinned_bytes'=10810B;;;0 "
        "'reclaimable_bytes'=5600B;;;0 "
        "'findings_critical'=0;;;0 'findings_warning'=5;;;0 'findings_info'=5;;;0 'topics_unknown'=2;;;0 "
        "'pinned_bookie_bytes'=10810B;;;0 'pinned_offloaded_bytes'=0B;;;0 'reclaimable_bookie_bytes'=5600B;;;0 "
        "'reclaimable_offloaded_bytes'=0B;;;0");
  CHECK(first_line(check_text({}, {})).find("'pinned_bytes'=U;;;0") != std::string::npos);
}

TEST_CASE("Nagios detail lines are escaped and limited in size") {
  CheckOptions options;
  options.problems = {"broker-1:8080: timed | out"};
  const auto text = check_text(with({Severity::kCritical, Severity::kWarning, Severity::kInfo}), options);
  CHECK(text.substr(text.find('\n')) ==
        "\nincomplete data: broker-1:8080: timed \\x7c out\n"
        "critical abandoned persistent://t/n/x [s\\x7c1]: why\\nso\n"
        "warning abandoned persistent://t/n/x [s\\x7c1]: why\\nso\n");
  CHECK(std::ranges::count(text, '|') == 1);
  auto many = with(std::vector<Severity>(1000, Severity::kWarning));
  for (auto& finding : many.findings) finding.subject = std::string(5000, 'x') + report_samples::hostile_name();
  const auto bounded = check_text(many, {});
  CHECK(bounded.size() <= 4096);
  CHECK(bounded.find("... and 9") != std::string::npos);
}

TEST_CASE("a failed scan is reported as UNKNOWN with an escaped reason") {
  CHECK(check_unknown("http://b:8080: refused\n| bad") == "TIDEMARK UNKNOWN - http://b:8080: refused\\n\\x7c bad\n");
}

}  // namespace nagios_test
