#include "model/policies.h"

#include "support/catch.h"

namespace policies_test {

using namespace tidemark::model;

namespace {

struct Fixture {
  Snapshot snapshot;
  TopicView topic;
  NamespaceView* ns;
  TopicPolicies* own;

  Fixture() {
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
  Fixture fixture;
  CHECK_FALSE(retention_of(fixture.snapshot, fixture.topic).value);
  CHECK(retention_of(fixture.snapshot, fixture.topic).source == PolicySource::kUnknown);
  fixture.snapshot.defaults.retention = Retention{60, 100};
  CHECK(retention_of(fixture.snapshot, fixture.topic).value == Retention{60, 100});
  CHECK(retention_of(fixture.snapshot, fixture.topic).source == PolicySource::kBroker);
  fixture.ns->retention = Retention{0, 0};
  CHECK(retention_of(fixture.snapshot, fixture.topic).value == Retention{0, 0});
  CHECK(retention_of(fixture.snapshot, fixture.topic).source == PolicySource::kNamespace);
  fixture.own->retention = Retention{-1, -1};
  CHECK(retention_of(fixture.snapshot, fixture.topic).value == Retention{-1, -1});
  CHECK(retention_of(fixture.snapshot, fixture.topic).source == PolicySource::kTopic);
}

TEST_CASE("broker defaults are not applied while namespace policies are unknown") {
  Fixture fixture;
  fixture.ns->policies_known = false;
  fixture.snapshot.defaults.ttl_seconds = 60;
  CHECK_FALSE(ttl_seconds_of(fixture.snapshot, fixture.topic).value);
  fixture.own->ttl_seconds = 30;
  CHECK(ttl_seconds_of(fixture.snapshot, fixture.topic).value == 30);
}

TEST_CASE("a namespace value of zero overrides the broker default") {
  Fixture fixture;
  fixture.snapshot.defaults.ttl_seconds = 60;
  CHECK(ttl_seconds_of(fixture.snapshot, fixture.topic).value == 60);
  fixture.ns->ttl_seconds = 0;
  CHECK(ttl_seconds_of(fixture.snapshot, fixture.topic).value == 0);
  fixture.ns->ttl_seconds = -1;
  CHECK(ttl_seconds_of(fixture.snapshot, fixture.topic).value == 0);
  fixture.snapshot.defaults.compaction_threshold_bytes = 100;
  CHECK(compaction_threshold_of(fixture.snapshot, fixture.topic).value == 100);
  fixture.ns->compaction_threshold_bytes = 0;
  CHECK(compaction_threshold_of(fixture.snapshot, fixture.topic).value == 0);
}

TEST_CASE("size and age quotas are inherited independently") {
  Fixture fixture;
  fixture.snapshot.defaults.quota = by_size(1000);
  fixture.ns->quota = by_age(60);
  auto quota = quota_of(fixture.snapshot, fixture.topic);
  CHECK(quota.limits.bytes == 1000);
  CHECK(quota.limits.evicts_by_size);
  CHECK(quota.limits.seconds == 60);
  CHECK_FALSE(quota.limits.evicts_by_age);
  CHECK(quota.size_source == PolicySource::kBroker);
  CHECK(quota.age_source == PolicySource::kNamespace);
  fixture.own->quota = by_size(5);
  quota = quota_of(fixture.snapshot, fixture.topic);
  CHECK(quota.limits.bytes == 5);
  CHECK(quota.size_source == PolicySource::kTopic);
}

TEST_CASE("topic stats reveal topic-level quotas") {
  Fixture fixture;
  fixture.snapshot.defaults.quota = by_size(1000);
  fixture.ns->quota = by_age(60);
  fixture.topic.stats_at_ms = 10;
  const auto quota = [&] { return quota_of(fixture.snapshot, fixture.topic); };

  fixture.topic.quota_bytes = 1000;
  fixture.topic.quota_seconds = 60;
  CHECK(quota().size_source == PolicySource::kBroker);
  CHECK(quota().age_source == PolicySource::kNamespace);

  fixture.topic.quota_bytes = 5000;
  fixture.topic.quota_seconds = -1;
  CHECK(quota().limits.bytes == 5000);
  CHECK(quota().limits.evicts_by_size);
  CHECK(quota().size_source == PolicySource::kTopic);
  CHECK_FALSE(quota().limits.seconds);
  CHECK(quota().age_source == PolicySource::kTopic);

  fixture.ns->quota_since_ms = 11;  // the namespace quota changed after the stats were read
  CHECK(quota().limits.bytes == 1000);
  CHECK(quota().limits.seconds == 60);

  fixture.ns->policies_known = false;  // the eviction policy is now unknown
  fixture.ns->quota_since_ms = 0;
  CHECK(quota().size_source == PolicySource::kUnknown);
  CHECK_FALSE(quota().limits.bytes);
}

TEST_CASE("a namespace expiration of 0 selects the broker default up to Pulsar 2.8.0") {
  Fixture fixture;
  fixture.ns->expiration_minutes = 0;
  fixture.snapshot.defaults.expiration_minutes = 1440;
  const auto expiration = [&](const char* version) {
    fixture.snapshot.version = version;
    return expiration_minutes_of(fixture.snapshot, *fixture.ns);
  };
  CHECK(expiration("2.8.0").value == 1440);
  CHECK(expiration("2.8.0").source == PolicySource::kBroker);
  CHECK(expiration("2.8.1").value == 0);
  CHECK(expiration("2.8.1").source == PolicySource::kNamespace);
  CHECK(expiration("").value == 0);
  fixture.ns->expiration_minutes = -1;
  CHECK(expiration("4.0.7").value == 0);
  fixture.ns->expiration_minutes.reset();
  CHECK(expiration("4.0.7").value == 1440);
  fixture.snapshot.defaults.expiration_minutes.reset();
  CHECK_FALSE(expiration("4.0.7").value);
}

TEST_CASE("a topic load restarts subscription expiration only on some versions") {
  for (const auto* version : {"3.2.4", "3.3.1", "4.0.7", "4.2.4"}) CHECK(load_restarts_expiration(version));
  for (const auto* version : {"2.10.5", "3.0.7", "3.2.3", "3.3.0", "5.0.1", ""}) {
    CHECK_FALSE(load_restarts_expiration(version));
  }
}

}  // namespace policies_test
