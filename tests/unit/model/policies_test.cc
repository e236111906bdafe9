#include "model/policies.h"

#include "support/catch.h"

namespace policies_test {

using namespace tidemark::model;

namespace {

struct Bench {
  Snapshot snapshot;
  TopicView topic;
  NamespaceView* ns;
  TopicPolicies* own;

  Bench() {
    topic.name = "persistent://a/b/t-partition-3";
    topic.ns = "a/b";
    own = &snapshot.topic_policies["persistent://a/b/t"];
    ns = &snapshot.namespaces["a/b"];
    ns->policies_known = true;
  }
};

BacklogQuota by_size(std::int64_t bytes) {
  BacklogQuota quota;
  quota.size_configured = true;
  quota.bytes = bytes;
  quota.evicts_by_size = true;
  return quota;
}

BacklogQuota by_age(std::int64_t seconds) {
  BacklogQuota quota;
  quota.age_configured = true;
  quota.seconds = seconds;
  return quota;
}

}  // namespace

TEST_CASE("topic policies override namespace policies and broker defaults") {
  Bench bench;
  CHECK_FALSE(retention_of(bench.snapshot, bench.topic).value);
  CHECK(retention_of(bench.snapshot, bench.topic).source == PolicySource::kUnknown);
  bench.snapshot.defaults.retention = Retention{60, 100};
  CHECK(retention_of(bench.snapshot, bench.topic).value == Retention{60, 100});
  CHECK(retention_of(bench.snapshot, bench.topic).source == PolicySource::kBroker);
  bench.ns->retention = Retention{0, 0};
  CHECK(retention_of(bench.snapshot, bench.topic).value == Retention{0, 0});
  CHECK(retention_of(bench.snapshot, bench.topic).source == PolicySource::kNamespace);
  bench.own->retention = Retention{-1, -1};
  CHECK(retention_of(bench.snapshot, bench.topic).value == Retention{-1, -1});
  CHECK(retention_of(bench.snapshot, bench.topic).source == PolicySource::kTopic);
}

TEST_CASE("broker defaults are not applied while namespace policies are unknown") {
  Bench bench;
  bench.ns->policies_known = false;
  bench.snapshot.defaults.ttl_seconds = 60;
  CHECK_FALSE(ttl_seconds_of(bench.snapshot, bench.topic).value);
  bench.own->ttl_seconds = 30;
  CHECK(ttl_seconds_of(bench.snapshot, bench.topic).value == 30);
}

TEST_CASE("a namespace value of zero overrides the broker default") {
  Bench bench;
  bench.snapshot.defaults.ttl_seconds = 60;
  CHECK(ttl_seconds_of(bench.snapshot, bench.topic).value == 60);
  bench.ns->ttl_seconds = 0;
  CHECK(ttl_seconds_of(bench.snapshot, bench.topic).value == 0);
  bench.ns->ttl_seconds = -1;
  CHECK(ttl_seconds_of(bench.snapshot, bench.topic).value == 0);
  bench.snapshot.defaults.compaction_threshold_bytes = 100;
  CHECK(compaction_threshold_of(bench.snapshot, bench.topic).value == 100);
  bench.ns->compaction_threshold_bytes = 0;
  CHECK(compaction_threshold_of(bench.snapshot, bench.topic).value == 0);
}

TEST_CASE("size and age quotas are inherited independently") {
  Bench bench;
  bench.snapshot.defaults.quota = by_size(1000);
  bench.ns->quota = by_age(60);
  auto quota = quota_of(bench.snapshot, bench.topic);
  CHECK(quota.limits.bytes == 1000);
  CHECK(quota.limits.evicts_by_size);
  CHECK(quota.limits.seconds == 60);
  CHECK_FALSE(quota.limits.evicts_by_age);
  CHECK(quota.size_source == PolicySource::kBroker);
  CHECK(quota.age_source == PolicySource::kNamespace);
  bench.own->quota = by_size(5);
  quota = quota_of(bench.snapshot, bench.topic);
  CHECK(quota.limits.bytes == 5);
  CHECK(quota.size_source == PolicySource::kTopic);
}

TEST_CASE("topic stats reveal topic-level quotas") {
  Bench bench;
  bench.snapshot.defaults.quota = by_size(1000);
  bench.ns->quota = by_age(60);
  bench.topic.stats_at_ms = 10;
  const auto quota = [&] { return quota_of(bench.snapshot, bench.topic); };

  bench.topic.quota_bytes = 1000;
  bench.topic.quota_seconds = 60;
  CHECK(quota().size_source == PolicySource::kBroker);
  CHECK(quota().age_source == PolicySource::kNamespace);

  bench.topic.quota_bytes = 5000;
  bench.topic.quota_seconds = -1;
  CHECK(quota().limits.bytes == 5000);
  CHECK(quota().limits.evicts_by_size);
  CHECK(quota().size_source == PolicySource::kTopic);
  CHECK_FALSE(quota().limits.seconds);
  CHECK(quota().age_source == PolicySource::kTopic);

  bench.ns->quota_since_ms = 11;  // the namespace quota changed after the stats were read
  CHECK(quota().limits.bytes == 1000);
  CHECK(quota().limits.seconds == 60);

  bench.ns->policies_known = false;  // the eviction policy is now unknown
  bench.ns->quota_since_ms = 0;
  CHECK(quota().size_source == PolicySource::kUnknown);
  CHECK_FALSE(quota().limits.bytes);
}

TEST_CASE("a namespace expiration of 0 selects the broker default up to Pulsar 2.8.0") {
  Bench bench;
  bench.ns->expiration_minutes = 0;
  bench.snapshot.defaults.expiration_minutes = 1440;
  const auto expiration = [&](const char* version) {
    bench.snapshot.version = version;
    return expiration_minutes_of(bench.snapshot, *bench.ns);
  };
  CHECK(expiration("2.8.0").value == 1440);
  CHECK(expiration("2.8.0").source == PolicySource::kBroker);
  CHECK(expiration("2.8.1").value == 0);
  CHECK(expiration("2.8.1").source == PolicySource::kNamespace);
  CHECK(expiration("").value == 0);
  bench.ns->expiration_minutes = -1;
  CHECK(expiration("4.0.7").value == 0);
  bench.ns->expiration_minutes.reset();
  CHECK(expiration("4.0.7").value == 1440);
  bench.snapshot.defaults.expiration_minutes.reset();
  CHECK_FALSE(expiration("4.0.7").value);
}

TEST_CASE("a topic load restarts subscription expiration only on some versions") {
  for (const auto* version : {"3.2.4", "3.3.1", "4.0.7", "4.2.4"}) CHECK(load_restarts_expiration(version));
  for (const auto* version : {"2.10.5", "3.0.7", "3.2.3", "3.3.0", "5.0.1", ""}) {
    CHECK_FALSE(load_restarts_expiration(version));
  }
}

}  // namespace policies_test
