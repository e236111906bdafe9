#include "config/add_rules.h"
#include "config/rule_list.h"
#include "support/catch.h"
#include "unit/config/strict.h"

namespace rules_test {

using namespace tidemark;
using namespace std::chrono_literals;
using config::Authority;

constexpr const char* kUrl = "http://broker:8080";
constexpr const char* kOrders = "persistent://acme/shop/orders";
constexpr Duration kDay = 24h;

config::Settings settings_with(const std::string& sections, const std::string& cluster_keys = "") {
  return testing::load_text("clusters: [{url: 'http://broker:8080', " + cluster_keys + "}]\n" + sections, "test")
      .value();
}

config::Settings combined(config::Settings own, const std::vector<config::RuleSource>& sources,
                          const std::vector<std::string>& options = {}) {
  NamespaceSelection namespaces = own.clusters.front().namespaces;  // a copy, because an option replaces all of `own`
  config::add_rules(sources, options, own, namespaces);
  own.clusters.front().namespaces = namespaces;
  return own;
}

TEST_CASE("a rule list restores the rules in their order, and has no other key") {
  std::string silences = "silences:\n";
  for (int i = 0; i < 25; ++i) silences += "  - {subscription: 'job-" + std::to_string(i) + "', reason: 'a=b'}\n";
  const config::Settings daemon = settings_with(
      silences + "detect: {abandoned_after: 35d1s, overrides: [{group: 'web-*', abandoned_after: 1h}]}\n" +
          "owners: [{consumer: role=billing, owner: finance}]\norigins: [{pattern: '^x', origin: batch_job}]\n",
      "tenant: acme, shards: 3, shard: '2', namespaces: {exclude: [acme/legal]}, auth: {token_file: /secret}");
  const config::RuleList list = config::list_rules(daemon, daemon.clusters.front());
  for (const std::string& rule : list) CHECK(rule.find("secret") == std::string::npos);

  const config::Settings read = config::parse_rules(list, kUrl).value();
  CHECK(read.silences == daemon.silences);
  CHECK(read.owners == daemon.owners);
  CHECK(read.origins == daemon.origins);
  CHECK(read.detect.overrides == daemon.detect.overrides);
  CHECK(read.detect.abandoned_after == 35 * kDay + 1s);
  config::Cluster expected = daemon.clusters.front();
  expected.auth = {};
  CHECK(read.clusters.front() == expected);
  CHECK(config::parse_rules(config::without_owner_rules(list), kUrl).value().owners.empty());
}

TEST_CASE("a rule list cannot set another key, and an unknown rule is not ignored") {
  for (const char* rule :
       {"clusters.0.url=http://other", "restore.prometheus_url=http://other", "silences.0.colour=red",
        "silences.7.reason=gap", "silences.0.reason=no selector", "detect.abandoned_after=0s"}) {
    INFO(rule);
    CHECK(config::parse_rules({rule}, kUrl).has_error());
  }
}

TEST_CASE("any source lengthens the general threshold, but only a named one shortens it") {
  const config::Settings plain = settings_with("");
  const config::Settings brief = settings_with("detect: {abandoned_after: 1d}");
  const config::Settings patient = settings_with("detect: {abandoned_after: 35d}");
  const auto threshold = [](const config::Settings& settings) { return settings.detect.abandoned_after; };
  CHECK(threshold(combined(plain, {{&brief, Authority::kFound}})) == 8 * kDay);
  CHECK(threshold(combined(plain, {{&brief, Authority::kNamed}})) == kDay);
  CHECK(threshold(combined(brief, {{&brief, Authority::kFound}})) == kDay);
  CHECK(threshold(combined(plain, {{&patient, Authority::kUnproven}})) == 35 * kDay);
  CHECK(threshold(combined(patient, {{&brief, Authority::kNamed}})) == 35 * kDay);
  CHECK(threshold(combined(plain, {{&brief, Authority::kNamed}, {&plain, Authority::kNamed}})) == 8 * kDay);
  CHECK(threshold(combined(brief, {{.rules = &plain, .is_config_file = true}})) == kDay);
  CHECK(threshold(combined(plain, {{&patient, Authority::kNamed}}, {"detect.abandoned_after=1m"})) == 1min);
}

TEST_CASE("the longest override of all sources applies") {
  const auto with_overrides = [](const std::string& job, const std::string& others) {
    return settings_with("detect: {overrides: [{subscription: job, abandoned_after: " + job +
                         "}, {namespace: acme/shop, abandoned_after: " + others + "}]}");
  };
  const config::Settings plain = settings_with("");
  const config::Settings brief = with_overrides("1h", "20d");
  const config::Settings patient = with_overrides("40d", "2h");
  const auto of_job = [](const config::Settings& all) { return all.detect.effective_abandoned_after(kOrders, "job"); };
  CHECK(of_job(combined(plain, {{&brief, Authority::kNamed}})) == 1h);
  CHECK(of_job(combined(plain, {{&brief, Authority::kFound}})) == 8 * kDay);
  CHECK(of_job(combined(brief, {{&brief, Authority::kFound}})) == 1h);
  CHECK(of_job(combined(plain, {{&brief, Authority::kFound}}, {"detect.abandoned_after=1m"})) == 1h);
  const config::Settings both = combined(brief, {{&patient, Authority::kFound}});
  CHECK(of_job(both) == 40 * kDay);
  CHECK(both.detect.effective_abandoned_after(kOrders, "other") == 20 * kDay);
}

TEST_CASE("silences and exclusions add up, and an unproven source adds nothing else") {
  const config::Settings own =
      settings_with("silences: [{subscription: a, reason: r}]", "namespaces: {include: ['acme/.*']}");
  const config::Settings daemon =
      settings_with("silences: [{subscription: b, reason: r}]\nowners: [{topic: t, owner: o}]",
                    "namespaces: {include: ['.*/s.*'], exclude: [acme/secret]}");
  const config::Settings trusted = combined(own, {{&daemon, Authority::kFound}, {&daemon, Authority::kFound}});
  const config::Settings unproven = combined(own, {{&daemon, Authority::kUnproven}});
  for (const config::Settings* settings : {&trusted, &unproven}) {
    CHECK(settings->silences.size() == 2);
    const NamespaceSelection& namespaces = settings->clusters.front().namespaces;
    CHECK(namespaces.contains("acme/shop"));
    CHECK_FALSE(namespaces.contains("acme/secret"));
    CHECK_FALSE(namespaces.contains("other/shop"));
    CHECK(namespaces.contains("acme/web") == (settings == &unproven));
    CHECK(settings->owners.empty() == (settings == &unproven));
  }
}

}  // namespace rules_test
