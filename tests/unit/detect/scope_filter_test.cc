#include "detect/scope_filter.h"

#include <map>
#include <set>
#include <string>
#include <vector>

#include "detect/rules/registry.h"
#include "support/catch.h"

namespace scope_filter_test {

using namespace tidemark;
using model::DeploymentMode;
using model::MonitoringScope;

namespace {

const std::vector<std::string> kNamespaces{"acme/a", "acme/b", "acme/c", "acme/d", "acme/e"};

// Returns findings at each level, as an instance that monitors the whole cluster would report them.
std::vector<model::Finding> all_findings() {
  std::vector<model::Finding> all;
  model::Measurements measurements;
  const auto output = [&](const char* rule) { return detect::RuleOutput{*detect::find_rule(rule), all, measurements}; };
  for (const auto& ns : kNamespaces) {
    for (const auto* rule :
         {"policy_audit", "expiration_legacy_zero", "expiration_unset", "expiration_ineffective", "ttl_retention"}) {
      output(rule).add_namespace(ns);
    }
    output("held_without_cursor").add("persistent://" + ns + "/x");
  }
  output("bookie_read_only").add("bookie-0:8000");
  output("writable_bookies_low").add("blue");
  output("disk_growth_flat_traffic").add("blue");
  return all;
}

std::string key_of(const model::Finding& finding) { return finding.rule + " " + finding.subject; }

// Counts how many instances report each finding.
std::map<std::string, int> reported_by(const std::vector<MonitoringScope>& scopes) {
  std::map<std::string, int> reported;
  for (const auto& share : scopes) {
    auto findings = all_findings();
    detect::filter_by_scope(share, findings);
    for (const auto& finding : findings) {
      const bool whole = finding.details.empty();
      CHECK(whole == (finding.subject.find('(') == std::string::npos));
      ++reported[key_of(finding)];
    }
  }
  return reported;
}

}  // namespace

TEST_CASE("a single instance reports all findings") {
  const auto reported = reported_by({MonitoringScope{}});
  CHECK(reported.size() == all_findings().size());
}

TEST_CASE("shards report each finding once") {
  const auto reported = reported_by({{.mode = DeploymentMode::kCluster, .shard = {.index = 0, .count = 3}},
                                     {.mode = DeploymentMode::kCluster, .shard = {.index = 1, .count = 3}},
                                     {.mode = DeploymentMode::kCluster, .shard = {.index = 2, .count = 3}}});
  std::set<std::string> expected{"bookie_read_only bookie-0:8000", "writable_bookies_low blue"};
  for (const auto& ns : kNamespaces) {
    for (const auto* rule :
         {"policy_audit", "expiration_legacy_zero", "expiration_unset", "expiration_ineffective", "ttl_retention"}) {
      expected.insert(std::string(rule) + " " + ns);
    }
  }
  for (const auto& key : expected) {
    INFO(key);
    REQUIRE(reported.contains(key));
    CHECK(reported.at(key) == 1);
  }
}

TEST_CASE("disk growth is reported once in each deployment") {
  CHECK(reported_by({MonitoringScope{}}).contains("disk_growth_flat_traffic blue"));
  const auto shards = reported_by({{.mode = DeploymentMode::kCluster, .shard = {.index = 0, .count = 2}},
                                   {.mode = DeploymentMode::kCluster, .shard = {.index = 1, .count = 2}}});
  CHECK(shards.at("disk_growth_flat_traffic blue") == 1);
  const auto sidecars = reported_by(
      {{.mode = DeploymentMode::kSidecar, .broker = "b0:8080"}, {.mode = DeploymentMode::kSidecarCompanion}});
  CHECK(sidecars.at("disk_growth_flat_traffic blue") == 1);
}

TEST_CASE("the sidecar companion reports cluster-wide findings, and each sidecar those of its own broker") {
  const auto reported = reported_by({{.mode = DeploymentMode::kSidecar, .broker = "b0:8080"},
                                     {.mode = DeploymentMode::kSidecar, .broker = "b1:8080"},
                                     {.mode = DeploymentMode::kSidecarCompanion}});
  for (const auto* key :
       {"bookie_read_only bookie-0:8000", "writable_bookies_low blue", "policy_audit acme/a",
        "expiration_legacy_zero acme/a", "expiration_unset acme/a (on b0:8080)", "expiration_unset acme/a (on b1:8080)",
        "expiration_unset acme/a (not loaded)", "ttl_retention acme/a (on b1:8080)"}) {
    INFO(key);
    REQUIRE(reported.contains(key));
    CHECK(reported.at(key) == 1);
  }
  CHECK_FALSE(reported.contains("expiration_unset acme/a"));
}

}  // namespace scope_filter_test
