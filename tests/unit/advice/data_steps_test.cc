// The steps for data that no cursor holds.
#include <string>

#include "support/catch.h"
#include "unit/advice/advised_scan.h"

namespace advice_test {

namespace {

// Puts all of the topic's data in its open ledger.
void never_roll_over(model::TopicView& topic) {
  const model::LedgerSums sums = topic.ledgers.sums();
  topic.ledgers = model::Ledgers({{.id = 1, .entries = sums.entries, .bytes = sums.bytes}});
  topic.last_confirmed = model::Position{1, sums.entries - 1};
}

}  // namespace

TEST_CASE("the step for retained data reads the policy where it is set, and frees nothing") {
  constexpr model::Retention kForever{.minutes = -1, .megabytes = -1};
  const std::string topic = "persistent://acme/archive/archive";
  FilledCluster cluster(0.93, {archive(3), small_leak()});
  std::string command = "pulsar-admin topicPolicies get-retention --applied " + topic;
  SECTION("on the namespace") { command = "pulsar-admin namespaces get-retention acme/archive"; }
  SECTION("on the topic") {
    cluster.topics[0].set_policies = [](model::NamespaceView&) {};
    cluster.snapshot.topic_policies[topic].retention = kForever;
  }
  SECTION("on the broker") {
    cluster.topics[0].set_policies = [](model::NamespaceView& ns) { ns.retention.reset(); };
    cluster.snapshot.defaults.retention = kForever;
  }
  const AdvisedScan scan(cluster);
  CHECK(scan.step(0).data == Cause::kRetention);
  CHECK(scan.step(0).remedy.effect == Effect::kStopsGrowth);
  CHECK(scan.step(0).remedy.command.text() == command);
  CHECK(scan.step(0).held_bytes / kGb == std::int64_t{2} * 60);
  CHECK_FALSE(scan.step(0).frees_bytes);
}

TEST_CASE("the step for retained data holds only what is not in tiered storage") {
  FilledCluster cluster(0.88, {archive(3)});
  cluster.topics[0].edit_ledger = [](model::Ledger& ledger) { ledger.offloaded = ledger.id < 108; };  // 18 days
  const AdvisedScan scan(cluster);
  CHECK(scan.only_step("retention").held_bytes / kGb == std::int64_t{2} * 6);
}

TEST_CASE("a failing offload has its own step beside a larger topic of the same retention policy") {
  FilledCluster cluster(0.88, {archive(0.95, "failing"), archive(1.05, "larger")});
  const AdvisedScan scan(cluster, [](model::TopicView& topic) {
    if (topic.ns != "acme/failing") return;
    topic.ns = "acme/larger";
    topic.name = "persistent://acme/larger/failing";
    topic.last_offload_failed = true;
  });
  const Action& step = scan.only_step("offload");
  CHECK(step.remedy.instruction.find("acme/larger/failing") != std::string::npos);
  CHECK(step.remedy.effect == Effect::kReleases);
  CHECK(step.held_bytes / kGb == std::int64_t{2} * 19);
}

TEST_CASE("an open ledger counts as retained if a rollover would free nothing") {
  FilledCluster cluster(0.91, {archive(2)});
  const AdvisedScan scan(cluster, never_roll_over);
  CHECK(scan.has_step("retention"));
  CHECK_FALSE(scan.has_step("open_ledger"));
}

// An unload would lose a topic that its namespace does not list.
TEST_CASE("a large open ledger is closed by an unload only if the namespace lists the topic") {
  FilledCluster cluster(0.91, {{.gb_per_day = 2, .backlog_days = {}}});
  cluster.topic.listed = GENERATE(true, false);
  const AdvisedScan scan(cluster, never_roll_over);
  const advice::Remedy& remedy = scan.only_step("open_ledger").remedy;
  CHECK(remedy.effect == (cluster.topic.listed ? Effect::kReleases : Effect::kUnknown));
  CHECK(remedy.command.text().starts_with("pulsar-admin topics unload ") == cluster.topic.listed);
}

}  // namespace advice_test
