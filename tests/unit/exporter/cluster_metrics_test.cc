#include "exporter/cluster_metrics.h"

#include "exporter/metric_families.h"
#include "support/catch.h"
#include "support/generated_file.h"
#include "unit/exporter/every_metric.h"
#include "unit/exporter/metrics_text.h"
#include "unit/report/samples.h"

namespace cluster_metrics_test {

using namespace tidemark;
using namespace tidemark::exporter;
using report_samples::kDay;
using report_samples::kNow;
using report_samples::MetricsText;

namespace {

std::string rendered(const model::Snapshot& snapshot, const results::Evaluation& evaluation, std::size_t max = 5000) {
  CardinalityLimiter limiter;
  return render_cluster_metrics({{&snapshot, &evaluation, &limiter}}, {max});
}

results::Evaluation sample_evaluation(const std::vector<model::CursorVerdict>& cursors = report_samples::cursors()) {
  auto evaluation = report_samples::evaluation(cursors);
  model::Finding finding;
  finding.rule = model::RuleId::kBookieReadOnly;
  finding.level = model::Level::kBookie;
  finding.severity = model::Severity::kCritical;
  finding.subject = "bookie-1:8000";
  evaluation.findings.push_back(std::move(finding));
  return evaluation;
}

}  // namespace

TEST_CASE("the sample cluster's metrics equal their golden file") {
  const std::string metrics = rendered(report_samples::snapshot(), sample_evaluation());
  testing::check_generated_file("tests/unit/exporter/sample_metrics.txt", metrics);
}

TEST_CASE("the growth of a namespace or a cause is the sum of its sources") {
  using model::Cause;
  constexpr results::Permanence kLasting = results::Permanence::kLasting;
  constexpr double kOneBytePerSecond = 86'400;
  results::Evaluation evaluation = report_samples::evaluation();
  evaluation.growth.sources = {{Cause::kLeak, kLasting, "beta/jobs", "nightly", 5 * kOneBytePerSecond},
                               {Cause::kStalled, kLasting, "acme/orders", "billing", 4 * kOneBytePerSecond},
                               {Cause::kRetention, kLasting, "acme/orders", "", 3 * kOneBytePerSecond}};
  model::Snapshot snapshot = report_samples::snapshot();
  snapshot.cluster = "c";
  const MetricsText metrics(rendered(snapshot, evaluation));

  const auto by_namespace = metrics.series_of("tidemark_namespace_disk_growth_bytes_per_second");
  CHECK(by_namespace.at(R"(pulsar_cluster="c",tenant="acme",pulsar_namespace="acme/orders")") == 7);
  CHECK(by_namespace.at(R"(pulsar_cluster="c",tenant="beta",pulsar_namespace="beta/jobs")") == 5);
  const auto by_cause = metrics.series_of("tidemark_disk_growth_bytes_per_second");
  CHECK(by_cause.at(R"(pulsar_cluster="c",cause="pinned")") == 9);
  CHECK(by_cause.at(R"(pulsar_cluster="c",cause="retention")") == 3);
}

TEST_CASE("the last-activity metric is omitted while a cursor's inactivity is assumed instead of observed") {
  auto cursor = report_samples::cursor("persistent://acme/orders/a", "left", model::State::kUnknown);
  cursor.last_state = model::State::kAbandoned;
  cursor.consumer_gone = true;
  cursor.inactivity.confirmed_since_ms = kNow - 20 * kDay;
  cursor.assumes_inactivity = GENERATE(false, true);
  const MetricsText metrics(rendered(report_samples::snapshot(), report_samples::evaluation_of({cursor})));
  CHECK(metrics.has("tidemark_cursor_last_activity_timestamp_seconds") != cursor.assumes_inactivity);
}

TEST_CASE("control characters in names are escaped in label values") {
  auto cursors = report_samples::cursors();
  cursors.front().cursor = std::string_view("nul\0", 4);
  const auto text = rendered(report_samples::snapshot(), sample_evaluation(cursors));
  CHECK(text.find("nul\\\\x00") != std::string::npos);
  for (const char c : text) REQUIRE((c == '\n' || static_cast<unsigned char>(c) >= ' '));
}

TEST_CASE("label values are valid UTF-8, and large integers keep every digit") {
  auto cursor = report_samples::cursor("persistent://acme/orders/a", "é\xff\"\\\n", model::State::kAbandoned);
  cursor.pinned_bytes = std::int64_t{9'007'199'254'740'991};
  const auto text = rendered(report_samples::snapshot(), report_samples::evaluation_of({cursor}));
  const std::string line_end = R"(subscription="é\\xff\"\\\\\\n"} 9007199254740991)";
  CHECK(text.find(line_end + "\n") != std::string::npos);
  CHECK(text.find('\xff') == std::string::npos);
}

TEST_CASE("updated metrics equal newly rendered metrics after each kind of change") {
  const auto snapshot = report_samples::snapshot();
  auto cursors = report_samples::cursors();
  cursors.push_back(report_samples::cursor("persistent://acme/orders/z", "left", model::State::kAbandoned));
  RenderedMetrics metrics;
  const auto update_changes_text = [&] {
    CardinalityLimiter limiter;
    const auto evaluation = sample_evaluation(cursors);
    const auto previous = metrics;
    metrics = update_cluster_metrics({{&snapshot, &evaluation, &limiter}}, {}, previous);
    CHECK(metrics.text == rendered(snapshot, evaluation));
    return metrics.text != previous.text;
  };
  cursors.back().pinned_bytes = 1;
  CHECK(update_changes_text());
  CHECK_FALSE(update_changes_text());
  cursors.back().pinned_bytes = 1000;
  CHECK(update_changes_text());
  cursors.back().cursor = "renamed";
  CHECK(update_changes_text());
  cursors.pop_back();
  CHECK(update_changes_text());
}

TEST_CASE("the sample cluster exports every metric family, and no family uses a reserved label name") {
  const auto cursors = report_samples::cursors_for_every_metric();
  auto evaluation = sample_evaluation(cursors);
  const auto text = rendered(report_samples::snapshot(), evaluation);
  const MetricsText metrics(text);
  for (const auto families : {finding_families(), cursor_families(), namespace_families(), bookie_families(),
                              removal_families(), poll_families(), freshness_families()}) {
    for (const auto& family : families) {
      INFO(family.name << " needs a value in the sample cluster of tests/unit/report/samples.cc");
      CHECK(metrics.has(std::string(family.name)));
    }
  }
  for (const auto* label : {"cluster", "namespace", "type", "owner"}) {
    INFO(label);
    CHECK(text.find("{" + std::string(label) + "=") == std::string::npos);
    CHECK(text.find("," + std::string(label) + "=") == std::string::npos);
  }
}

TEST_CASE("silenced subscriptions keep their state but do not count as the oldest abandoned") {
  auto cursors = report_samples::cursors();
  for (auto& cursor : cursors) {
    if (cursor.cursor == "nightly" || cursor.cursor == "billing") cursor.silence = model::Silence{.reason = "kept"};
  }
  const MetricsText metrics(rendered(report_samples::snapshot(), report_samples::evaluation(cursors)));
  const auto of = [](const std::string& family, const std::string& ns) {
    const auto tenant = ns.substr(0, ns.find('/'));
    return family + R"({pulsar_cluster="prod \"eu\"",tenant=")" + tenant + R"(",pulsar_namespace=")" + ns + "\"";
  };
  const std::string abandoned = R"(,state="abandoned"})";
  CHECK(metrics[of("tidemark_subscriptions", "acme/orders") + abandoned] == 5);
  CHECK(metrics.has("tidemark_oldest_abandoned_timestamp_seconds"));
  CHECK_FALSE(metrics.samples.contains(of("tidemark_oldest_abandoned_timestamp_seconds", "beta/jobs") + "}"));
}

TEST_CASE("an empty cluster exports its polling metrics") {
  model::Snapshot snapshot;
  snapshot.reached_ms = snapshot.at_ms = 5000;
  snapshot.interval = Duration{900000};
  snapshot.cluster = "c";
  testing::check_generated_file("tests/unit/exporter/empty_cluster_metrics.txt", rendered(snapshot, {}));
}

TEST_CASE("cursor series are limited and suppressed cursors are counted") {
  const auto text = rendered(report_samples::snapshot(), report_samples::evaluation(), /*max=*/2);
  const MetricsText metrics(text);
  const auto count = [&metrics](const std::string& family) {
    return std::ranges::count_if(metrics.samples,
                                 [&](const auto& sample) { return sample.first.starts_with(family + "{"); });
  };
  CHECK(count("tidemark_cursor_pinned_bytes") == 2);
  CHECK(count("tidemark_group_pinned_bytes") == 2);
  CHECK(metrics[R"(tidemark_series_suppressed{pulsar_cluster="prod \"eu\""})"] == 7);
  CHECK(text.find(R"(subscription="billing")") != std::string::npos);
}

TEST_CASE("groups beyond the limit are counted without a group label, excluding silenced subscriptions") {
  auto cursors = report_samples::cursors();
  std::ranges::find(cursors, std::string_view("nightly"), &model::CursorVerdict::cursor)->silence =
      model::Silence{.reason = "read once a year"};
  const MetricsText metrics(rendered(report_samples::snapshot(), report_samples::evaluation(cursors), /*max=*/1));
  const std::string ns = R"(tidemark_group_subscriptions{pulsar_cluster="prod \"eu\"",tenant="acme",)"
                         R"(pulsar_namespace="acme/orders",)";
  std::map<std::string, double> found;
  for (const auto& [series, value] : metrics.samples) {
    if (series.starts_with("tidemark_group_subscriptions{")) found[series] = value;
  }
  const std::string idle = R"(tidemark_group_subscriptions{pulsar_cluster="prod \"eu\"",tenant="beta",)"
                           R"(pulsar_namespace="beta/jobs",state="idle"})";
  CHECK(found ==
        std::map<std::string, double>{{ns + R"(group="billing",subscription_owner="payments",state="abandoned"})", 1},
                                      {ns + R"(state="abandoned"})", 4},
                                      {ns + R"(state="unused"})", 1},
                                      {idle, 1}});
}

TEST_CASE("each family appears once when several clusters are rendered") {
  auto first = report_samples::snapshot();
  auto second = report_samples::snapshot();
  first.cluster = "one";
  second.cluster = "two";
  const auto evaluation = report_samples::evaluation();
  CardinalityLimiter limiters[2];
  const MetricsText both(
      render_cluster_metrics({{&first, &evaluation, &limiters[0]}, {&second, &evaluation, &limiters[1]}}, {}));
  CHECK(both.samples.size() == MetricsText(rendered(first, evaluation)).samples.size() * 2);
  CHECK(both[R"(tidemark_inspection_queue_length{pulsar_cluster="two"})"] == 17);
}

TEST_CASE("the last activity is exported with the bounds that are known") {
  struct Row {
    const char* description;
    model::Inactivity inactivity;
    std::optional<double> earliest;
    std::optional<double> latest;
  };
  const std::vector<Row> rows{
      {.description = "nothing known", .inactivity = {}, .earliest = std::nullopt, .latest = std::nullopt},
      {.description = "no known use",
       .inactivity = {{}, kNow - 5000, kNow - 5000},
       .earliest = std::nullopt,
       .latest = 1736467195},
      {.description = "both",
       .inactivity = {kNow - 8000, kNow - 5000, kNow - 5000},
       .earliest = 1736467192,
       .latest = 1736467195},
      {.description = "only the confirmed part of an estimate",
       .inactivity = {{}, kNow - 9000, kNow - 5000},
       .earliest = std::nullopt,
       .latest = 1736467195},
      {.description = "only an estimate",
       .inactivity = {{}, kNow - 9000, {}},
       .earliest = std::nullopt,
       .latest = std::nullopt},
  };
  for (const auto& row : rows) {
    INFO(row.description);
    auto cursor = report_samples::cursor("persistent://t/n/x", "s", model::State::kIdle);
    cursor.inactivity = row.inactivity;
    const auto evaluation = report_samples::evaluation_of({cursor});
    const MetricsText metrics(rendered(report_samples::snapshot(), evaluation));
    const auto value = [&metrics](const std::string& bound) -> std::optional<double> {
      for (const auto& [sample, entry_value] : metrics.samples) {
        if (sample.find("bound=\"" + bound) != std::string::npos) return entry_value;
      }
      return std::nullopt;
    };
    CHECK(value("earliest") == row.earliest);
    CHECK(value("latest") == row.latest);
  }
}

}  // namespace cluster_metrics_test
