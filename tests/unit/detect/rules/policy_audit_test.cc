#include <set>

#include "unit/detect/rules/topic_bench.h"

namespace policy_audit_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Retention;

namespace {

using Causes = std::set<std::string>;

Causes causes(TopicBench& bench) {
  static TimeMs now = kStart;
  Causes found;
  for (const auto& finding : findings_of(bench.poll(now += kMinute), "policy_audit")) {
    CHECK(finding.level == model::Level::kNamespace);
    CHECK(finding.severity == model::Severity::kInfo);
    CHECK(finding.subject == "acme/shop");
    found.insert(fact<std::string>(finding, "cause").value());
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

// Returns a fixture with known broker defaults and a backlog quota.
TopicBench valid_policies() {
  TopicBench bench;
  bench.snapshot.defaults.retention = Retention{0, 0};
  bench.snapshot.defaults.ttl_seconds = 0;
  bench.snapshot.defaults.expiration_minutes = 0;
  bench.snapshot.defaults.quota = quota(1 << 30, std::nullopt);
  return bench;
}

}  // namespace

TEST_CASE("policy_audit accepts valid policies") {
  auto bench = valid_policies();
  CHECK(causes(bench).empty());
  bench.ns.retention = Retention{60, -1};
  CHECK(causes(bench).empty());
  bench.ns.retention = Retention{-1, 1000};
  CHECK(causes(bench).empty());
}

TEST_CASE("policy_audit reports unlimited retention and a single zero limit") {
  auto bench = valid_policies();
  bench.ns.retention = Retention{-1, -1};
  CHECK(causes(bench) == Causes{"infinite_retention"});
  for (const auto pair : {Retention{0, 100}, Retention{60, 0}, Retention{0, -1}, Retention{-1, 0}}) {
    bench.ns.retention = pair;
    CHECK(causes(bench) == Causes{"invalid_retention_pair"});
  }
  bench.ns.retention.reset();
  CHECK(causes(bench).empty());
  bench.snapshot.defaults.retention = Retention{-1, -1};
  CHECK(causes(bench) == Causes{"infinite_retention"});
}

TEST_CASE("policy_audit reports an unbounded backlog") {
  auto bench = valid_policies();
  bench.snapshot.defaults.quota = quota(std::nullopt, std::nullopt);
  CHECK(causes(bench) == Causes{"unbounded_backlog"});
  SECTION("a TTL is set") {
    bench.ns.ttl_seconds = 3600;
    CHECK(causes(bench).empty());
    bench.ns.ttl_seconds = 0;
    bench.snapshot.defaults.ttl_seconds = 3600;
    CHECK(causes(bench) == Causes{"unbounded_backlog"});
  }
  SECTION("expiration is set") {
    bench.ns.expiration_minutes = 1440;
    CHECK(causes(bench).empty());
  }
  SECTION("a namespace quota is set") {
    bench.ns.quota = quota(1000, std::nullopt);
    CHECK(causes(bench).empty());
  }
  SECTION("the quota is unknown") {
    bench.snapshot.defaults.quota.reset();
    CHECK(causes(bench).empty());
  }
}

TEST_CASE("policy_audit reports an age quota that is not precise") {
  auto bench = valid_policies();
  bench.ns.quota = quota(std::nullopt, 3600);
  CHECK(causes(bench) == Causes{"approximate_age_quota"});
  bench.snapshot.defaults.precise_age_quota = true;
  CHECK(causes(bench).empty());
}

TEST_CASE("policy_audit reports unknown broker defaults") {
  TopicBench bench;
  CHECK(causes(bench) == Causes{"broker_default_unknown"});
  bench.ns.ttl_seconds = 0;
  CHECK(causes(bench).empty());
  bench.ns.retention.reset();
  CHECK(causes(bench) == Causes{"broker_default_unknown"});
  SECTION("deleted namespaces and unread policies are skipped") {
    bench.ns.deleted = true;
    CHECK(causes(bench).empty());
    bench.ns.deleted = false;
    bench.ns.policies_known = false;
    CHECK(causes(bench).empty());
  }
}

}  // namespace policy_audit_test
