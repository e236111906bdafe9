// The steps for backlog quotas and bookies.
#include <cstdint>
#include <set>
#include <string>

#include "support/catch.h"
#include "unit/advice/advised_scan.h"

namespace advice_test {

namespace {

// Holds the producers once the oldest message of a backlog is an hour old.
void set_age_quota(model::NamespaceView& ns) {
  ns.quota = model::BacklogQuota{.seconds = 3600, .age_configured = true};
}

TestTopic blocked_topic() {
  TestTopic topic = small_leak("audit");
  topic.set_policies = set_age_quota;
  return topic;
}

}  // namespace

TEST_CASE("the step after a higher quota covers all subscriptions that block the producers") {
  FilledCluster cluster(0.1, {blocked_topic()});
  cluster.topics[0].other_cursors.push_back(stopped("billing", 19));
  const AdvisedScan scan(cluster);
  REQUIRE(scan.causes() == Causes{"quota", "no_consumer"});
  // The oldest ledger was closed 476 hours ago.
  CHECK(scan.step(0).remedy.command.text() ==
        "pulsar-admin namespaces set-backlog-quota --type message_age --limitTime " + std::to_string(2 * 476 * 3600) +
            " --policy producer_request_hold acme/old");
  const Action& removal = scan.step(1);
  CHECK(removal.object == "'audit' on acme/old/old and 'billing' on acme/old/old");
  CHECK(removal.remedy.reason.find("'audit'") != std::string::npos);
  CHECK(removal.urgency == Urgency::kBlocksWrites);
  CHECK(std::set(removal.named_groups.begin(), removal.named_groups.end()) ==
        std::set<std::string>{"audit", "billing"});
}

TEST_CASE("a quota is not raised while a disk is nearly full") {
  FilledCluster cluster(0.92, {archive(2), blocked_topic()});
  const AdvisedScan scan(cluster);
  CHECK_FALSE(scan.has_step("quota"));
  CHECK(scan.step(0).cause == "no_consumer");
  CHECK(scan.step(0).urgency == Urgency::kBlocksWrites);
}

TEST_CASE("a quota is raised if the disks fill only in weeks") {
  FilledCluster cluster(0.45, {archive(2), blocked_topic()});
  const AdvisedScan scan(cluster);
  CHECK(forecast_test::is_about(forecast_test::days_left(scan.evaluation), 22));
  CHECK(scan.step(0).cause == "quota");
  CHECK(scan.step(0).is_essential);
  CHECK(scan.step(0).remedy.command.text().starts_with("pulsar-admin namespaces set-backlog-quota "));
}

TEST_CASE("a size quota is raised to twice the backlog or from zero to 1 GiB, and keeps its policy") {
  FilledCluster cluster(0.1, {small_leak()});
  model::BacklogQuota quota{.bytes = 1'000'000, .size_configured = true, .rejects_by_size = true};
  std::int64_t raised = 24'000'000;
  SECTION("a limit below the backlog") {}
  SECTION("a limit of zero") {
    quota.bytes = 0;
    raised = std::int64_t{1} << 30;
  }
  cluster.ns.quota = quota;
  const AdvisedScan scan(cluster);
  CHECK(scan.step(0).urgency == Urgency::kBlocksWrites);
  CHECK(scan.step(0).remedy.command.text() == "pulsar-admin namespaces set-backlog-quota --limit " +
                                                  std::to_string(raised) + " --policy producer_exception acme/old");
}

TEST_CASE("a read-only bookie with ample space needs no more space, and is urgent only if writes need it") {
  const int copies = GENERATE(1, 2);
  FilledCluster cluster(0.3, {{.stored_days = 2, .backlog_days = {}}});
  cluster.snapshot.defaults.ensemble = cluster.snapshot.defaults.write_quorum = copies;
  cluster.snapshot.has_all_bookies = true;
  for (model::BookieView& view : cluster.snapshot.bookies) view.capacity_bytes = 100 * kGb;
  cluster.snapshot.bookies[0].status = kReadOnly;
  const AdvisedScan scan(cluster);
  const Action& step = scan.only_step("read_only");
  CHECK(step.object == "bookie-1:8000");
  CHECK(step.urgency == (copies == 2 ? Urgency::kBlocksWrites : Urgency::kNone));
  CHECK(step.remedy.instruction == findings_of(scan.evaluation, "bookie_read_only").at(0).remedy);
  CHECK_FALSE(scan.has_step("capacity"));
}

TEST_CASE("bookies that all refuse the connection are an outage only if other requests fail too") {
  TestCluster cluster;
  for (model::BookieView& view : cluster.snapshot.bookies) view = {.name = view.name, .refuses_connection = true};
  const Evaluated evaluation = cluster.poll_without_data(kStart);
  const advice::Situation situation{
      .snapshot = cluster.snapshot, .evaluation = evaluation, .requests_failed = GENERATE(false, true)};
  const advice::Advice result = advise(situation);
  REQUIRE(result.actions.size() == 1);
  CHECK(result.actions[0].remedy.command == situation.invocation.check());
  CHECK(result.actions[0].urgency == (situation.requests_failed ? Urgency::kOutage : Urgency::kNone));
}

TEST_CASE("a scan of some topics suggests a scan of all if a disk is nearly full") {
  TestCluster cluster;
  cluster.topics = {small_leak()};
  cluster.usage = 0.88;
  cluster.snapshot.filtered = true;
  const AdvisedScan scan(cluster);
  CHECK(scan.only_step("capacity").remedy.command == advice::Invocation{}.scan_cluster());
}

}  // namespace advice_test
