#include "plan/plan.h"

#include <algorithm>
#include <cmath>

#include "detector/naming/origin.h"
#include "plan/expiration_advice.h"
#include "plan/plan_formats.h"
#include "plan/plan_groups.h"
#include "plan/risks.h"
#include "plan/safeguards.h"
#include "support/build_evaluation.h"
#include "support/catch.h"
#include "support/plan_yaml.h"
#include "unit/builders/selectors.h"
#include "unit/report/samples.h"

namespace plan_test {

using namespace tidemark;
using namespace tidemark::plan;
using model::Protection;
using model::State;

namespace {

const std::string kTopic = "persistent://acme/orders/events";

model::CursorVerdict leftover(const std::string& topic, const std::string& name, std::int64_t entry) {
  auto verdict = report_samples::cursor(topic, name, State::kAbandoned);
  verdict.mark_delete = model::Position{1, entry};
  verdict.origin = model::Origin::kNamed;
  verdict.group = detector::OriginPatterns().infer_origin(name).group;
  verdict.consumers = 0;
  return verdict;
}

struct Cluster {
  plan::PlanOptions options;
  testing::Poll snapshot;
  std::vector<model::CursorVerdict> verdicts;
  std::vector<model::Finding> findings;

  // Adds a topic with three closed ledgers of 10 entries and 100 bytes each, and an empty open ledger.
  model::TopicView& topic(const std::string& name, std::vector<model::CursorVerdict> cursors) {
    auto view = std::make_shared<model::TopicView>();
    view->name = name;
    view->internal_info_at_ms = 1;
    view->ns = "acme/orders";
    view->ledgers = model::Ledgers({{.id = 1, .entries = 10, .bytes = 100, .closed_ms = 1000},
                                    {.id = 2, .entries = 10, .bytes = 100, .closed_ms = 2000},
                                    {.id = 3, .entries = 10, .bytes = 100, .closed_ms = 3000},
                                    {.id = 4, .entries = 0, .bytes = 0}});
    for (auto& verdict : cursors) {
      model::CursorView cursor;
      cursor.name = verdict.cursor;
      cursor.kind = verdict.kind;
      cursor.mark_delete = verdict.mark_delete;
      view->cursors.push_back(std::move(cursor));
    }
    snapshot.topics.push_back(view);
    for (auto& verdict : cursors) verdicts.push_back(std::move(verdict));
    auto& ns = snapshot.namespaces["acme/orders"];
    ns.policies_known = true;
    ns.retention = model::Retention{.minutes = 0, .megabytes = 0};
    return *view;
  }

  plan::Plan plan() const {
    auto evaluation = testing::build_evaluation(verdicts, snapshot);
    evaluation.findings = findings;
    evaluation.abandoned_after = config::Detect{}.abandoned_after;
    return plan::make_plan(snapshot.with_marks(), evaluation, options);
  }
};

using Names = std::vector<std::string>;

bool contains(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

Names names_of(const plan::Plan& plan) {
  std::vector<std::string> names;
  for (const auto* removal : plan.removals()) names.push_back(removal->subscription);
  return names;
}

const Names kPods{"web-6tqg7r5tvm-blgsd", "web-6tqg7r5tvm-x2k9p", "web-7f9c8d6b5d-m4wzq"};

// Adds a topic with the abandoned subscriptions `names`, slowest first, and one healthy subscription.
model::TopicView& add_abandoned_subscriptions(Cluster& cluster, const Names& names) {
  std::vector<model::CursorVerdict> cursors;
  for (const auto& name : names) {
    cursors.push_back(leftover(kTopic, name, std::ssize(cursors)));
    cursors.back().origin = model::Origin::kPerInstance;
  }
  cursors.push_back(report_samples::cursor(kTopic, "zz-live", State::kOk));
  cursors.back().mark_delete = model::Position{4, -1};
  return cluster.topic(kTopic, cursors);
}

}  // namespace

TEST_CASE("the plan shows a risk for a group if removing any of its subscriptions has that risk") {
  Cluster cluster;
  auto& topic = add_abandoned_subscriptions(cluster, kPods);
  auto& last = cluster.verdicts[2];
  std::string risk;
  SECTION("unconfirmed age") {
    last.relies_on_estimate = true;
    risk = "For 1 of 3: The inactivity is an estimate";
  }
  SECTION("its consumer has returned before") {
    last.longest_pause_ms = 7200000;
    risk = "periodic job";
  }
  SECTION("only a producer would keep the caught-up topic") {
    topic.publishers = topic.cursors[2].backlog_entries = 1;
    cluster.snapshot.defaults.inactive_topics = {.deletes = true, .when_caught_up = true};
    risk = "will delete the topic with its other subscriptions";
  }
  SECTION("the broker would delete the topic") {
    topic.cursors.pop_back();
    cluster.verdicts.pop_back();
    cluster.snapshot.defaults.inactive_topics = {.deletes = true, .when_caught_up = false};
    risk = "will delete the topic with its schema";
  }
  const auto plan = cluster.plan();
  CHECK(plan.groups.size() == 1);
  CHECK(contains(plan::plan_yaml(plan), risk));
  CHECK(plan.frees().bytes == 300);
}

TEST_CASE("a subscription with delayed messages is split from its group into a separate plan entry") {
  Cluster cluster;
  add_abandoned_subscriptions(cluster, kPods);
  cluster.verdicts[2].has_delayed_messages = true;
  const auto plan = plan::parse_plan(plan::plan_yaml(cluster.plan()), "plan").value();
  REQUIRE(plan.groups.size() == 2);
  for (const auto& group : plan.groups) {
    CHECK(group.name == (group.members.size() == 1 ? kPods[2] : "web-*"));
    CHECK(group.members.front().has_delayed_messages == (group.members.size() == 1));
  }
}

// The plan frees two copies of 300 bytes and as many bytes of entry headers. The fuller bookie holds two thirds of the
// data, so it loses 800 bytes.
TEST_CASE("the plan estimates disk usage after a removal by dividing the freed bytes among the bookies") {
  Cluster cluster;
  add_abandoned_subscriptions(cluster, kPods);
  cluster.snapshot.defaults.write_quorum = 2;
  CHECK(cluster.plan().notes.outcome.obstacle == detector::Obstacle::kUsageUnknown);
  for (const double usage : {0.4, 0.8}) {
    auto& bookie = cluster.snapshot.bookies.emplace_back();
    bookie.name = usage > 0.5 ? "fuller" : "emptier";
    bookie.reachable = true;
    bookie.dir_usage_ratio["data"] = usage;
    bookie.capacity_bytes = 2000;
  }
  const plan::Plan plan = cluster.plan();
  CHECK(plan.notes.outcome.freed == plan.frees());
  REQUIRE(plan.notes.outcome.disks.size() == 2);
  CHECK(std::round(100 * plan.notes.outcome.disks[0].usage_after) == 20);
  CHECK(std::round(100 * plan.notes.outcome.disks[1].usage_after) == 40);
  CHECK(plan::plan_summary(plan).at(0).ends_with(outcome_sentence("Approving the whole plan", plan.notes.outcome)));
}

TEST_CASE("freed bytes are unknown if another cursor's position is unknown") {
  Cluster cluster;
  auto live = report_samples::cursor(kTopic, "live", State::kOk);
  live.mark_delete.reset();
  cluster.topic(kTopic, {leftover(kTopic, "gone", /*entry=*/3), live});
  const auto plan = cluster.plan();
  CHECK(plan.frees() == model::kUnknownSize);
  CHECK(contains(plan::plan_yaml(plan), "frees_bytes: null"));
  CHECK(contains(plan::plan_yaml(plan), "would free an unknown number of bytes"));
}

TEST_CASE("an abandoned subscription is skipped if it was protected earlier or its position is only a lower bound") {
  Cluster cluster;
  auto& topic = add_abandoned_subscriptions(cluster, {"gone"});
  REQUIRE(names_of(cluster.plan()) == Names{"gone"});
  SECTION("protected earlier") { cluster.verdicts[0].protection = Protection::kDeadLetter; }
  SECTION("lower bound") { topic.cursors[0].position_is_lower_bound = true; }
  const auto plan = cluster.plan();
  CHECK(names_of(plan).empty());
  CHECK(plan.skipped.size() == 1);
}

TEST_CASE("the default plan has abandoned, long-disconnected suspect, and unused generated subscriptions") {
  Cluster cluster;
  cluster.options.include = {Protection::kMaybeReplicated};  // the topic has a replicator
  std::vector<model::CursorVerdict> cursors;
  for (const auto& word : model::kStates) {
    auto candidate = leftover(kTopic, std::string(word.name), /*entry=*/1);
    candidate.state = word.state;
    cursors.push_back(candidate);
  }
  for (const auto kind : {model::CursorKind::kReplicator, model::CursorKind::kDedup, model::CursorKind::kCompaction,
                          model::CursorKind::kSystem, model::CursorKind::kReader}) {
    auto candidate = leftover(kTopic, model::name_of(kind), /*entry=*/1);
    candidate.kind = kind;
    cursors.push_back(candidate);
  }
  auto kept = leftover(kTopic, "kept", /*entry=*/1);
  kept.silence = model::Silence{.reason = "read once a year"};
  auto stale = leftover(kTopic, "stale", /*entry=*/1);
  stale.stale = true;
  auto no_position = leftover(kTopic, "placeless", /*entry=*/1);
  no_position.mark_delete.reset();
  auto was_abandoned = leftover(kTopic, "was-abandoned", /*entry=*/1);
  was_abandoned.state = State::kUnknown;
  was_abandoned.last_state = State::kAbandoned;
  auto garbage = leftover(kTopic, "bad\xFF", /*entry=*/1);
  auto reconnecting = leftover(kTopic, "reconnecting", /*entry=*/1);
  reconnecting.state = State::kSuspect;
  reconnecting.reconnect_wait_end_ms = report_samples::kNow + 1000;
  auto unused_pod = leftover(kTopic, "worker-3", /*entry=*/1);
  unused_pod.state = State::kUnused;
  for (const auto& candidate : {kept, stale, no_position, was_abandoned, garbage, reconnecting, unused_pod})
    cursors.push_back(candidate);
  cluster.topic(kTopic, cursors);
  const auto plan = cluster.plan();
  CHECK(names_of(plan) == std::vector<std::string>{"abandoned", "suspect", "worker-3"});
  std::vector<std::string> left;
  for (const auto& candidate : plan.skipped) left.push_back(candidate.subscription);
  std::sort(left.begin(), left.end());
  CHECK(left == std::vector<std::string>{"bad\xFF", "kept", "placeless", "stale", "was-abandoned"});
}

TEST_CASE("the plan skips a topic named '..', because that name is unsafe in a URL path") {
  Cluster cluster;
  cluster.topic("persistent://acme/orders/..", {leftover("persistent://acme/orders/..", "gone", /*entry=*/1)});
  CHECK(names_of(cluster.plan()).empty());
  CHECK(cluster.plan().skipped.size() == 1);
}

TEST_CASE("a name glob adds an idle subscription to the plan, unless it is in use, silenced or protected") {
  Cluster cluster;
  auto fast = leftover(kTopic, "fast", /*entry=*/0);
  fast.mark_delete = model::Position{2, 5};
  auto& topic = cluster.topic(kTopic, {fast, leftover(kTopic, "slow", /*entry=*/1)});
  auto& slow = cluster.verdicts[1];
  slow.state = State::kIdle;
  slow.consumer_gone = false;
  cluster.options.selection.names.add("s*");
  cluster.snapshot.at_ms = report_samples::kNow;
  REQUIRE(names_of(cluster.plan()) == Names{"slow"});
  // Only ledger 1 is freed, because the unselected subscription "fast" still pins the later ledgers.
  REQUIRE(cluster.plan().frees().bytes == 100);
  SECTION("connected") { slow.consumers = 1; }
  SECTION("ok") { slow.state = State::kOk; }
  SECTION("its consumer just requested messages") { topic.cursors[1].flow_ms = report_samples::kNow - 1000; }
  SECTION("only the history knows of a recent use") { slow.inactivity.used_ms = report_samples::kNow - 1000; }
  SECTION("silenced") { slow.silence = model::Silence{.reason = "audit"}; }
  SECTION("protected") { topic.dead_letter_producer = true; }
  CHECK(names_of(cluster.plan()).empty());
}

TEST_CASE("the plan warns about a subscription that seems never to have acknowledged a message") {
  Cluster cluster;
  auto& topic = cluster.topic(kTopic, {leftover(kTopic, "history", /*entry=*/3)});
  topic.cursors[0].created_ms = 500;
  REQUIRE(contains(plan::plan_yaml(cluster.plan()), Warning{Risk::kNeverAcknowledged}.sentence()));
  SECTION("acknowledged since the load") { topic.cursors[0].mark_delete_advanced_ms = 600; }
  SECTION("older than its ledger") { topic.cursors[0].created_ms = -86400000; }
  CHECK_FALSE(contains(plan::plan_yaml(cluster.plan()), Warning{Risk::kNeverAcknowledged}.sentence()));
}

TEST_CASE("an unloaded topic is planned only after a lookup of its shadow topics") {
  Cluster cluster;
  const auto partition = kTopic + "-partition-0";
  cluster.topic(partition, {leftover(partition, "billing", /*entry=*/3)}).loaded = model::Loaded::kNo;
  CHECK(contains(cluster.plan().skipped.at(0).reason, "not checked for being the source of a shadow topic"));
  SECTION("the lookup found none") { cluster.options.lookups[kTopic] = {}; }
  SECTION("a recording has no lookups") { cluster.options.require_metadata = false; }
  CHECK(names_of(cluster.plan()) == Names{"billing"});
}

TEST_CASE("the plan skips a subscription on a geo-replicated topic if an unload may have lost its replicated flag") {
  Cluster cluster;
  auto& topic = cluster.topic(kTopic, {leftover(kTopic, "billing", /*entry=*/3)});
  cluster.snapshot.namespaces["acme/orders"].replication_clusters = {"east", "west"};
  topic.loaded = model::Loaded::kNo;
  cluster.options.lookups[kTopic] = {};
  CHECK(contains(cluster.plan().skipped.at(0).reason, "--include replicated"));
  topic.loaded = model::Loaded::kYes;
  topic.epoch_started_ms = topic.cursors[0].stats_at_ms = 2000;
  topic.cursors[0].created_ms = 1000;
  CHECK(cluster.plan().groups.empty());
  SECTION("a consumer connected since the load") { topic.cursors[0].flow_ms = 3000; }
  SECTION("created since the load") { topic.cursors[0].created_ms = 3000; }
  SECTION("included") { REQUIRE(plan::add_waived_protections("replicated", cluster.options.include).has_value()); }
  CHECK(names_of(cluster.plan()) == Names{"billing"});
}

TEST_CASE("common custom names of dead-letter topics are protected") {
  for (const std::string name :
       {"dead-letters", "ordersDeadLetter", "orders_dlq", "orders.DLT-partition-1", "dlq.orders", "orders-DLQ-v2",
        "orders.retry.5m", "orders_retry2", "orders-retry-30s-partition-1"}) {
    Cluster cluster;
    const auto topic = "persistent://acme/orders/" + name;
    cluster.topic(topic, {leftover(topic, "parked", /*entry=*/1)});
    CHECK(contains(cluster.plan().skipped.at(0).reason, "--include dead-letter"));
  }
}

TEST_CASE("--include replicated does not plan a subscription that is also silenced or otherwise protected") {
  Cluster cluster;
  auto verdict = leftover(kTopic, "billing", /*entry=*/1);
  verdict.protection = Protection::kReplicated;
  auto& topic = cluster.topic(kTopic, {verdict});
  topic.cursors[0].replicated = true;
  cluster.options.include = {Protection::kReplicated};
  CHECK(contains(plan::plan_yaml(cluster.plan()), "Included on request, although the subscription is replicated"));
  SECTION("shadow topic") { topic.shadow_source = "acme/orders/source"; }
  SECTION("dead letters") { topic.dead_letter_producer = true; }
  SECTION("silence") { cluster.verdicts[0].silence = model::Silence{.reason = "audit"}; }
  CHECK(cluster.plan().groups.empty());
}

TEST_CASE("the plan says whether the broker deletes a topic that loses its last subscription") {
  Cluster cluster;
  cluster.topic(kTopic, {leftover(kTopic, "gone", /*entry=*/1)});
  const auto says = [&](const char* text) { return contains(plan::plan_yaml(cluster.plan()), text); };
  CHECK(says("loses its last subscription. The broker may delete"));
  cluster.snapshot.defaults.inactive_topics = {.deletes = true, .when_caught_up = false};
  CHECK(says("will delete the topic"));
  cluster.snapshot.namespaces["acme/orders"].inactive_topics = {.deletes = false, .when_caught_up = false};
  CHECK(says("will keep the topic"));
  cluster.snapshot.topic_policies[kTopic].inactive_topics = {.deletes = true, .when_caught_up = false};
  CHECK(says("will delete the topic"));
  cluster.snapshot.topic_policies[kTopic].retention = model::Retention{.minutes = -1, .megabytes = -1};
  CHECK(says("will keep the topic"));
  CHECK(says("Retention: unlimited time, unlimited size (topic policy)"));
}

TEST_CASE("a topic that is deleted once caught up is at risk only if the removal takes its last backlog") {
  Cluster cluster;
  cluster.snapshot.defaults.inactive_topics = {.deletes = true, .when_caught_up = true};
  auto& topic = cluster.topic(kTopic, {leftover(kTopic, "gone", /*entry=*/1), leftover(kTopic, "kept", /*entry=*/1)});
  topic.publishers = 1;
  const auto is_at_risk = [&](std::int64_t kept_backlog) {
    topic.cursors[0].backlog_entries = 28;
    topic.cursors[1].backlog_entries = kept_backlog;
    return plan::predict_topic_deletion(cluster.snapshot, topic, {"gone"}).has_value();
  };
  CHECK(is_at_risk(/*kept_backlog=*/0));
  CHECK_FALSE(is_at_risk(/*kept_backlog=*/28));
}

TEST_CASE("data in tiered storage is reported separately") {
  Cluster cluster;
  auto& topic = cluster.topic(kTopic, {leftover(kTopic, "gone", /*entry=*/1)});
  auto ledgers = topic.ledgers.list();
  ledgers[0].offloaded = true;
  topic.ledgers = model::Ledgers(ledgers);
  const auto plan = cluster.plan();
  CHECK(contains(plan::plan_json(plan), R"("frees_bytes":300,"frees_bookie_bytes":200,"frees_offloaded_bytes":100)"));
  CHECK(contains(plan::plan_yaml(plan), "deletes data from tiered storage."));
  CHECK(plan::parse_plan(plan::plan_yaml(plan), "plan").value().frees() ==
        model::FreedStorage{.bytes = 300, .offloaded_bytes = 100, .known = true});
}

TEST_CASE("untrusted text cannot add lines to a plan, and names survive a round trip") {
  Cluster cluster;
  const std::string evil = "x\"\ninjected: [a](b) \\n\r\xC2\x85\xC2\xA0\xE2\x80\xA8\xEF\xBB\xBF\xC3\xA9 #";
  auto candidate = leftover(kTopic, evil, /*entry=*/1);
  candidate.owner = evil;
  auto kept = leftover(kTopic, evil + "2", /*entry=*/1);
  kept.mark_delete = model::Position{3, 1};
  kept.silence = model::Silence{.reason = evil};
  cluster.topic(kTopic, {candidate, kept});
  cluster.snapshot.defaults.cluster = evil;
  auto& finding = cluster.findings.emplace_back();
  finding.rule = model::RuleId::kStaleTopicMetadata;
  finding.summary = evil;
  const auto plan = cluster.plan();
  CHECK(contains(plan::plan_yaml(plan), "\n# Stale topic metadata, not fixed by this plan"));
  CHECK_FALSE(contains(plan::plan_yaml(plan), "\ninjected"));
  CHECK_FALSE(contains(plan::plan_yaml(plan), "\r"));
  CHECK(names_of(plan::parse_plan(plan::plan_yaml(plan), "plan").value()) == Names{evil});
}

TEST_CASE("a plan that is cut off at any byte is rejected") {
  Cluster cluster;
  cluster.topic(kTopic, {leftover(kTopic, "gone", /*entry=*/1)});
  const auto text = plan::plan_yaml(cluster.plan());
  REQUIRE(plan::parse_plan(text, "plan").has_value());
  for (std::size_t size = 0; size + 1 < text.size(); ++size)
    CHECK(plan::parse_plan(text.substr(0, size), "plan").has_error());
}

TEST_CASE("expiration_advice suggests an expiration time only if no subscription may have to stay") {
  Cluster cluster;
  cluster.topic(kTopic, {report_samples::cursor(kTopic, "live", State::kOk)}).loaded = model::Loaded::kYes;
  cluster.snapshot.defaults.expiration_minutes = 0;
  auto& live = cluster.verdicts[0];
  live.connection = model::Connection::kConnected;
  detector::Silences silences;
  const auto advice = [&] {
    return plan::expiration_advice("acme/orders", cluster.snapshot,
                                   testing::build_evaluation(cluster.verdicts, cluster.snapshot), silences,
                                   cluster.options);
  };
  CHECK(contains(advice(), "-t MINUTES acme/orders\n"));
  SECTION("periodic") { live.longest_pause_ms = Duration{std::chrono::days{7}}.count(); }
  SECTION("consumers unknown") { live.connection = model::Connection::kUnknown; }
  SECTION("protected") { live.expiration_protection = Protection::kDeadLetter; }
  SECTION("silenced") {
    silences = detector::Silences({{.selector = testing::by_subscription("live"), .silence = {.reason = "audit"}}});
  }
  SECTION("already set") { cluster.snapshot.defaults.expiration_minutes = 90 * 1440; }
  CHECK(advice().empty());
}

TEST_CASE("the open ledger is freed after its rollover, unless another cursor or a retention policy keeps it") {
  Cluster cluster;
  model::CursorVerdict other = report_samples::cursor(kTopic, "other", State::kOk);
  other.mark_delete = model::Position{4, 9};
  model::TopicView& topic = cluster.topic(kTopic, {leftover(kTopic, "gone", 3), other});
  topic.ledgers = model::Ledgers(
      {{.id = 1, .entries = 10, .bytes = 100, .closed_ms = 1000}, {.id = 4, .entries = 10, .bytes = 5000}});
  model::CursorView& other_cursor = topic.cursors.back();
  const auto freed_text = [&] {
    const plan::Plan plan = cluster.plan();
    REQUIRE(plan.groups.size() == 1);
    CHECK(plan.groups.front().frees.after_rollover_bytes == plan.frees().after_rollover_bytes);
    return to_text(plan.frees());
  };
  const std::string with_open_ledger = "100 B now and 5.0 kB after the next ledger rollover";
  CHECK(freed_text() == with_open_ledger);

  SECTION("a cursor with a backlog keeps it, unless its consumer has nearly caught up") {
    other_cursor.mark_delete = model::Position{4, 8};
    CHECK(freed_text() == "100 B");
    other_cursor.consumers = 1;
    CHECK(freed_text() == with_open_ledger);
    other_cursor.mark_delete = model::Position{4, -1};
    CHECK(freed_text() == "100 B");
  }
  SECTION("a retention policy keeps it") {
    cluster.snapshot.namespaces["acme/orders"].retention = model::Retention{.minutes = -1, .megabytes = -1};
    CHECK(freed_text() == "0 B");
  }
}

TEST_CASE("groups that free an open ledger only together say so") {
  Cluster cluster;
  model::TopicView& topic = cluster.topic(kTopic, {leftover(kTopic, "one", 3), leftover(kTopic, "two", 3)});
  topic.ledgers = model::Ledgers({{.id = 1, .entries = 10, .bytes = 5000}});
  const plan::Plan plan = cluster.plan();
  CHECK(to_text(plan.frees()) == "5.0 kB after the next ledger rollover");
  REQUIRE(plan.groups.size() == 2);
  for (const plan::PlannedGroup& group : plan.groups) {
    CHECK(group.frees.after_rollover_bytes == 0);
    CHECK(group.overlap == "Shares an open ledger with other groups, which must be removed too.");
  }
}

}  // namespace plan_test
