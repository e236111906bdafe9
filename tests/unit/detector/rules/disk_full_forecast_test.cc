// Tests the near_limit cause of disk_full_forecast. The forecast dates are tested in tests/unit/detector/forecast.
#include "unit/detector/rules/full_bookie.h"

namespace disk_full_forecast_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

bool is_near_limit(const model::Finding& finding) { return finding.cause == model::FindingCause::kNearLimit; }

}  // namespace

TEST_CASE("a disk near its limit is reported from one sample") {
  struct Row {
    void (*change)(model::BookieView&);
    std::string summary;  // empty for no finding
  };
  const std::string unknown = " There is not enough history for a forecast.";
  const std::vector<Row> rows{
      {[](auto&) {}, "Disk is 92.0% full. It is close to its limit of 95%." + unknown},
      {[](auto& b) { b.has_settings = false; },
       "Disk is 92.0% full. It is close to its limit of 95% (assumed)." + unknown},
      {[](auto& b) { b.dir_usage_ratio["_a"] = 0.899; }, ""},
      {[](auto& b) { b.usage_threshold = 0.98; }, ""},
      {[](auto& b) { b.dir_usage_ratio["_a"] = 0.76, b.usage_threshold = 0.8; },
       "Disk is 76.0% full. It is close to its limit of 80%." + unknown},
      {[](auto& b) { b.dir_usage_ratio["_b"] = 0.97; }, "Ledger disk _b is 97.0% full. Its limit is 95%." + unknown},
      {[](auto& b) { b.dir_usage_ratio["_a"] = 0.3, b.index_usage_ratio["index:_i"] = 0.91; },
       "The index disk _i is 91.0% full. It is close to its limit of 95%." + unknown},
      {[](auto& b) { b.dir_usage_ratio.clear(); }, ""},
      {[](auto& b) { b.status = kReadOnly; }, ""},
      {[](auto& b) { b.status = kUnregistered; }, ""},
  };
  for (const auto& row : rows) {
    FullBookie cluster;
    cluster.bookie().capacity_bytes.reset();
    cluster.bookie().has_settings = true;
    row.change(cluster.bookie());
    const auto found = cluster.findings_after_polls(1, "disk_full_forecast");
    CHECK((found.empty() ? "" : found[0].summary) == row.summary);
    for (const auto& finding : found) CHECK((is_near_limit(finding) && finding.severity == model::Severity::kCritical));
  }
}

TEST_CASE("a near-limit finding starts at 90% usage and keeps its start time while it is held") {
  FullBookie cluster;
  const auto since_at = [&](double usage) {
    cluster.bookie().dir_usage_ratio["_a"] = usage;
    const auto found = cluster.findings_after_polls(1, "disk_full_forecast");
    return found.empty() ? 0 : found[0].since_ms.value_or(-1);
  };
  CHECK(since_at(0.89) == 0);
  for (const auto usage : {0.901, 0.899, 0.902, 0.881}) CHECK(since_at(usage) == kStart + kGcInterval);
  CHECK(since_at(0.85) == 0);
  CHECK(since_at(0.86) == 0);
}

}  // namespace disk_full_forecast_test
