// Tests for configured origin patterns and malformed names. Built-in rules are tested in origin_names_test.cc.
#include "detector/naming/origin.h"

#include "support/catch.h"

namespace origin_test {

using namespace tidemark;
using model::Origin;

TEST_CASE("configured origin patterns take precedence and invalid ones are reported") {
  const auto patterns = detector::OriginPatterns::compile({{"^billing-", Origin::kBatchJob}}).value();
  CHECK(patterns.infer_origin("billing-test").origin == Origin::kBatchJob);
  const auto chosen = detector::OriginPatterns::compile({{"^iphone-", Origin::kNamed}}).value();
  CHECK(chosen.infer_origin("iphone-pro-15").origin == Origin::kNamed);
  CHECK(chosen.infer_origin("iphone-pro-15").group == "iphone-pro-15");
  const auto bad = detector::OriginPatterns::compile({{"(", Origin::kNamed}});
  REQUIRE(bad.has_error());
  CHECK(bad.error().code() == Errc::kConfig);
  CHECK(bad.error().text().find("'('") != std::string::npos);
}

TEST_CASE("very long and binary names are classified safely") {
  const auto patterns = detector::OriginPatterns::compile({}).value();
  CHECK(patterns.infer_origin(std::string(1 << 20, 'a')).origin == Origin::kNamed);
  CHECK_NOTHROW(patterns.infer_origin(std::string(5000, '-')));
  CHECK_NOTHROW(patterns.infer_origin(std::string("\0\xff\n", 3)));
  std::string addresses;
  for (int i = 0; i < 200000; ++i) addresses += "a:1-";
  CHECK(patterns.infer_origin(addresses).group.size() <= addresses.size());
}

TEST_CASE("names that differ only in node, channel and collection numbers share a group") {
  struct Row {
    const char* name;
    const char* group;
    Origin origin = Origin::kPerInstance;
  };
  const std::vector<Row> rows{
      {"datanode-6-by-dev-rootcoord-dml_11_453764290321215082v0-true", "datanode-*-by-dev-rootcoord-dml_*"},
      {"datanode-2024-by-dev-rootcoord-dml_0_453764290321215999v12-false", "datanode-*-by-dev-rootcoord-dml_*"},
      {"querynode-7-search-rootcoord-delta_3_453764290321215082v1-true", "querynode-*-search-rootcoord-delta_*"},
      {"by-dev-dataNode-2102-by-dev-rootcoord-dml_13_442508822576695897v0", "by-dev-dataNode-*-by-dev-rootcoord-dml_*"},
      {"querynode-120-436166531055878145", "querynode-*"},
      {"by-dev-queryNode-436166531055878145-12", "by-dev-queryNode-*"},
      {"by-dev-dataNode-3-by-dev-rootcoord-dml_4", "by-dev-dataNode-*-by-dev-rootcoord-dml_*"},
      {"indexer-3-eu-west-1-phase-2-436166531055878145", "indexer-*-eu-west-1-phase-2-*"},
      {"by-dev-dataCoord", "by-dev-dataCoord", Origin::kNamed},
      {"anode-3-voltage-true", "anode-3-voltage-true", Origin::kNamed},
      {"by-dev-debug", "by-dev-debug", Origin::kTestOrDev},
      {"made-by-dev-team", "made-by-dev-team", Origin::kTestOrDev},
      {"ruby-dev-orders", "ruby-dev-orders", Origin::kTestOrDev},
  };
  const auto patterns = detector::OriginPatterns::compile({}).value();
  for (const auto& row : rows) {
    INFO(row.name);
    CHECK(patterns.infer_origin(row.name).group == row.group);
    CHECK(patterns.infer_origin(row.name).origin == row.origin);
  }
}

}  // namespace origin_test
