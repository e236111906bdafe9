#include "exporter/self_metrics.h"

#include "exporter/process_stats.h"
#include "support/catch.h"
#include "unit/exporter/metrics_text.h"

namespace self_metrics_test {

using namespace tidemark;
using namespace tidemark::exporter;
using report_samples::MetricsText;

TEST_CASE("a cluster has self metrics before its first poll") {
  SelfMetrics metrics("0.1.0");
  metrics.add_cluster("c");
  const MetricsText text(metrics.serialize());
  CHECK(text[R"(tidemark_build_info{version="0.1.0"})"] == 1);
  CHECK(text[R"(tidemark_up{pulsar_cluster="c"})"] == 0);
  CHECK(text[R"(tidemark_poll_duration_seconds_count{pulsar_cluster="c"})"] == 0);
}

TEST_CASE("the build information tells two commits of one version apart") {
  const MetricsText text(SelfMetrics("0.1.0", "0123456789ab").serialize());
  CHECK(text[R"(tidemark_build_info{revision="0123456789ab",version="0.1.0"})"] == 1);
}

TEST_CASE("self metrics record polls, requests, decode errors, state writes and reloads") {
  SelfMetrics metrics("0.1.0");
  metrics.record_completed_poll("c", Duration{1500}, /*reached=*/true);
  metrics.record_completed_poll("c", Duration{20}, /*reached=*/false);
  metrics.record_http_response("c", "stats", 200, Duration{30});
  metrics.record_http_response("c", "stats", 200, Duration{300});
  metrics.record_request_failure("c", "stats", Errc::kTimeout, Duration{30000});
  metrics.record_decode_failure("c", "broker-stats/topics", Errc::kTooLarge, /*count=*/3);
  metrics.record_decode_failure("c", "broker-stats/topics", Errc::kMalformed);
  metrics.record_memory_usage("c", {.history_bytes = 4000, .untracked_topics = 7, .untracked_subscriptions = 8});
  metrics.record_memory_usage("c", {.history_bytes = 4096, .untracked_topics = 2, .untracked_subscriptions = 3});
  metrics.record_state_write("c", /*now=*/1736467200000);
  metrics.record_state_write_failure("c");
  metrics.record_state_write_failure("c");
  metrics.record_config_load(/*succeeded=*/true);
  metrics.record_config_load(/*succeeded=*/false);
  const MetricsText text(metrics.serialize());
  CHECK(text[R"(tidemark_build_info{version="0.1.0"})"] == 1);
  CHECK(text[R"(tidemark_up{pulsar_cluster="c"})"] == 0);
  CHECK(text[R"(tidemark_poll_duration_seconds_count{pulsar_cluster="c"})"] == 2);
  CHECK(text[R"(tidemark_poll_duration_seconds_bucket{pulsar_cluster="c",le="0.1"})"] == 1);
  CHECK(text[R"(tidemark_requests_total{code="200",endpoint="stats",pulsar_cluster="c"})"] == 2);
  CHECK(text[R"(tidemark_requests_total{code="timeout",endpoint="stats",pulsar_cluster="c"})"] == 1);
  CHECK(text[R"(tidemark_request_duration_seconds_count{endpoint="stats",pulsar_cluster="c"})"] == 3);
  const std::string rejected = R"(tidemark_decode_errors_total{endpoint="broker-stats/topics",pulsar_cluster="c",)";
  CHECK(text[rejected + R"(reason="too_large"})"] == 3);
  CHECK(text[rejected + R"(reason="malformed"})"] == 1);
  CHECK(text[R"(tidemark_history_bytes{pulsar_cluster="c"})"] == 4096);
  CHECK(text[R"(tidemark_untracked{kind="topics",pulsar_cluster="c"})"] == 2);
  CHECK(text[R"(tidemark_untracked{kind="subscriptions",pulsar_cluster="c"})"] == 3);
  CHECK(text[R"(tidemark_state_last_write_timestamp_seconds{pulsar_cluster="c"})"] == 1736467200);
  CHECK(text[R"(tidemark_state_write_errors_total{pulsar_cluster="c"})"] == 2);
  CHECK(text["tidemark_config_reload_success"] == 0);
}

TEST_CASE("tidemark_state_write_success follows the last write of the state file") {
  const std::string series = R"(tidemark_state_write_success{pulsar_cluster="c"})";
  SelfMetrics metrics("0.1.0");
  metrics.add_cluster("c");
  CHECK_FALSE(MetricsText(metrics.serialize()).samples.contains(series));
  metrics.record_state_write_failure("c");
  CHECK(MetricsText(metrics.serialize())[series] == 0);
  metrics.record_state_write("c", /*now=*/1000);
  CHECK(MetricsText(metrics.serialize())[series] == 1);
  metrics.record_state_write_failure("c");
  CHECK(MetricsText(metrics.serialize())[series] == 0);
}

TEST_CASE("tidemark_state_damaged is set per cluster, and removed with the cluster") {
  const std::string series = R"(tidemark_state_damaged{pulsar_cluster="c"})";
  SelfMetrics metrics("0.1.0");
  metrics.record_state_damage("c", /*is_damaged=*/true);
  CHECK(MetricsText(metrics.serialize())[series] == 1);
  metrics.retain_clusters({"other"});
  CHECK_FALSE(MetricsText(metrics.serialize()).samples.contains(series));
}

TEST_CASE("process metrics have plausible values") {
  SelfMetrics metrics("0.1.0");
  const MetricsText text(metrics.serialize());
  CHECK(text["process_resident_memory_bytes"] > 100'000);
  CHECK(text["process_virtual_memory_bytes"] > text["process_resident_memory_bytes"]);
  CHECK(text["process_open_fds"] >= 3);
  CHECK(text["process_open_fds"] < text["process_max_fds"]);
  CHECK(text["process_cpu_seconds_total"] >= 0);
  const auto now = static_cast<double>(SystemClock{}.now()) / 1000;
  CHECK(text["process_start_time_seconds"] > now - 3600);
  CHECK(text["process_start_time_seconds"] < now + 60);
}

TEST_CASE("parse_stat accepts any characters in the process name") {
  const std::string fields = " S 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23";
  for (const auto* name : {"(tidemark)", "(a b) c)", "(x\ny)", "()"}) {
    const auto stat = parse_stat("7 " + std::string(name) + fields + "\n");
    INFO(name);
    REQUIRE(stat.has_value());
    CHECK(stat->cpu_ticks == 11 + 12);
    CHECK(stat->start_ticks == 19);
    CHECK(stat->virtual_bytes == 20);
    CHECK(stat->resident_pages == 21);
  }
  CHECK_FALSE(parse_stat("").has_value());
  CHECK_FALSE(parse_stat("7 (x) S 1 2").has_value());
}

}  // namespace self_metrics_test
