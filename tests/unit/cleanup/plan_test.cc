#include "cleanup/plan.h"

#include <algorithm>

#include "cleanup/plan_script.h"
#include "support/catch.h"
#include "unit/report/samples.h"

namespace plan_test {

using namespace tidemark;
using namespace tidemark::cleanup;
using model::State;

namespace {

const std::string kTopic = "persistent://acme/orders/events";

model::CursorVerdict leftover(const std::string& topic, const std::string& name, std::int64_t entry) {
  auto verdict = report_samples::cursor(topic, name, State::kAbandoned);
  verdict.mark_delete = model::Position{1, entry};
  verdict.group = "group-*";
  return verdict;
}

struct Cluster {
  bool use_curl = true;
  model::Snapshot snapshot;
  model::Evaluation evaluation;

  // Adds a topic with three closed ledgers of 10 entries and 100 bytes each, and an empty open ledger.
  void topic(const std::string& name, std::vector<model::CursorVerdict> cursors) {
    auto view = std::make_shared<model::TopicView>();
    view->name = name;
    view->ns = "acme/orders";
    view->ledgers = model::Ledgers(
        {{1, 10, 100, 1000, false}, {2, 10, 100, 2000, false}, {3, 10, 100, 3000, false}, {4, 0, 0, {}, false}});
    for (auto& verdict : cursors) {
      model::CursorView cursor;
      cursor.name = verdict.cursor.str();
      cursor.kind = verdict.kind;
      cursor.mark_delete = verdict.mark_delete;
      view->cursors.push_back(std::move(cursor));
    }
    snapshot.topics.push_back(std::move(view));
    for (auto& verdict : cursors) evaluation.cursors.push_back(std::move(verdict));
    auto& ns = snapshot.namespaces["acme/orders"];
    ns.policies_known = true;
    ns.retention = model::Retention{0, 0};
  }

  Plan plan() const { return make_plan(snapshot, evaluation, use_curl); }
};

std::vector<std::string> names_of(const Plan& plan) {
  std::vector<std::string> names;
  for (const auto& section : plan.sections) {
    for (const auto& removal : section.removals) names.push_back(removal.subscription);
  }
  return names;
}

}  // namespace

TEST_CASE("the slowest cursor is removed first and frees the ledgers before the next cursor") {
  Cluster cluster;
  auto slow = leftover(kTopic, "slow", 3);
  auto fast = leftover(kTopic, "fast", 5);
  fast.mark_delete = model::Position{3, 5};
  auto live = report_samples::cursor(kTopic, "live", State::kOk);
  live.mark_delete = model::Position{4, -1};
  cluster.topic(kTopic, {fast, live, slow});
  const auto plan = cluster.plan();
  REQUIRE(names_of(plan) == std::vector<std::string>{"slow", "fast"});
  CHECK(plan.sections.at(0).removals.at(0).frees_bytes == 200);
  CHECK(plan.sections.at(0).removals.at(1).frees_bytes == 100);
  CHECK((plan.removals == 2 && plan.frees_bytes == 300 && plan.all_sizes_known));
}

TEST_CASE("freed bytes are unknown if another cursor's position is unknown") {
  Cluster cluster;
  auto live = report_samples::cursor(kTopic, "live", State::kOk);
  live.mark_delete.reset();
  cluster.topic(kTopic, {leftover(kTopic, "gone", 3), live});
  const auto plan = cluster.plan();
  CHECK(plan.sections.at(0).removals.at(0).frees_bytes == std::nullopt);
  CHECK_FALSE(plan.all_sizes_known);
  const auto script = plan_script(plan, {});
  CHECK(script.find("unsubscribe 'persistent://acme/orders/events' 'gone' 1:3 -\n") != std::string::npos);
  CHECK(script.find("Expected to free at least 0 B") != std::string::npos);
  CHECK(script.find("1 subscription, at least 0 B") != std::string::npos);
}

TEST_CASE("only subscriptions confirmed as abandoned or unused are removed") {
  Cluster cluster;
  std::vector<model::CursorVerdict> cursors;
  for (const auto& word : model::kStates) {
    auto candidate = leftover(kTopic, std::string(word.name), 1);
    candidate.state = word.state;
    cursors.push_back(candidate);
  }
  for (const auto kind : {model::CursorKind::kReplicator, model::CursorKind::kDedup, model::CursorKind::kCompaction,
                          model::CursorKind::kSystem, model::CursorKind::kReader}) {
    auto candidate = leftover(kTopic, model::name_of(kind), 1);
    candidate.kind = kind;
    cursors.push_back(candidate);
  }
  auto kept = leftover(kTopic, "kept", 1);
  kept.silence = model::Silence{"read once a year", std::nullopt};
  auto stale = leftover(kTopic, "stale", 1);
  stale.stale = true;
  auto no_position = leftover(kTopic, "placeless", 1);
  no_position.mark_delete.reset();
  auto was_abandoned = leftover(kTopic, "was-abandoned", 1);
  was_abandoned.state = State::kUnknown;
  was_abandoned.last_state = State::kAbandoned;
  auto garbage = leftover(kTopic, "bad\xFF", 1);
  for (const auto& candidate : {kept, stale, no_position, was_abandoned, garbage}) cursors.push_back(candidate);
  cluster.topic(kTopic, cursors);
  const auto plan = cluster.plan();
  CHECK(names_of(plan) == std::vector<std::string>{"abandoned", "unused"});
  std::vector<std::string> left;
  for (const auto& candidate : plan.skipped) left.push_back(candidate.subscription);
  std::sort(left.begin(), left.end());
  CHECK(left == std::vector<std::string>{"bad\xFF", "kept", "placeless", "stale", "was-abandoned"});
}

TEST_CASE("a topic whose name is a dot segment is skipped") {
  Cluster cluster;
  cluster.topic("persistent://acme/orders/..", {leftover("persistent://acme/orders/..", "gone", 1)});
  CHECK(names_of(cluster.plan()).empty());
  CHECK(cluster.plan().skipped.size() == 1);
}

TEST_CASE("owners, groups and topics are sorted by reclaimable bytes") {
  Cluster cluster;
  const auto add = [&](const std::string& topic, const std::string& name, const char* owner, const char* group,
                       std::int64_t bytes) {
    auto candidate = leftover("persistent://acme/orders/" + topic, name, 1);
    candidate.topic_reclaimable_bytes = bytes;
    candidate.group = group;
    if (owner != nullptr) candidate.owner = std::string(owner);
    cluster.topic(candidate.topic.str(), {candidate});
  };
  add("a", "1", "anna", "x", 10);
  add("b", "2", nullptr, "y", 50);
  add("c", "3", "anna", "y", 90);
  add("d", "4", "anna", "x", 20);
  add("e", "5", nullptr, "z", 60);
  CHECK(names_of(cluster.plan()) == std::vector<std::string>{"3", "4", "1", "5", "2"});
  CHECK(cluster.plan().sections.size() == 4);
}

TEST_CASE("a name that pulsar-admin would misinterpret is skipped and frees nothing") {
  Cluster cluster;
  cluster.topic(kTopic, {leftover(kTopic, "-f", 1), leftover(kTopic, "b", 1)});
  auto plan = cluster.plan();
  CHECK(plan.removals == 2);
  CHECK(plan.frees_bytes == 300);
  cluster.use_curl = false;
  plan = cluster.plan();
  CHECK(names_of(plan) == std::vector<std::string>{"b"});
  CHECK(plan.frees_bytes == 0);  // the skipped subscription pins the same ledgers
  REQUIRE(plan.skipped.size() == 1);
  CHECK(plan.skipped[0].subscription == "-f");
}

TEST_CASE("stale topic metadata is listed in script comments") {
  Cluster cluster;
  cluster.topic(kTopic, {leftover(kTopic, "gone", 3)});
  const auto script = [&] { return plan_script(cluster.plan(), {}); };
  CHECK(script().find("Stale topic metadata") == std::string::npos);
  model::Finding finding;
  finding.rule = "stale_topic_metadata";
  finding.subject = "acme/orders";
  finding.summary = "1 partition missing\nrm -rf /";
  cluster.evaluation.findings.push_back(finding);
  const auto text = script();
  CHECK(text.find("\n# --- Stale topic metadata, not fixed by this script") != std::string::npos);
  CHECK(text.find("\n# acme/orders: 1 partition missing") != std::string::npos);
  CHECK(text.find("\nrm -rf") == std::string::npos);
}

TEST_CASE("untrusted text cannot inject lines into the script") {
  Cluster cluster;
  const std::string evil = "x\nrm -rf /\r\nunsubscribe";
  auto candidate = leftover(kTopic, evil, 1);
  candidate.group = evil;
  candidate.owner = evil;
  auto kept = leftover(kTopic, evil + "2", 1);
  kept.silence = model::Silence{evil, std::nullopt};
  cluster.topic(kTopic, {candidate, kept});
  cluster.snapshot.cluster = evil;
  model::Finding finding;
  finding.rule = "abandoned";
  finding.topic = kTopic;
  finding.cursor = evil;
  finding.summary = evil;
  cluster.evaluation.findings.push_back(finding);
  for (const bool use_curl : {false, true}) {
    ScriptOptions options;
    options.use_curl = cluster.use_curl = use_curl;
    options.url = "http://broker:8080";
    const auto script = plan_script(cluster.plan(), options);
    CHECK(script.find("\nrm -rf") == std::string::npos);
    CHECK(script.find('\r') == std::string::npos);
    CHECK(script.find("\nunsubscribe 'persistent://acme/orders/events' $'x\\nrm -rf /\\x0d\\nunsubscribe' 1:1 ") !=
          std::string::npos);
  }
}

TEST_CASE("the recommended expiration time exceeds the longest observed pause") {
  Cluster cluster;
  cluster.topic(kTopic, {leftover(kTopic, "gone", 1)});
  auto plan = cluster.plan();
  REQUIRE(plan.namespaces.size() == 1);
  CHECK(plan.namespaces.at(0).name == "acme/orders");
  CHECK(plan_script(plan, {}).find("-t 11520 'acme/orders'") != std::string::npos);
  plan.namespaces.at(0).longest_pause = Duration{7LL * 86400000 + 1};  // 1.5 times this pause rounds up to 11 days
  CHECK(plan_script(plan, {}).find("-t 15840 'acme/orders'") != std::string::npos);
}

TEST_CASE("no expiration time is recommended for a namespace with silenced subscriptions") {
  Cluster cluster;
  std::vector<model::CursorVerdict> cursors{leftover(kTopic, "gone", 1)};
  for (const auto* name : {"yearly", "quarterly\nx", "monthly", "weekly"}) {
    cursors.push_back(leftover(kTopic, name, 2));
    cursors.back().silence = model::Silence{"read now and then", {}};
  }
  cluster.topic(kTopic, cursors);
  for (const bool use_curl : {false, true}) {
    ScriptOptions options;
    options.use_curl = cluster.use_curl = use_curl;
    const auto script = plan_script(cluster.plan(), options);
    const auto advice = script.substr(script.find("# --- Prevention"));
    CHECK(advice.find("set-subscription-expiration-time") == std::string::npos);
    CHECK(advice.find("subscriptionExpirationTime'") == std::string::npos);
    CHECK(advice.find("it would delete persistent://acme/orders/events [yearly] (read now and then)\n") !=
          std::string::npos);
    CHECK(advice.find("#   and 1 more\n") != std::string::npos);
    CHECK(advice.find("\nx]") == std::string::npos);
  }
}

}  // namespace plan_test
