#include "base/text/metrics_reader.h"

#include <cmath>
#include <string>
#include <vector>

#include "support/catch.h"

namespace metrics_reader_test {

using tidemark::formats::find_label_value;
using tidemark::formats::MetricSample;
using tidemark::formats::MetricsReader;

namespace {

std::vector<MetricSample> read(std::string_view text) {
  std::vector<MetricSample> got;
  MetricsReader reader(text);
  while (const auto sample = reader.next()) got.push_back(*sample);
  return got;
}

MetricSample one(std::string_view line) {
  const auto got = read(line);
  INFO(line);
  REQUIRE(got.size() == 1);
  return got[0];
}

}  // namespace

TEST_CASE("metric samples with and without labels are parsed, and comments are skipped") {
  const auto got = read(
      "# TYPE bookie_SERVER_STATUS gauge\nbookie_SERVER_STATUS 1\n\n"
      "# HELP x y\nname{a=\"1\",b=\"2\"} 4.5\n");
  REQUIRE(got.size() == 2);
  CHECK(got[0].name == "bookie_SERVER_STATUS");
  CHECK(got[0].labels.empty());
  CHECK(got[0].value == 1);
  CHECK(got[1].labels == "a=\"1\",b=\"2\"");
  CHECK(got[1].value == 4.5);
}

TEST_CASE("Java and Go number formats are parsed") {
  CHECK(one("x 1.795E9").value == 1.795e9);
  CHECK(one("x 1.0E-5\n").value == 1.0e-5);
  CHECK(one("x -0.0").value == 0);
  CHECK(std::isnan(one("x NaN").value));
  CHECK(one("x +Inf").value == INFINITY);
  CHECK(one("x -Inf").value == -INFINITY);
  CHECK(one("x Infinity").value == INFINITY);
  CHECK(one("x -Infinity").value == -INFINITY);
  CHECK(one("x 9223372036854775807").value == 9223372036854775807.0);
}

TEST_CASE("non-standard bookie output is accepted") {
  CHECK(one("jvm_threads_current{} 59.0").labels.empty());
  CHECK(one("  x \t 2  ").value == 2);
  CHECK(one("x 2\r\n").value == 2);
  CHECK(one("x{a=\"1\"}5").value == 5);
  CHECK(one("x 5 1795988573727").value == 5);
  CHECK(one("x:y_z9 1").name == "x:y_z9");
  const auto mixed =
      one(R"(bookie_read{success="false",quantile="1.0", indexDir="/a/current",ledgerDir="/b/current"} 3)");
  CHECK(find_label_value(mixed.labels, "success") == "false");
  CHECK(find_label_value(mixed.labels, "quantile") == "1.0");
  CHECK(find_label_value(mixed.labels, "indexDir") == "/a/current");
  CHECK(find_label_value(mixed.labels, "ledgerDir") == "/b/current");
  CHECK(!find_label_value(mixed.labels, "Dir"));
  // BookKeeper 4.14.0 ends label blocks with a stray quote.
  const auto stray = one("x_count{success=\"true\", \"} 7");
  CHECK(stray.value == 7);
  CHECK(find_label_value(stray.labels, "success") == "true");
  CHECK(!find_label_value(stray.labels, "quantile"));
  CHECK(one("x{a=\"}{\",b=\"has space\"} 7").value == 7);
  CHECK(find_label_value(one("x{a=\"}{\",b=\"has space\"} 7").labels, "b") == "has space");
  CHECK(find_label_value(R"(a="q\"uo",b="2")", "a") == R"(q\"uo)");
  CHECK(find_label_value(R"(a="q\"uo",b="2")", "b") == "2");
  CHECK(!find_label_value(R"(a="never closed)", "a"));
}

TEST_CASE("metric samples are read even if their family is interleaved, repeated or has no TYPE line") {
  const auto got = read("# TYPE a counter\na 1\nb 1\n# TYPE a counter\na{x=\"1\"} 2\na 1\n");
  CHECK(got.size() == 4);
}

TEST_CASE("invalid lines are skipped") {
  for (const auto* bad :
       {"<html>", "{}", "x", "x y", "x 1 2 3", "x{a=\"1\" 5", "9x 1", "x-y 1", "x 1,5", "x{} ", "x 0x10", "x }1{ 2",
        "{a=\"1\"} 2", "x 1e999", "Currently stats provider doesn't support exporting"}) {
    INFO(bad);
    const auto got = read(std::string("a 1\n") + bad + "\nb 2");
    CHECK(got.size() == 2);
  }
  CHECK(read("").empty());
  CHECK(read("\n\n \n#\n").empty());
}

}  // namespace metrics_reader_test
