#include "poller/scrub.h"

#include "pulsar/cluster_responses.h"
#include "support/catch.h"

namespace scrub_test {

using namespace tidemark;
using pulsar::Endpoint;

TEST_CASE("topic stats keep what is decoded, but not a consumer's address, role or metadata") {
  const auto clean = recording::scrub(
      Endpoint::kStats,
      R"({"publishers":[{"producerName":"p","address":"/192.0.2.9:4100"}],"x":[1,{"msgRateIn":2}],"msgRateIn":2.5,)"
      R"("subscriptions":{"s":{"consumers":[{"consumerName":"c","address":"/192.0.2.9:4100","appId":"etl",)"
      R"("metadata":{"team":"search"},"clientVersion":"v1","availablePermits":3}]}}})");
  CHECK(clean.value() ==
        R"({"publishers":[{"producerName":"p"}],"msgRateIn":2.5,)"
        R"("subscriptions":{"s":{"consumers":[{"consumerName":"c","clientVersion":"v1","availablePermits":3}]}}})");
}

TEST_CASE("only the properties that Tidemark uses are kept") {
  const std::string properties =
      R"({"db":"hunter2","owner":"search","tidemark.keep":"audit","tidemark.keep:a:b":"audit"})";
  CHECK(recording::scrub(Endpoint::kPolicies, R"({"properties":)" + properties + "}").value() ==
        R"({"properties":{"owner":"search","tidemark.keep":"audit","tidemark.keep:a:b":"audit"}})");
  CHECK(recording::scrub(Endpoint::kStats, R"({"subscriptions":{"s":{"subscriptionProperties":)" + properties + "}}}")
            .value() ==
        R"({"subscriptions":{"s":{"subscriptionProperties":{"owner":"search","tidemark.keep":"audit"}}}})");
}

TEST_CASE("a member with an unexpected type is not kept") {
  const auto clean = recording::scrub(
      Endpoint::kStats, R"({"storageSize":{"a":"hunter2"},"msgRateIn":["hunter2"],"compaction":"hunter2",)"
                        R"("publishers":["hunter2",["hunter2"],{}],"subscriptions":{"s":"hunter2","t":["hunter2"]}})");
  CHECK(clean.value() == R"({"publishers":[{}],"subscriptions":{}})");
}

TEST_CASE("scrubbing fails like the decoder if a subscription in the broker stats is not an object") {
  CHECK(recording::scrub(Endpoint::kSegmentStats, R"({"subscriptions":{"s":1}})").has_error());
  CHECK(recording::scrub(Endpoint::kSegmentStats, R"({"subscriptions":{"s":[]}})").has_error());
  CHECK(recording::scrub(Endpoint::kSegmentStats, R"({"subscriptions":{"s":null}})").has_value());
}

TEST_CASE("a subscription that is named like a field is kept") {
  const std::string name = GENERATE("metadata", "address", "subscriptions");
  const std::string stats = R"({"subscriptions":{")" + name + R"(":{"msgBacklog":7}}})";
  CHECK(recording::scrub(Endpoint::kStats, stats).value() == stats);
}

TEST_CASE("of the metadata store's URL, only its kind is kept") {
  const std::string url = GENERATE("rocksdb:///data/hunter2", "zk:user:hunter2@zk-1:2181", "hunter2", "");
  const std::string configuration = R"({"metadataStoreUrl":")" + url + R"("})";
  const std::string clean = recording::scrub(Endpoint::kRuntimeConfiguration, configuration).value();
  CHECK(clean.find("hunter2") == std::string::npos);
  auto replayed = pulsar::decode_runtime_configuration(clean).value();
  const auto original = pulsar::decode_runtime_configuration(configuration).value();
  replayed.metadata_store_id = original.metadata_store_id;  // a hash of the whole URL, which no replay needs
  CHECK(replayed == original);
}

TEST_CASE("a bookie's metrics keep only the decoded samples and labels") {
  const auto scrubbed = [](const char* page) { return recording::scrub(Endpoint::kBookieMetrics, page).value(); };
  CHECK(
      scrubbed("# hunter2\njvm_info{args=\"hunter2\"} 1\nbookie_WRITE_BYTES{pod=\"hunter2\",ledgerDir=\"/d\"} 7.0\n") ==
      R"("bookie_WRITE_BYTES{ledgerDir=\"/d\"} 7\n")");
  CHECK(scrubbed("bookie_hunter2 1\n") == R"("bookie_other 0\n")");
}

TEST_CASE("a response that a replay does not read is not kept") {
  CHECK(recording::scrub(Endpoint::kOther, R"({"storageSize":"hunter2"})").value() == "null");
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
      R"("brokerDeduplicationEnabled":"true","topicLevelPoliciesEnabled":"true","systemTopicEnabled":"false",)"
      R"("backlogQuotaDefaultLimitBytes":"8","backlogQuotaDefaultLimitSecond":"9",)"
      R"("backlogQuotaDefaultRetentionPolicy":"consumer_backlog_eviction","replicatorPrefix":"geo",)"
      R"("messageExpiryCheckIntervalInMinutes":"10","subscriptionExpiryCheckIntervalInMinutes":"11",)"
      R"("additionalSystemCursorNames":"[auditor]"})";
  const auto valid = pulsar::decode_runtime_configuration(text).value();
  REQUIRE(valid.compaction_threshold_bytes == 6);
  REQUIRE(valid.deduplicates == true);
  REQUIRE(valid.has_topic_policies == false);
  REQUIRE(valid.message_expiry_check_minutes == 10);
  REQUIRE(valid.subscription_expiration_check_minutes == 11);
  REQUIRE(valid.cursor_names.system.size() == 1);
  const auto clean = recording::scrub(Endpoint::kRuntimeConfiguration, text);
  REQUIRE(clean.has_value());
  CHECK(pulsar::decode_runtime_configuration(*clean).value() == valid);
}

}  // namespace scrub_test
