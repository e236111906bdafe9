#include "pulsar/bookie/admin_api.h"
#include "support/catch.h"

namespace configuration_test {

using tidemark::bookie::decode_configuration;

TEST_CASE("the disk usage threshold is decoded and validated") {
  CHECK(decode_configuration(R"({"diskUsageThreshold":"0.90","bookiePort":"3181"})").value().disk_usage_threshold ==
        0.9);
  CHECK(decode_configuration(R"({"diskUsageThreshold":0.75})").value().disk_usage_threshold == 0.75);
  for (const auto* none :
       {"{}", R"({"diskUsageThreshold":null})", R"({"diskUsageThreshold":"0.9x"})", R"({"diskUsageThreshold":"0"})",
        R"({"diskUsageThreshold":"90"})", R"({"diskUsageThreshold":"[0.9, 0.8]"})"}) {
    INFO(none);
    CHECK_FALSE(decode_configuration(none).value().disk_usage_threshold);
  }
  CHECK(decode_configuration("<html>").has_error());
}

TEST_CASE("the compaction settings of a bookie are decoded") {
  const auto known =
      decode_configuration(R"({"diskUsageWarnThreshold":"0.80","isForceGCAllowWhenNoSpace":"true"})").value();
  CHECK(known.disk_usage_warn_threshold == 0.8);
  CHECK(known.forced_when_full == true);
  CHECK(decode_configuration(R"({"isForceGCAllowWhenNoSpace":"false"})").value().forced_when_full == false);
  CHECK_FALSE(decode_configuration(R"({"isForceGCAllowWhenNoSpace":"maybe"})").value().forced_when_full);
  CHECK_FALSE(decode_configuration("{}").value().disk_usage_warn_threshold);
}

TEST_CASE("the entry log size limit is decoded and validated") {
  CHECK(decode_configuration(R"({"logSizeLimit":"8388608"})").value().max_log_bytes == 8388608);
  for (const auto* none : {"{}", R"({"logSizeLimit":"0"})", R"({"logSizeLimit":"1GiB"})"}) {
    INFO(none);
    CHECK_FALSE(decode_configuration(none).value().max_log_bytes);
  }
}

}  // namespace configuration_test
