#include <set>

#include "unit/builders/cluster_builder.h"

namespace policy_audit_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Retention;

namespace {

using Causes = std::set<std::string>;

Causes causes(ClusterBuilder& cluster) {
  static TimeMs now = kStart;
  Causes found;
  for (const auto& finding : findings_of(cluster.poll(now += kMinute), "policy_audit")) {
    CHECK(finding.level == model::Level::kNamespace);
    CHECK(finding.severity == model::Severity::kInfo);
    CHECK(finding.subject == "acme/shop");
    found.insert(std::string(name_of(finding.cause)));
  }
  return found;
}

model::BacklogQuota quota(std::optional<std::int64_t> bytes, std::optional<std::int64_t> seconds) {
  model::BacklogQuota result;
  result.size_configured = result.age_configured = true;
  result.bytes = bytes;
  result.seconds = seconds;
  return result;
}

// Returns a cluster with known broker defaults and a backlog quota.
ClusterBuilder valid_policies() {
  ClusterBuilder cluster;
  cluster.snapshot.defaults.retention = Retention{.minutes = 0, .megabytes = 0};
  cluster.snapshot.defaults.ttl_seconds = 0;
  cluster.snapshot.defaults.expiration_minutes = 0;
  cluster.snapshot.defaults.quota = quota(1 << 30, std::nullopt);
  return cluster;
}

}  // namespace

TEST_CASE("policy_audit accepts valid policies") {
  auto cluster = valid_policies();
  CHECK(causes(cluster).empty());
  cluster.ns.retention = Retention{.minutes = 60, .megabytes = -1};
  CHECK(causes(cluster).empty());
  cluster.ns.retention = Retention{.minutes = -1, .megabytes = 1000};
  CHECK(causes(cluster).empty());
}

TEST_CASE("policy_audit reports unlimited retention, and retention in which only one limit is zero") {
  auto cluster = valid_policies();
  cluster.ns.retention = Retention{.minutes = -1, .megabytes = -1};
  CHECK(causes(cluster) == Causes{"infinite_retention"});
  for (const auto pair : {Retention{.minutes = 0, .megabytes = 100}, Retention{.minutes = 60, .megabytes = 0},
                          Retention{.minutes = 0, .megabytes = -1}, Retention{.minutes = -1, .megabytes = 0}}) {
    cluster.ns.retention = pair;
    CHECK(causes(cluster) == Causes{"invalid_retention_pair"});
  }
  cluster.ns.retention.reset();
  CHECK(causes(cluster).empty());
  cluster.snapshot.defaults.retention = Retention{.minutes = -1, .megabytes = -1};
  CHECK(causes(cluster) == Causes{"infinite_retention"});
}

TEST_CASE("policy_audit reports an unbounded backlog") {
  auto cluster = valid_policies();
  cluster.snapshot.defaults.quota = quota(std::nullopt, std::nullopt);
  CHECK(causes(cluster) == Causes{"unbounded_backlog"});
  SECTION("a TTL is set") {
    cluster.ns.ttl_seconds = 3600;
    CHECK(causes(cluster).empty());
    cluster.ns.ttl_seconds = 0;
    cluster.snapshot.defaults.ttl_seconds = 3600;
    CHECK(causes(cluster) == Causes{"unbounded_backlog"});
  }
  SECTION("expiration is set") {
    cluster.ns.expiration_minutes = 1440;
    CHECK(causes(cluster).empty());
  }
  SECTION("a namespace quota is set") {
    cluster.ns.quota = quota(/*bytes=*/1000, std::nullopt);
    CHECK(causes(cluster).empty());
  }
  SECTION("the quota is unknown") {
    cluster.snapshot.defaults.quota.reset();
    CHECK(causes(cluster).empty());
  }
}

TEST_CASE("policy_audit reports an age quota that is not precise") {
  auto cluster = valid_policies();
  cluster.ns.quota = quota(std::nullopt, /*seconds=*/3600);
  CHECK(causes(cluster) == Causes{"approximate_age_quota"});
  cluster.snapshot.defaults.precise_age_quota = true;
  CHECK(causes(cluster).empty());
}

TEST_CASE("policy_audit reports unknown broker defaults") {
  ClusterBuilder cluster;
  CHECK(causes(cluster) == Causes{"broker_default_unknown"});
  cluster.ns.ttl_seconds = 0;
  CHECK(causes(cluster).empty());
  cluster.ns.retention.reset();
  CHECK(causes(cluster) == Causes{"broker_default_unknown"});
  SECTION("deleted namespaces and unread policies are skipped") {
    cluster.ns.deleted = true;
    CHECK(causes(cluster).empty());
    cluster.ns.deleted = false;
    cluster.ns.policies_known = false;
    CHECK(causes(cluster).empty());
  }
}

}  // namespace policy_audit_test
