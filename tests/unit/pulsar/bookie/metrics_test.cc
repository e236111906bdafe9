#include "pulsar/bookie/metrics.h"

#include <cmath>
#include <fstream>
#include <iterator>

#include "base/text/metrics_reader.h"
#include "support/catch.h"

namespace metrics_test {

using namespace tidemark;
using bookie::decode_metrics;

namespace {

std::string sample(const std::string& version) {
  std::ifstream in(std::string(TIDEMARK_TEST_DATA) + "/pulsar-samples/" + version + "/bookie-metrics.txt");
  REQUIRE(in.good());
  return {std::istreambuf_iterator<char>(in), {}};
}

bool near(double a, double b) { return std::abs(a - b) < 1e-12; }

constexpr const char* kDir = "_data_bk0_ledgers";

}  // namespace

TEST_CASE("status and disk usage are decoded from the metrics of three real BookKeeper versions") {
  const struct {
    const char* pulsar;
    const char* bookkeeper;
    int status, writable;
    double percent;
  } kExpectedByVersion[] = {
      {"2.8.2", "4.14.3", 1, 1, 74.72548}, {"4.0.7", "4.17.2", 0, 0, 91.69922}, {"5.0.1", "4.18.2", 1, 1, 37.015205}};
  for (const auto& want : kExpectedByVersion) {
    INFO(want.bookkeeper);
    const auto text = sample(want.pulsar);
    const auto metrics = decode_metrics(text).value();
    CHECK(metrics.invalid_values == 0);
    CHECK(metrics.view.reachable);
    CHECK(metrics.view.status == want.status);
    CHECK(metrics.view.writable_dirs == want.writable);
    REQUIRE(metrics.view.dir_usage_ratio.size() == 1);
    CHECK(near(metrics.view.dir_usage_ratio.at(kDir), want.percent / 100));

    // Every line that is neither blank nor a comment is a sample.
    std::int64_t lines = 0;
    std::int64_t samples = 0;
    for (std::size_t at = 0; at < text.size(); at = text.find('\n', at) + 1)
      lines += text[at] != '#' && text[at] != '\n';
    formats::MetricsReader reader(text);
    while (reader.next()) ++samples;
    CHECK(samples == lines);
    CHECK(samples > 800);
  }
}

TEST_CASE("a bookie's live bytes are summed over its directories, and unknown if one directory reports zero") {
  const auto view = decode_metrics(sample("4.0.7")).value().view;
  CHECK(view.live_bytes == 35511010);
  CHECK_FALSE(decode_metrics(sample("5.0.1")).value().view.live_bytes);  // no garbage collection result yet
  const auto copies =
      decode_metrics(
          "bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES{ledgerDir=\"/a/current\"} 1.0E3\nbookie_WRITE_BYTES 4000\n"
          "bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES{ledgerDir=\"/b/current\"} 500\n"
          "bookie_THREAD_RUNTIME_count{success=\"false\"} 900\nbookie_THREAD_RUNTIME_count{success=\"true\"} 30\n")
          .value()
          .view;
  CHECK(copies.live_bytes == 1500);
  CHECK(copies.dir_live_bytes == std::map<std::string, std::int64_t>{{"_a", 1000}, {"_b", 500}});
  CHECK(copies.logs.collections == 30);
  const auto partly = decode_metrics(
                          "bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES{ledgerDir=\"/a/current\"} 0\n"
                          "bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES{ledgerDir=\"/b/current\"} 500\n")
                          .value()
                          .view;
  CHECK_FALSE(partly.live_bytes);
}

TEST_CASE("disk usage outside 0 to 100 percent is rejected") {
  for (const std::string usage : {"1e300", "100.5", "5000", "-5", "+Inf", "-Inf", "NaN"}) {
    INFO(usage);
    const auto text = "bookie_SERVER_STATUS 1\nbookie_ledger_dir__a_usage " + usage +
                      "\nbookie_ledger_dir__b_usage 50.0\nbookie_ledger_dir__c_usage 100\n";
    const auto decoded = decode_metrics(text).value();
    CHECK(decoded.view.dir_usage_ratio == std::map<std::string, double>{{"_b", 0.5}, {"_c", 1.0}});
    CHECK(decoded.view.status == 1);
    CHECK(decoded.invalid_values == 1);
    CHECK(decoded.unmeasured_dirs.empty());
    CHECK(decoded.first_invalid_sample.starts_with("bookie_ledger_dir__a_usage is "));
  }
  CHECK(decode_metrics("bookie_ledger_dir__a_usage 5000\n").value().first_invalid_sample ==
        "bookie_ledger_dir__a_usage is 5000");
}

TEST_CASE("an invalid sample makes the sum that includes it unknown") {
  const std::string good = R"(bookie_SERVER_STATUS 1
bookie_ledger_writable_dirs 2
bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES{ledgerDir="/a"} 5
bookie_ENTRY_LOG_SPACE_BYTES{ledgerDir="/a"} 9
bookie_RECLAIMED_DELETION_SPACE_BYTES{ledgerDir="/a"} 10
bookie_THREAD_RUNTIME_count{success="true"} 3
bookie_read_cache_hits 8
bookie_read_cache_misses 7
bookie_readahead_batch_count_count{success="true"} 4
bookie_readahead_batch_count_sum{success="true"} 400.0
bookie_WRITE_BYTES 4000
bookie_BOOKIE_RECOVERY_ADD_ENTRY_count{success="true"} 10
)";
  struct Row {
    std::string name;
    bool (*known)(const model::BookieView& view);
  };
  using View = model::BookieView;
  const std::vector<Row> rows{
      {"bookie_SERVER_STATUS", [](const View& view) { return view.status == 1; }},
      {"bookie_ledger_writable_dirs", [](const View& view) { return view.writable_dirs == 2; }},
      {"bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES", [](const View& view) { return view.live_bytes.has_value(); }},
      {"bookie_ENTRY_LOG_SPACE_BYTES", [](const View& view) { return view.logs.total_bytes.has_value(); }},
      {"bookie_RECLAIMED_DELETION_SPACE_BYTES", [](const View& view) { return view.logs.reclaimed_bytes.has_value(); }},
      {"bookie_RECLAIMED_COMPACTION_SPACE_BYTES",
       [](const View& view) { return view.logs.reclaimed_bytes.has_value(); }},
      {"bookie_THREAD_RUNTIME_count", [](const View& view) { return view.logs.collections.has_value(); }},
      {"bookie_read_cache_hits", [](const View& view) { return view.read_cache.hits.has_value(); }},
      {"bookie_read_cache_misses", [](const View& view) { return view.read_cache.misses.has_value(); }},
      {"bookie_readahead_batch_count_count", [](const View& view) { return view.read_cache.fills.has_value(); }},
      {"bookie_readahead_batch_count_sum", [](const View& view) { return view.read_cache.entries.has_value(); }},
      {"bookie_WRITE_BYTES", [](const View& view) { return view.logs.written_bytes.has_value(); }},
  };
  CHECK(decode_metrics(good).value().invalid_values == 0);
  for (const auto& row : rows) {
    for (const std::string value : {"NaN", "+Inf", "-Inf", "-2", "1e300"}) {
      INFO(row.name << ' ' << value);
      const auto line = row.name + "{success=\"true\"} " + value + '\n';
      const auto decoded = decode_metrics(good + line).value();
      CHECK(decoded.invalid_values == 1);
      CHECK(decoded.first_invalid_sample.starts_with(row.name + " is "));
      // Metrics that are not summed keep their earlier valid value.
      const bool summed = row.name != "bookie_SERVER_STATUS" && row.name != "bookie_ledger_writable_dirs";
      CHECK(row.known(decoded.view) != summed);
    }
  }
  CHECK(decode_metrics("bookie_SERVER_STATUS 0.5\n").value().invalid_values == 1);
  std::string many;
  for (int i = 0; i < 100; ++i) many += "bookie_WRITE_BYTES{disk=\"" + std::to_string(i) + "\"} 9e16\n";
  CHECK_FALSE(decode_metrics(many).value().view.logs.written_bytes);
}

TEST_CASE("a start time of 0 is unknown") {
  const std::string start = "bookie_SERVER_STATUS 1\nprocess_start_time_seconds ";
  CHECK(decode_metrics(start + "1700000000\n").value().view.started_ms == 1'700'000'000'000);
  CHECK_FALSE(decode_metrics(start + "0\n").value().view.started_ms);
}

TEST_CASE("disk usage 0 from a newly started bookie is treated as unknown") {
  const auto metrics = decode_metrics(
                           "bookie_SERVER_STATUS -1\nbookie_ledger_dir__a_usage 0.0\n"
                           "bookie_ledger_dir_data_c_usage 50\nbookie_ledger_writable_dirs 3\n")
                           .value();
  CHECK(metrics.view.status == -1);
  CHECK(metrics.view.writable_dirs == 3);
  CHECK(metrics.view.dir_usage_ratio == std::map<std::string, double>{{"data_c", 0.5}});
  CHECK(metrics.invalid_values == 0);
}

TEST_CASE("garbage collection and read cache metrics are decoded for each BookKeeper version") {
  const auto running = decode_metrics(sample("4.0.7")).value().view;
  CHECK(running.live_bytes == 35511010);
  CHECK(running.logs.reclaimed_bytes == 0);
  CHECK(running.logs.collections == 16);
  CHECK(running.logs.written_bytes == 36084475);
  CHECK(running.logs.count > 0);
  CHECK_FALSE(running.logs.total_bytes);
  CHECK(running.read_cache.hits == 0);
  CHECK(running.read_cache.entries == 0);
  const auto newest = decode_metrics(sample("5.0.1")).value().view;
  CHECK_FALSE(newest.live_bytes);  // a reported 0 is treated as unknown
  CHECK(newest.logs.total_bytes == 0);
  CHECK(newest.logs.collections == 9);
  const auto oldest = decode_metrics(sample("2.8.2")).value().view;
  CHECK(oldest.logs.collections == 2);
  CHECK(oldest.logs.count == 0);
  CHECK(oldest.logs.reclaimed_bytes == 0);
  CHECK(oldest.read_cache.hits == 0);
  CHECK(oldest.read_cache.misses == 0);
}

TEST_CASE("metrics are summed over directories, counting only successful operations") {
  const auto view = decode_metrics(R"(bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES{ledgerDir="/a/current"} 5
bookie_RECLAIMED_DELETION_SPACE_BYTES{ledgerDir="/a/current"} 10
bookie_RECLAIMED_COMPACTION_SPACE_BYTES{ledgerDir="/a/current"} 1.0E2
bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES{ledgerDir="/b/current"} 7
bookie_THREAD_RUNTIME_count{success="false", ledgerDir="/a/current"} 90
bookie_THREAD_RUNTIME_count{success="true", ledgerDir="/a/current"} 3
bookie_THREAD_RUNTIME_count{success="true", ledgerDir="/b/current"} 4
bookie_read_cache_hits{success="true",quantile="0.5"} 12
bookie_read_cache_hits_count{success="true"} 8
bookie_read_cache_misses{thread="?"} NaN
bookie_readahead_batch_count_sum{success="true"} 400.0
bookie_readahead_batch_count_count{success="true"} 4
)")
                        .value()
                        .view;
  CHECK(view.live_bytes == 12);
  CHECK(view.logs.reclaimed_bytes == 110);
  CHECK(view.logs.collections == 7);
  CHECK(view.read_cache.hits == 8);
  CHECK_FALSE(view.read_cache.misses);
  CHECK(view.read_cache.entries == 400);
  CHECK(view.read_cache.fills == 4);
}

TEST_CASE("metrics whose names only resemble the status and ledger directory metrics are ignored") {
  const auto view =
      decode_metrics(
          "bookie_dir__data_bk0_ledgers_usage 12\nbookie_writable_dirs 1\nbookie_index_dir__data_index_usage 30\n"
          "bookie_ledger_dir__usage 5\nbookie_ledger_num_dirs 2\nbookie_SERVER_STATUS_X 1\n")
          .value()
          .view;
  CHECK(!view.status);
  CHECK(!view.writable_dirs);
  CHECK(view.dir_usage_ratio.empty());
}

TEST_CASE("malformed lines are skipped and the other lines are decoded") {
  const auto metrics =
      decode_metrics("garbage\nbookie_SERVER_STATUS 0\nbookie_ledger_writable_dirs many\n<br>").value();
  CHECK(metrics.view.status == 0);
  CHECK(!metrics.view.writable_dirs);
  CHECK(!decode_metrics("bookie_SERVER_STATUS NaN").value().view.status);
}

TEST_CASE("a page without bookie metrics is rejected") {
  for (const auto* text : {"", "<html></html>", "pulsar_topics_count 5\n", "{\"reason\":\"no\"}",
                           "Currently stats provider doesn't support exporting metrics in http service\n"}) {
    INFO(text);
    CHECK(decode_metrics(text).error().code() == Errc::kMalformed);
  }
}

TEST_CASE("ledger directories beyond the limit are counted and ignored") {
  for (const bool blank : {false, true}) {
    std::string text = "bookie_SERVER_STATUS 1\n";
    for (std::size_t i = 0; i < bookie::kMaxDirs + 1000; ++i) {
      text += "bookie_ledger_dir_" + std::to_string(i) + "_usage " + (blank ? "0.0" : "50.0") + "\n";
    }
    text += "bookie_ledger_dir_0_usage 75.0\nbookie_ledger_writable_dirs 3\n";
    const auto metrics = decode_metrics(text).value();
    CHECK(metrics.view.dir_usage_ratio.size() == (blank ? 0 : bookie::kMaxDirs));
    CHECK(metrics.unmeasured_dirs.size() == (blank ? bookie::kMaxDirs : 0));
    CHECK(metrics.ignored_dirs == (blank ? 1001 : 1000));
    if (!blank) CHECK(metrics.view.dir_usage_ratio.at("0") == 0.75);  // a tracked directory is still updated
    CHECK(metrics.view.writable_dirs == 3);
  }
}

}  // namespace metrics_test
