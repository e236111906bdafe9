// Tests for subscription owners and silences.
#include "detector/naming/silences.h"
#include "support/catch.h"
#include "unit/builders/cluster_builder.h"
#include "unit/builders/selectors.h"

namespace owners_and_silences_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Severity;
using model::State;

namespace {

constexpr TimeMs kNow = kStart + 20 * kDay;
constexpr TimeMs kTwentyDaysAgo = kStart;

const model::Finding& finding_on(const results::Evaluation& evaluation, std::string_view cursor) {
  for (const auto& finding : evaluation.findings) {
    if (finding.cursor == cursor) return finding;
  }
  throw std::runtime_error("no finding on " + std::string(cursor));
}

std::optional<std::string> text_in(const model::Details& details, const std::string& key) {
  for (const auto& [name, detail] : details) {
    if (name == key) return std::get<std::string>(detail);
  }
  return std::nullopt;
}

}  // namespace

TEST_CASE("the owner comes from the subscription, then the namespace, then a pattern") {
  ClusterBuilder cluster;
  cluster.thresholds.owners = {{.selector = by_subscription("audit-.*"), .owner = "team-audit"},
                               {.selector = by_topic("acme/shop/.*"), .owner = "team-shop"},
                               {.selector = by_subscription(".*"), .owner = "platform"}};
  cluster.add_cursor({.name = "mine", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  cluster.add_cursor({.name = "audit-1", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  cluster.add_cursor({.name = "other", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  auto& mine = cluster.topic.cursors.at(0);
  const auto owners = [&] {
    std::string text;
    for (const auto& cursor : cluster.poll(kNow).cursors) text += cursor.owner.value_or("-") + " ";
    return text;
  };
  CHECK(owners() == "team-shop team-audit team-shop ");
  mine.properties["owner"] = "anna";
  CHECK(owners() == "anna team-audit team-shop ");
  cluster.ns.properties["owner"] = "team-ns";
  CHECK(owners() == "anna team-ns team-ns ");
  mine.properties["owner"] = "";  // an empty owner is ignored
  cluster.ns.properties["owner"] = "";
  CHECK(owners() == "team-shop team-audit team-shop ");
  CHECK(text_in(finding_on(cluster.poll(kNow), "audit-1").details, "owner") == "team-audit");
}

TEST_CASE("a healthy cursor has an owner, but no silence") {
  ClusterBuilder cluster;
  cluster.thresholds.owners = {{.selector = by_subscription(".*"), .owner = "platform"}};
  cluster.thresholds.silences = {{.selector = by_subscription(".*"), .silence = {.reason = "all is well"}}};
  cluster.add_cursor({.name = "alive", .mark_delete = kCaughtUp, .consumers = 1, .flow_ms = kTwentyDaysAgo});
  CHECK(cluster.poll(kNow).cursors.at(0).state == State::kOk);
  CHECK(cluster.poll(kNow).cursors.at(0).owner == "platform");
  CHECK_FALSE(cluster.poll(kNow).cursors.at(0).silence);
  cluster.topic.cursors.at(0).properties["owner"] = "anna";
  CHECK(cluster.poll(kNow).cursors.at(0).owner == "anna");
}

TEST_CASE("a healthy cursor has its group, and the owner that its consumer names") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "web-6tqg7r5tvm-blgsd", .mark_delete = kCaughtUp, .consumers = 1, .flow_ms = kNow});
  model::ConsumerIdentity consumer;
  consumer.metadata["team"] = "team-web";
  cluster.topic.cursors.at(0).consumer_identity = std::make_shared<model::ConsumerIdentity>(consumer);
  const auto evaluation = cluster.poll(kNow);
  const model::CursorVerdict& verdict = evaluation.cursors.at(0);
  CHECK(verdict.state == State::kOk);
  CHECK(verdict.group == "web-*");
  CHECK(verdict.origin == model::Origin::kPerInstance);
  CHECK(verdict.owner == "team-web");
}

TEST_CASE("a silence does not apply to a cursor whose state has never been known") {
  ClusterBuilder cluster;
  cluster.ns.ttl_seconds = 0;  // an unknown TTL would be a finding
  cluster.thresholds.owners = {{.selector = by_subscription(".*"), .owner = "platform"}};
  cluster.thresholds.silences = {{.selector = by_subscription(".*"), .silence = {.reason = "all is well"}}};
  cluster.add_cursor({.name = "new", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  cluster.topic.cursors.at(0).consumers.reset();
  const auto evaluation = cluster.poll(kNow);
  CHECK(evaluation.cursors.at(0).state == State::kUnknown);
  CHECK_FALSE(evaluation.cursors.at(0).silence);
  CHECK(evaluation.findings.empty());
}

TEST_CASE("a silence lowers the severity but keeps the state and byte counts") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "slow", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  cluster.add_cursor({.name = "gone", .mark_delete = {102, 19}, .flow_ms = kTwentyDaysAgo});
  const auto before = cluster.poll(kNow);
  REQUIRE(finding_on(before, "slow").severity == Severity::kWarning);
  REQUIRE(before.cursors.at(0).topic_reclaimable_bytes > before.cursors.at(1).reclaimable_bytes);

  cluster.thresholds.silences = {
      {.selector = by_subscription("slow"), .silence = {.reason = "read once a year", .until_ms = kNow + kDay}}};
  const auto evaluation = cluster.poll(kNow);
  const auto& slow = evaluation.cursors.at(0);
  CHECK(slow.state == State::kAbandoned);
  CHECK(slow.severity == Severity::kInfo);
  CHECK(slow.pinned_bytes == before.cursors.at(0).pinned_bytes);
  CHECK(slow.reclaimable_bytes == before.cursors.at(0).reclaimable_bytes);
  REQUIRE(slow.silence);
  CHECK(slow.silence->reason == "read once a year");
  CHECK(slow.silence->until_ms == kNow + kDay);
  // The silenced subscription is the slowest, so deleting the other one frees nothing.
  CHECK(slow.topic_reclaimable_bytes == 0);
  CHECK(evaluation.cursors.at(1).topic_reclaimable_bytes == 0);
  CHECK(evaluation.cursors.at(1).severity == Severity::kWarning);
  const auto& finding = finding_on(evaluation, "slow");
  CHECK(finding.state == model::State::kAbandoned);
  CHECK(finding.severity == Severity::kInfo);
  CHECK(text_in(finding.details, "silence") == "read once a year");
  CHECK(finding.summary.find(". Silenced until ") != std::string::npos);
  CHECK(finding_on(evaluation, "gone").severity == Severity::kWarning);
  CHECK_FALSE(text_in(finding_on(evaluation, "gone").details, "silence"));
}

TEST_CASE("a finding retained during an outage stays silenced") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "slow", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  cluster.thresholds.silences = {{.selector = by_subscription("slow"), .silence = {.reason = "why"}}};
  REQUIRE(cluster.poll(kNow).cursors.at(0).state == State::kAbandoned);
  const auto later = cluster.poll_without_data(kNow + 3 * kDay);  // no new responses for three days
  CHECK(later.cursors.at(0).state == State::kUnknown);
  CHECK(later.cursors.at(0).last_state == State::kAbandoned);
  CHECK(later.cursors.at(0).severity == Severity::kInfo);
  CHECK(finding_on(later, "slow").severity == Severity::kInfo);
}

TEST_CASE("the tidemark.keep property silences a subscription unless it is false") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "slow", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  auto& slow = cluster.topic.cursors.at(0);
  struct Row {
    const char* value;
    std::optional<std::string> reason;
  };
  const Row rows[] = {{"true", "property tidemark.keep"},
                      {"", "property tidemark.keep"},
                      {"read by hand", "read by hand"},
                      {"False", "False"},
                      {"false", std::nullopt}};
  for (const auto& [value, reason] : rows) {
    INFO(value);
    slow.properties["tidemark.keep"] = value;
    const auto evaluation = cluster.poll(kNow);
    const auto& silence = evaluation.cursors.at(0).silence;
    CHECK((silence ? std::optional(silence->reason) : std::nullopt) == reason);
    CHECK(finding_on(evaluation, "slow").severity == (reason ? Severity::kInfo : Severity::kWarning));
  }
  slow.properties["tidemark.keep"] = std::string(5000, 'x');
  CHECK(cluster.poll(kNow).cursors.at(0).silence->reason.size() == 200);
}

TEST_CASE("the next matching silence applies when one expires") {
  detector::Thresholds thresholds;
  thresholds.silences = {
      {.selector = by_subscription("slow"), .silence = {.reason = "first", .until_ms = kNow}},
      {.selector = by_subscription("slow"), .silence = {.reason = "second", .until_ms = kNow + kDay}}};
  const detector::Silences silences(thresholds.silences);
  const auto reason = [&](TimeMs now) {
    const auto found = silences.find_keep({}, {"persistent://acme/shop/orders", "slow", "slow"}, now).active;
    return found ? found->reason : "none";
  };
  CHECK(reason(kNow - 1) == "first");
  CHECK(reason(kNow) == "second");
  CHECK(reason(kNow + kDay) == "none");
  CHECK(silences.find_keep({}, {"persistent://acme/shop/orders", "slow"}, kNow + kDay).expired->reason == "second");
  CHECK(silences.expiry_messages(kNow - 1).empty());
  CHECK(silences.expiry_messages(kNow).size() == 1);
  REQUIRE(silences.expiry_messages(kNow + kDay).size() == 2);
  CHECK(silences.expiry_messages(kNow)[0] ==
        "silence expired; its findings are reported again subscription='slow' until=2025-01-21 reason='first'");
}

TEST_CASE("owners apply to a topic finding, and silences only if they name its rule") {
  ClusterBuilder cluster;
  cluster.ns.ttl_seconds = 0;  // an unknown TTL would be a finding
  cluster.add_cursor({.name = "alive", .mark_delete = kCaughtUp, .consumers = 1, .flow_ms = kTwentyDaysAgo});
  cluster.thresholds.owners = {{.selector = by_topic(".*/orders"), .owner = "team-shop"}};
  cluster.thresholds.silences = {{.selector = by_topic(".*/orders"), .silence = {.reason = "small"}}};
  CHECK_FALSE(cluster.poll(kNow).findings.at(0).is_silenced);
  cluster.thresholds.silences.at(0).rule = "held_without_cursor";
  const auto evaluation = cluster.poll(kNow);
  REQUIRE(evaluation.findings.size() == 1);
  CHECK(evaluation.findings[0].rule == model::RuleId::kHeldWithoutCursor);
  CHECK(text_in(evaluation.findings[0].details, "owner") == "team-shop");
  CHECK(text_in(evaluation.findings[0].details, "silence") == "small");
}

TEST_CASE("a keep in the namespace mutes an abandoned subscription through its last day") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "slow", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  cluster.ns.keeps = model::Keeps(detector::Properties{{"tidemark.keep:orders:slow", "until 2025-01-22 a trial"}});
  CHECK(finding_on(cluster.poll(kNow), "slow").severity == Severity::kInfo);
  cluster.ns = {.name = "acme/shop"};  // as after a restart, before the policies are read
  CHECK_FALSE(is_reclaimable(cluster.poll(kNow + kMinute).cursors.at(0)));
  const auto later = cluster.poll(kNow + kDay);
  CHECK(finding_on(later, "slow").severity == Severity::kWarning);
  REQUIRE(later.cursors.at(0).expired_silence);
  CHECK(later.cursors.at(0).expired_silence->reason == "a trial");
}

TEST_CASE("a keep mutes only the states that say that a subscription is not used") {
  for (const model::StateDescriptor& descriptor : model::kStates) {
    if (!descriptor.is_finding) continue;
    CAPTURE(descriptor.name);
    const model::CursorVerdict kept{.state = descriptor.state, .silence = model::Silence{.reason = "audit"}};
    CHECK(is_muted(kept) == is_consumerless(descriptor.state));
    CHECK(has_kept_backlog(kept) == is_consumerless(descriptor.state));
    CHECK(must_not_expire(kept));
  }
}

TEST_CASE("a silence with a rule mutes only that rule, and keeps nothing") {
  ClusterBuilder cluster;
  cluster.add_cursor({.name = "slow", .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  cluster.thresholds.silences = {{.selector = by_topic("ord.*"), .silence = {.reason = "known"}, .rule = "lagging"}};
  CHECK(finding_on(cluster.poll(kNow), "slow").severity == Severity::kWarning);
  cluster.thresholds.silences.at(0).rule = "abandoned";
  const auto evaluation = cluster.poll(kNow);
  CHECK(finding_on(evaluation, "slow").severity == Severity::kInfo);
  CHECK(is_reclaimable(evaluation.cursors.at(0)));
  CHECK_FALSE(must_not_expire(evaluation.cursors.at(0)));
}

TEST_CASE("a finding about a namespace is muted only by a silence that selects all of it") {
  const auto mutes = [](const config::Selector& selector, std::string_view ns) {
    const detector::Silences silences({{.selector = selector, .silence = {.reason = "known"}, .rule = "policy_audit"}});
    return silences.find_for_rule_in("policy_audit", ns, /*group=*/"", kNow).has_value();
  };
  const config::Selector shop{.ns = NamePattern::compile("acme/shop").value()};
  CHECK(mutes(shop, "acme/shop"));
  CHECK_FALSE(mutes(shop, "acme/mail"));
  CHECK_FALSE(mutes(shop, ""));
  CHECK_FALSE(mutes(by_topic("orders"), "acme/shop"));
  CHECK(mutes({}, ""));
}

TEST_CASE("patterns handle very long names") {
  ClusterBuilder cluster;
  cluster.thresholds.silences = {{.selector = by_subscription("(a|b)*c"), .silence = {.reason = "why"}}};
  cluster.add_cursor({.name = std::string(1 << 20, 'a'), .mark_delete = {101, 19}, .flow_ms = kTwentyDaysAgo});
  CHECK_FALSE(cluster.poll(kNow).cursors.at(0).silence);
}

}  // namespace owners_and_silences_test
