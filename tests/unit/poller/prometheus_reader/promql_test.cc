#include "poller/prometheus_reader/promql.h"

#include <string>

#include "support/catch.h"

namespace promql_test {

using namespace tidemark;

TEST_CASE("a matrix result keeps only finite samples in time order") {
  const auto result =
      prometheus_reader::parse_query_result("source", R"({"status":"success","data":{"resultType":"matrix","result":[
      {"values":[[1.5,"2"],[2,"NaN"],[3,"+Inf"],[1,"9"],[1e300,"9"],[4,"1.7e12"]],"metric":{"value":"5"}},{}]}})");
  REQUIRE(result.has_value());
  REQUIRE(result->size() == 2);
  CHECK(result->front().label("value") == "5");
  const auto& samples = result->front().samples;
  REQUIRE(samples.size() == 2);
  CHECK(samples[0].at == 1500);
  CHECK(samples[1].value == 1.7e12);
}

TEST_CASE("a document that is not a query result is an error") {
  for (const std::string json :
       {"\"text\"", "[]", R"({"status":"success"})", R"({"data":{"result":{"value":["1"]}}})"}) {
    INFO(json);
    CHECK_FALSE(prometheus_reader::parse_query_result("source", json).has_value());
  }
}

}  // namespace promql_test
