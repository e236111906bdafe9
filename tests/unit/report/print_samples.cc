// Prints the sample cluster in the format named on the command line. tests/integration/report checks the output with
// independent parsers.
#include <iostream>
#include <sstream>
#include <string>

#include "exporter/cluster_metrics.h"
#include "report/csv.h"
#include "report/json.h"
#include "unit/report/samples.h"

using namespace tidemark;

namespace {

std::string findings_json(const results::Evaluation& evaluation) {
  return report::findings_stream(evaluation, report::HealthyCursors::kInclude).rest();
}

std::string csv(const results::Evaluation& evaluation) {
  std::ostringstream out;
  report::write_csv_rows(out << report::csv_header(), evaluation);
  return out.str();
}

std::string render(const std::string& format) {
  const auto evaluation = report_samples::evaluation();
  const auto snapshot = report_samples::snapshot();
  exporter::CardinalityLimiter limiter;
  if (format == "findings") return findings_json(evaluation);
  if (format == "cursors") return report::cursors_stream(evaluation, {}, 0, 1000).rest();
  if (format == "csv") return csv(evaluation);
  if (format == "empty") return findings_json({});
  if (format == "metrics")
    return exporter::render_cluster_metrics({{&snapshot, &evaluation, &limiter}}, {}) + report_samples::self_metrics();
  return {};
}

}  // namespace

int main(int count, char** arguments) {
  const auto text = render(count > 1 ? arguments[1] : "");
  std::cout << text;
  return text.empty() ? 2 : 0;
}
