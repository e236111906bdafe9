#include "exporter/cluster_metrics.h"

#include <prometheus/collectable.h>
#include <prometheus/text_serializer.h>

#include "base/formats/text/escape.h"
#include "exporter/metric_families.h"
#include "model/names.h"
#include "support/catch.h"
#include "unit/exporter/metrics_text.h"
#include "unit/report/samples.h"

namespace cluster_metrics_test {

using namespace tidemark;
using namespace tidemark::exporter;
using report_samples::kDay;
using report_samples::kNow;
using report_samples::MetricsText;

namespace {

using Labels = std::vector<std::pair<std::string, std::string>>;

// The expected metrics of the sample cluster, worked out by hand.
class ExpectedMetrics final : public prometheus::Collectable {
 public:
  ExpectedMetrics(const model::Snapshot& snapshot, const results::Evaluation& evaluation) : cluster_(snapshot.cluster) {
    for (results::CursorReader cursors(evaluation); const auto* verdict = cursors.next();) add_cursor(*verdict);
    for (const auto& bookie : snapshot.bookies) add("bookie_up", {{"bookie", bookie.name}}, bookie.reachable ? 1 : 0);
    add_namespaces();
    add_cluster();
  }

  std::vector<prometheus::MetricFamily> Collect() const override {
    std::vector<prometheus::MetricFamily> all;
    for (const auto& [name, family] : families_) all.push_back(family);
    return all;
  }

 private:
  void add(const std::string& name, const Labels& labels, double value) {
    auto& family = families_["tidemark_" + name];
    family.name = "tidemark_" + name;
    family.help = "help";
    family.type = prometheus::MetricType::Gauge;
    prometheus::ClientMetric metric;
    metric.label.push_back({"pulsar_cluster", cluster_});
    for (const auto& [label, entry_value] : labels) metric.label.push_back({label, formats::escape_name(entry_value)});
    metric.gauge.value = value;
    family.metric.push_back(std::move(metric));
  }

  void add_cursor(const model::CursorVerdict& verdict) {
    const auto state = verdict.last_state.value_or(verdict.state);
    if (verdict.kind == model::CursorKind::kReader || !model::descriptor_of(state).is_finding) return;
    const auto topic = model::parse_topic(verdict.topic).value();
    const Labels labels{{"tenant", std::string(topic.tenant)},
                        {"pulsar_namespace", std::string(topic.ns)},
                        {"topic", std::string(verdict.topic)},
                        {"subscription", std::string(verdict.cursor)}};
    const auto with = [&labels](const char* name, const std::string& value) {
      auto more = labels;
      more.emplace_back(name, value);
      return more;
    };
    add("cursor_last_activity_timestamp_seconds", with("bound", "earliest"),
        static_cast<double>(kNow - 9 * kDay - 1500) / 1000);
    add("cursor_last_activity_timestamp_seconds", with("bound", "latest"), static_cast<double>(kNow - 9 * kDay) / 1000);
    add("cursor_state_since_timestamp_seconds", with("state", std::string(model::name_of(state))),
        static_cast<double>(kNow - kDay) / 1000);
    const bool is_suspect = state == model::State::kSuspect;
    add("cursor_age_seconds", with("confirmed", is_suspect ? "false" : "true"), is_suspect ? 864000 : 777600);
    add("cursor_backlog_age_seconds", labels, 864000);
    auto finding = with("group", verdict.group);
    if (verdict.owner) finding.emplace_back("subscription_owner", *verdict.owner);
    finding.emplace_back("rule", model::name_of(state));
    finding.emplace_back("severity", model::name_of(verdict.severity));
    add("finding", finding, 1);
    add("cursor_backlog_entries", labels, 42);
    add("cursor_pinned_bytes", labels, static_cast<double>(*verdict.pinned_bytes));
    if (is_consumerless(state))
      add("cursor_reclaimable_bytes", labels, static_cast<double>(*verdict.reclaimable_bytes));
    add("cursor_mark_delete_ledger_id", labels, 101);
    add("cursor_mark_delete_entry_id", labels, -1);
    if (verdict.hole) add("cursor_individually_acknowledged_entries", labels, 90);
  }

  void add_namespaces() {
    const Labels orders{{"tenant", "acme"}, {"pulsar_namespace", "acme/orders"}};
    const Labels jobs{{"tenant", "beta"}, {"pulsar_namespace", "beta/jobs"}};
    const Labels quiet{{"tenant", "gamma"}, {"pulsar_namespace", "gamma/quiet"}};
    const auto with = [](Labels labels, const char* name, const std::string& value) {
      labels.emplace_back(name, value);
      return labels;
    };
    add("namespace_pinned_bytes", orders, 8810);
    add("namespace_pinned_bookie_bytes", orders, 8810);
    add("namespace_pinned_offloaded_bytes", orders, 0);
    add("namespace_pinned_bytes", jobs, 2000);
    add("namespace_pinned_bookie_bytes", jobs, 2000);
    add("namespace_pinned_offloaded_bytes", jobs, 0);
    add("namespace_reclaimable_bytes", orders, 1600);
    add("namespace_reclaimable_bookie_bytes", orders, 1600);
    add("namespace_reclaimable_offloaded_bytes", orders, 0);
    for (const auto& [ns, loaded_topics] : {std::pair{orders, 2}, {jobs, 0}, {quiet, 0}}) {
      add("namespace_consumers", ns, 3 * loaded_topics);
      add("namespace_publish_bytes_per_second", ns, 1000 * loaded_topics);
    }
    add("subscription_cursors", with(orders, "state", "abandoned"), 5);
    for (const auto* state : {"ok", "unused"}) add("subscription_cursors", with(orders, "state", state), 1);
    for (const auto* state : {"abandoned", "idle", "unknown"})
      add("subscription_cursors", with(jobs, "state", state), 1);
    const auto partition = with(orders, "topic", "persistent://acme/orders/events-partition-1");
    add("finding", with(with(partition, "rule", "held_without_cursor"), "severity", "info"), 1);
    add("namespace_storage_bytes", with(orders, "cause", "unknown"), 5000);
    add("owner_storage_bytes", {{"cause", "unknown"}}, 5000);
    for (const auto& [ns, unmeasured] : {std::pair{orders, 2}, {jobs, 2}, {quiet, 1}}) {
      add("namespace_unmeasured_topics", ns, unmeasured);
    }
    for (const auto& [part, bytes] : {std::pair{"topics", 10000}, {"deleted", 4000}, {"remainder", 1000}})
      add("disk_used_bytes", {{"part", part}}, bytes);
    add("oldest_abandoned_timestamp_seconds", orders, static_cast<double>(kNow - 9 * kDay) / 1000);
    add("oldest_abandoned_timestamp_seconds", jobs, static_cast<double>(kNow - 9 * kDay) / 1000);
    add("group_reclaimable_bytes", with(orders, "group", "worker-*"), 900);
    add("group_reclaimable_bytes", with(orders, "group", "spark-*"), 700);
    const auto group = [&](const Labels& ns, const char* name, const char* state, int count) {
      add("group_subscriptions", with(with(ns, "group", name), "state", state), count);
    };
    const auto billing = with(with(orders, "group", "billing"), "subscription_owner", "payments");
    add("group_subscriptions", with(billing, "state", "abandoned"), 1);
    group(orders, "worker-*", "abandoned", /*count=*/3);
    group(orders, "worker-*", "unused", /*count=*/1);
    group(orders, "spark-*", "abandoned", /*count=*/1);
    group(jobs, "nightly", "abandoned", /*count=*/1);
    const auto hostile = with(jobs, "group", report_samples::hostile_name().c_str());
    add("group_subscriptions", with(hostile, "state", "idle"), 1);
    add("group_pinned_bytes", hostile, 1000);
    add("group_pinned_bytes", with(jobs, "group", "nightly"), 1000);
    for (const auto& [name, bytes] : {std::pair{"billing", 5010}, {"worker-*", 3000}, {"spark-*", 800}})
      add("group_pinned_bytes", with(orders, "group", name), bytes);
    add("group_cumulative_pinned_bytes", billing, 5010);
    add("group_cumulative_pinned_bytes", with(orders, "group", "spark-*"), 800);
    add("group_cumulative_pinned_bytes", with(orders, "group", "worker-*"), 800 + 3000);
    add("group_cumulative_pinned_bytes", with(jobs, "group", "nightly"), 1000);
    add("largest_backlog_bytes", with(orders, "group", "billing"), 5010);
    add("subscriptions", with(orders, "state", "abandoned"), 5);  // The partitions of "billing" count once.
    add("subscriptions", with(orders, "state", "unused"), 1);
    add("subscriptions", with(jobs, "state", "abandoned"), 1);
    add("subscriptions", with(jobs, "state", "idle"), 1);
    add("subscriptions", with(jobs, "state", "unknown"), 1);
    for (const auto& [state, count] :
         {std::pair{"listed", 3}, {"loaded", 2}, {"empty", 1}, {"pending", 0}, {"unknown", 4}}) {
      add("topics", with(orders, "state", state), count);
    }
    for (const auto& [state, count] : {std::pair{"listed", 1}, {"loaded", 0}, {"empty", 0}, {"pending", 0}}) {
      add("topics", with(quiet, "state", state), count);
      add("topics", with(jobs, "state", state), 0);
    }
    add("topics", with(quiet, "state", "unknown"), 1);
    add("topics", with(jobs, "state", "unknown"), 2);
  }

  void add_cluster() {
    const auto no_overflow = [this](const char* rule, const char* severity) {
      add("findings_overflow", {{"rule", rule}, {"severity", severity}}, 0);
    };
    no_overflow("abandoned", "warning");
    for (const auto* rule : {"abandoned", "unused", "idle", "rewound", "held_without_cursor"})
      no_overflow(rule, "info");
    no_overflow("bookie_read_only", "critical");
    add("finding", {{"bookie", "bookie-1:8000"}, {"rule", "bookie_read_only"}, {"severity", "critical"}}, 1);
    add("bookie_dir_usage_ratio", {{"bookie", "bookie-0:8000"}, {"dir", "/data/a"}}, 0.5);
    add("bookie_dir_usage_ratio", {{"bookie", "bookie-0:8000"}, {"dir", "/data/b"}}, 0.8125);
    const Labels disk{{"bookie", "bookie-0:8000"}, {"dir", "/data/b"}};
    add("bookie_dir_usage_slope_per_second", disk, 0.025 / 86400);
    add("bookie_dir_usage_limit_ratio", {{"bookie", "bookie-0:8000"}, {"dir", "/data/a"}}, 0.95);
    add("bookie_dir_usage_limit_ratio", disk, 0.95);
    add("bookie_full_timestamp_seconds", disk, static_cast<double>(kNow + 5 * kDay) / 1000);
    add("disk_growth_bytes_per_second", {{"cause", "pinned"}}, 1100 / 86400.0);
    for (const auto* cause : {"idle", "lagging", "replication", "retention"})
      add("disk_growth_bytes_per_second", {{"cause", cause}}, 0);
    add("namespace_disk_growth_bytes_per_second", {{"tenant", "acme"}, {"pulsar_namespace", "acme/orders"}},
        1100 / 86400.0);
    add("bookie_state", {{"bookie", "bookie-0:8000"}}, 1);
    add("bookie_state", {{"bookie", "bookie-1:8000"}}, 0);
    add("broker_up", {{"broker", "broker-0:8080"}}, 1);
    add("broker_up", {{"broker", "broker-1:8080"}}, 0);
    add("shards", {{"shard", "0"}}, 1);
    add("inspection_queue_length", {}, 17);
    add("discovery_requests_failing", {{"endpoint", "topics"}}, 2);
    add("snapshot_timestamp_seconds", {}, static_cast<double>(kNow) / 1000);
    add("poll_interval_seconds", {}, 60);
    add("clock_offset_seconds", {}, 0);
    add("series_suppressed", {}, 0);
    add("topics_stale", {}, 1);
  }

  std::string cluster_;
  std::map<std::string, prometheus::MetricFamily> families_;
};

std::string rendered(const model::Snapshot& snapshot, const results::Evaluation& evaluation, std::size_t max = 5000) {
  CardinalityLimiter limiter;
  return render_cluster_metrics({{&snapshot, &evaluation, &limiter}}, {max});
}

results::Evaluation sample_evaluation(const std::vector<model::CursorVerdict>& cursors = report_samples::cursors()) {
  auto evaluation = report_samples::evaluation(cursors);
  model::Finding finding;
  finding.rule = "bookie_read_only";
  finding.level = model::Level::kBookie;
  finding.severity = model::Severity::kCritical;
  finding.subject = "bookie-1:8000";
  evaluation.findings.push_back(std::move(finding));
  return evaluation;
}

}  // namespace

TEST_CASE("the sample cluster has exactly the expected series") {
  const auto snapshot = report_samples::snapshot();
  const auto evaluation = sample_evaluation();
  const MetricsText actual(rendered(snapshot, evaluation));
  const MetricsText expected(prometheus::TextSerializer{}.Serialize(ExpectedMetrics(snapshot, evaluation).Collect()));
  CHECK(actual.types == expected.types);
  for (const auto& [sample, value] : expected.samples) {
    INFO(sample);
    CHECK(actual[sample] == value);
  }
  for (const auto& [sample, value] : actual.samples) {
    INFO(sample);
    CHECK(expected[sample] == value);
  }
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
  auto cursors = report_samples::cursors();
  for (auto& cursor : cursors)
    cursor.offloaded = model::OffloadedBytes{.pinned = 1, .reclaimable = 1, .topic_reclaimable = 1};
  auto evaluation = sample_evaluation(cursors);
  const auto text = rendered(report_samples::snapshot(), evaluation);
  const MetricsText metrics(text);
  for (const auto families : {finding_families(), cursor_families(), namespace_families(), bookie_families(),
                              poll_families(), freshness_families()}) {
    for (const auto& family : families) {
      INFO(family.name);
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
  snapshot.at_ms = snapshot.reached_ms = 5000;
  snapshot.interval = Duration{900000};
  snapshot.cluster = "c";
  const MetricsText metrics(rendered(snapshot, {}));
  CHECK(metrics.samples == std::map<std::string, double>{
                               {R"(tidemark_snapshot_timestamp_seconds{pulsar_cluster="c"})", 5},
                               {R"(tidemark_poll_interval_seconds{pulsar_cluster="c"})", 900},
                               {R"(tidemark_disk_growth_bytes_per_second{pulsar_cluster="c",cause="pinned"})", 0},
                               {R"(tidemark_disk_growth_bytes_per_second{pulsar_cluster="c",cause="idle"})", 0},
                               {R"(tidemark_disk_growth_bytes_per_second{pulsar_cluster="c",cause="lagging"})", 0},
                               {R"(tidemark_disk_growth_bytes_per_second{pulsar_cluster="c",cause="replication"})", 0},
                               {R"(tidemark_disk_growth_bytes_per_second{pulsar_cluster="c",cause="retention"})", 0},
                               {R"(tidemark_clock_offset_seconds{pulsar_cluster="c"})", 0},
                               {R"(tidemark_series_suppressed{pulsar_cluster="c"})", 0},
                               {R"(tidemark_shards{pulsar_cluster="c",shard="0"})", 1},
                               {R"(tidemark_inspection_queue_length{pulsar_cluster="c"})", 0},
                               {R"(tidemark_topics_stale{pulsar_cluster="c"})", 0}});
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
