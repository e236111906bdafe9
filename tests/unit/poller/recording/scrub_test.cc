#include "poller/recording/scrub.h"

#include "pulsar/cluster_responses.h"
#include "support/catch.h"

namespace scrub_test {

using namespace tidemark;
using pulsar::Endpoint;

TEST_CASE("client addresses, client metadata and roles are removed") {
  const auto clean = recording::scrub(
      Endpoint::kStats,
      R"({"publishers":[{"producerName":"p","address":"/192.0.2.9:4100","metadata":{"token":"hunter2"}}],"x":[1,2.5,true,null,"t"]})");
  REQUIRE(clean.has_value());
  CHECK(*clean == R"({"publishers":[{"producerName":"p","address":"","metadata":{}}],"x":[1,2.5,true,null,"t"]})");
  const auto policies = recording::scrub(
      Endpoint::kPolicies, R"({"auth_policies":{"namespace_auth":{"role-7":["consume"]}},"deleted":false})");
  CHECK(*policies == R"({"auth_policies":{},"deleted":false})");
}

TEST_CASE("a password is removed whether it is text or a number") {
  CHECK(recording::scrub(Endpoint::kStats, R"({"password":"hunter2"})").value() == R"({"password":""})");
  CHECK(recording::scrub(Endpoint::kStats, R"({"password":86420975})").value() == R"({"password":null})");
}

TEST_CASE("a subscription that is named like a sensitive field is kept") {
  const std::string name = GENERATE("metadata", "auth_policies", "address", "password", "subscriptions");
  const auto stats_with_metadata = [&](const std::string& metadata) {
    return R"({"subscriptions":{")" + name + R"(":{"msgBacklog":7,"metadata":)" + metadata + "}}}";
  };
  const auto clean = recording::scrub(Endpoint::kStats, stats_with_metadata(R"({"token":"hunter2"})"));
  CHECK(clean.value() == stats_with_metadata("{}"));
}

TEST_CASE("a broker configuration keeps only the decoded settings") {
  const auto clean = recording::scrub(
      Endpoint::kRuntimeConfiguration,
      R"({"clusterName":"c1","tlsTrustStorePassword":"hunter2","brokerClientAuthenticationParameters":)"
      R"({"token":"hunter2"},"managedLedgerMaxEntriesPerLedger":"50000","somethingNew":["hunter2"]})");
  REQUIRE(clean.has_value());
  CHECK(*clean == R"({"clusterName":"c1","managedLedgerMaxEntriesPerLedger":"50000"})");
}

TEST_CASE("a bookie configuration keeps only the decoded settings") {
  const auto clean =
      recording::scrub(Endpoint::kBookieConfiguration,
                       R"({"diskUsageThreshold":"0.90","tlsKeyStorePassword":"hunter2","zkServers":"zk-1:2181"})");
  REQUIRE(clean.has_value());
  CHECK(*clean == R"({"diskUsageThreshold":"0.90"})");
}

TEST_CASE("scrubbing fails for invalid JSON") { CHECK(recording::scrub(Endpoint::kStats, "<html>").has_error()); }

TEST_CASE("scrubbing does not change the decoded broker configuration") {
  const std::string text =
      R"({"clusterName":"c1","defaultRetentionTimeInMinutes":"1","defaultRetentionSizeInMB":"2",)"
      R"("ttlDurationDefaultInSeconds":"3","subscriptionExpirationTimeMinutes":"4","statsUpdateFrequencyInSecs":"5",)"
      R"("brokerServiceCompactionThresholdInBytes":"6","brokerDeduplicationEntriesInterval":"7",)"
      R"("backlogQuotaDefaultLimitBytes":"8","backlogQuotaDefaultLimitSecond":"9",)"
      R"("backlogQuotaDefaultRetentionPolicy":"consumer_backlog_eviction","replicatorPrefix":"geo",)"
      R"("messageExpiryCheckIntervalInMinutes":"10","subscriptionExpiryCheckIntervalInMinutes":"11",)"
      R"("additionalSystemCursorNames":"[auditor]"})";
  const auto valid = pulsar::decode_runtime_configuration(text).value();
  REQUIRE(valid.compaction_threshold_bytes == 6);
  REQUIRE(valid.message_expiry_check_minutes == 10);
  REQUIRE(valid.subscription_expiration_check_minutes == 11);
  REQUIRE(valid.cursor_names.system.size() == 1);
  const auto clean = recording::scrub(Endpoint::kRuntimeConfiguration, text);
  REQUIRE(clean.has_value());
  CHECK(pulsar::decode_runtime_configuration(*clean).value() == valid);
}

}  // namespace scrub_test
