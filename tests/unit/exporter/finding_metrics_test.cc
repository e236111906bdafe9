#include "exporter/cluster_metrics.h"
#include "support/catch.h"
#include "unit/exporter/metrics_text.h"

namespace finding_metrics_test {

using namespace tidemark;
using model::Level;
using model::Severity;
using Series = std::map<std::string, double>;

model::Finding finding(Level level, std::string subject, model::RuleId rule = model::RuleId::kReclaimStuck,
                       Severity severity = Severity::kInfo) {
  model::Finding result;
  result.level = level;
  result.subject = std::move(subject);
  result.rule = rule;
  result.severity = severity;
  return result;
}

report_samples::MetricsText render(std::vector<model::Finding> findings, exporter::MetricLimits limits = {}) {
  results::Evaluation evaluation;
  evaluation.findings = std::move(findings);
  exporter::CardinalityLimiter limiter;
  const model::Snapshot snapshot{};
  return report_samples::MetricsText(exporter::render_cluster_metrics({{&snapshot, &evaluation, &limiter}}, limits));
}

TEST_CASE("tidemark_finding has the labels of the affected object") {
  auto group = finding(Level::kNamespace, "t/n [pod-*]");
  group.ns = "t/n";
  group.group = "pod-*";
  group.owner = "team";
  auto ns = finding(Level::kNamespace, "t/n (on broker-0:8080)");
  ns.ns = "t/n";
  ns.cause = model::FindingCause::kUnloaded;
  auto topic = finding(Level::kTopic, "persistent://t/n/x");
  topic.topic = topic.subject;
  topic.owner = "team";
  const std::vector<std::pair<model::Finding, std::string>> cases{
      {finding(Level::kCluster, "prod"), ""},
      {finding(Level::kBroker, "broker-0:8080"), R"(broker="broker-0:8080",)"},
      {finding(Level::kBookie, "bookie-0:8000"), R"(bookie="bookie-0:8000",)"},
      {group, R"(tenant="t",pulsar_namespace="t/n",group="pod-*",subscription_owner="team",)"},
      {ns, R"(tenant="t",pulsar_namespace="t/n",cause="unloaded",)"},
      {topic, R"(tenant="t",pulsar_namespace="t/n",topic="persistent://t/n/x",subscription_owner="team",)"},
  };
  for (const auto& [input, labels] : cases) {
    INFO(labels);
    CHECK(render({input}).series_of("tidemark_finding") ==
          Series{{labels + R"(rule="reclaim_stuck",severity="info")", 1}});
  }
}

TEST_CASE("tidemark_finding is limited per rule and the overflow is counted") {
  const auto metrics = render(
      {finding(Level::kBookie, "a", model::RuleId::kReclaimStuck, Severity::kCritical), finding(Level::kBookie, "b"),
       finding(Level::kBookie, "c"), finding(Level::kBookie, "d", model::RuleId::kReclaimPending)},
      {.max_finding_series = 1});
  CHECK(metrics.series_of("tidemark_finding") == Series{{R"(bookie="a",rule="reclaim_stuck",severity="critical")", 1},
                                                        {R"(bookie="d",rule="reclaim_pending",severity="info")", 1}});
  CHECK(metrics.series_of("tidemark_findings_overflow") == Series{{R"(rule="reclaim_stuck",severity="critical")", 0},
                                                                  {R"(rule="reclaim_stuck",severity="info")", 2},
                                                                  {R"(rule="reclaim_pending",severity="info")", 0}});
}

TEST_CASE("findings with identical labels share one series") {
  const auto metrics = render({finding(Level::kBookie, "a"), finding(Level::kBookie, "a")});
  CHECK(metrics.series_of("tidemark_finding") == Series{{R"(bookie="a",rule="reclaim_stuck",severity="info")", 2}});
}

}  // namespace finding_metrics_test
