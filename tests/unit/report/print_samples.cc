// Prints what the room makes of the sample cluster, for the checks that other programs do better than we: promtool on
// metrics, Python's parsers on JSON and HTML.
#include <iostream>
#include <string>

#include "report/metrics/cluster_metrics.h"
#include "report/metrics/self_metrics.h"
#include "report/text/csv.h"
#include "report/text/tables.h"
#include "report/web/api_json.h"
#include "report/web/landing_page.h"
#include "unit/report/samples.h"

using namespace tidemark;

namespace {

std::string self_metrics() {
  report::SelfMetrics metrics("0.1.0", "abc");
  metrics.poll_done("prod \"eu\"", Duration{1500}, true, report_samples::kNow);
  metrics.request_done("prod \"eu\"", "stats", 200, Duration{30});
  metrics.document_rejected("prod \"eu\"", "stats", Errc::kMalformed);
  metrics.set_brokers_partial("prod \"eu\"", 1);
  metrics.history_used("prod \"eu\"", {4096, 1, 2, 3, 4});
  metrics.config_loaded(true, report_samples::kNow);
  return metrics.serialize();
}

std::string made(const std::string& what) {
  const auto evaluation = report_samples::evaluation();
  const auto snapshot = report_samples::snapshot();
  report::CardinalityLimiter keeper;
  if (what == "findings") return report::findings_json(evaluation);
  if (what == "cursors") return report::cursors_json(evaluation, {});
  if (what == "csv") return report::csv_header() + report::csv_rows(evaluation);
  if (what == "empty") return report::findings_json({});
  // One page, as it is served.
  if (what == "metrics") return report::render_cluster_metrics(snapshot, evaluation, {}, keeper) + self_metrics();
  if (what == "page") return report::landing_page({{"prod", &evaluation, report::problems_of(snapshot)}}, "0.1.0");
  if (what == "table") return report::findings_table(evaluation, {100, true, 20, report::problems_of(snapshot)});
  return {};
}

}  // namespace

int main(int count, char** arguments) {
  const auto text = made(count > 1 ? arguments[1] : "");
  std::cout << text;
  return text.empty() ? 2 : 0;
}
