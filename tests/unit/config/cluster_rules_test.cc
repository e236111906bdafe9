#include "config/cluster_rules.h"

#include <optional>
#include <string>
#include <vector>

#include "config/rule_list.h"
#include "support/catch.h"
#include "unit/config/strict.h"

namespace cluster_rules_test {
namespace {

using namespace tidemark;
using std::chrono::days;
using Reasons = std::vector<std::string>;

constexpr const char* kOrders = "persistent://acme/shop/orders";

config::Settings two_clusters() {
  return testing::load_text(R"(
clusters: [{name: prod, url: 'http://a:8080'}, {name: staging, url: 'http://b:8080'}]
silences:
  - {subscription: a, reason: everywhere}
  - {cluster: prod, subscription: b, reason: prod}
  - {cluster: staging, reason: all of staging}
  - {cluster: prod, rule: lagging, reason: muted}
detect:
  overrides:
    - {cluster: prod, subscription: monthly, abandoned_after: 35d}
    - {cluster: staging, abandoned_after: 1d}
)",
                            "test")
      .value();
}

Reasons reasons_in(const config::Settings& settings) {
  Reasons reasons;
  for (const config::Silence& silence : settings.silences) reasons.push_back(silence.reason);
  return reasons;
}

}  // namespace

TEST_CASE("a silence or an override with a cluster applies only there") {
  const config::Settings prod = config::with_rules_for_cluster(two_clusters(), "prod");
  CHECK(reasons_in(prod) == Reasons{"everywhere", "prod", "muted"});
  CHECK(prod.silences.back().selector.empty());  // so that it also mutes a finding about a bookie
  CHECK(prod.detect.effective_abandoned_after(kOrders, "monthly") == days{35});
  CHECK(prod.detect.effective_abandoned_after(kOrders, "other") == days{8});

  const config::Settings staging = config::with_rules_for_cluster(two_clusters(), "staging");
  CHECK(reasons_in(staging) == Reasons{"everywhere", "all of staging"});
  CHECK(staging.silences.back().selector.matches(kOrders, "other"));
  CHECK(staging.detect.effective_abandoned_after(kOrders, "monthly") == days{1});
}

TEST_CASE("a cluster without a configured name gets the entries that protect, and no others") {
  const std::string name = GENERATE("", "standalone");
  const config::Settings unknown = config::with_rules_for_cluster(two_clusters(), name);
  CHECK(reasons_in(unknown) == Reasons{"everywhere", "prod", "all of staging"});
  CHECK(unknown.detect.effective_abandoned_after(kOrders, "monthly") == days{35});
  CHECK(unknown.detect.effective_abandoned_after(kOrders, "other") == days{8});
}

TEST_CASE("a daemon's rules for one cluster hold for a command that has another name for the cluster") {
  const config::Settings daemon = two_clusters();
  config::Settings command =
      config::parse_rules(config::list_rules(daemon, daemon.clusters.back()), "http://b:8080").value();
  command.clusters.front().name = "prod";
  command = config::with_rules_for_cluster(command, "prod");
  CHECK(reasons_in(command) == Reasons{"everywhere", "all of staging"});
  CHECK(command.detect.effective_abandoned_after(kOrders, "monthly") == days{1});
}

}  // namespace cluster_rules_test
