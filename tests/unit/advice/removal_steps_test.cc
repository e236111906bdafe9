// The steps for subscriptions without a consumer: what they select, and what they promise.
#include <fmt/format.h>

#include <cmath>
#include <set>
#include <string>
#include <vector>

#include "base/units.h"
#include "model/disk_size.h"
#include "plan/planner.h"
#include "support/catch.h"
#include "unit/advice/advised_scan.h"

namespace advice_test {

namespace {

// Returns what the command of the step plans, as "topic subscription".
std::set<std::string> planned_by(const Action& step, const TestCluster& cluster, const AdvisedScan& scan) {
  std::set<std::string> names;
  const plan::Decision decision = plan::decide(cluster.snapshot, scan.evaluation, {.selection = step.remedy.selection});
  for (const plan::Member& member : decision.listed)
    names.insert(model::short_topic_name(member.topic) + " " + std::string(member.name));
  return names;
}

}  // namespace

TEST_CASE("a removal that no plan can make yet promises nothing, but keeps its benefit and rank") {
  const std::vector<TestTopic> topics{archive(1.1), {.gb_per_day = 0.9}};
  FilledCluster just_restarted(0.88, topics);
  just_restarted.loaded_ms = kStart - 5 * kMinute;
  FilledCluster settled(0.88, topics);
  settled.loaded_ms = kStart - 2 * kHour;
  const AdvisedScan now(just_restarted);
  const AdvisedScan later(settled);
  REQUIRE(now.evaluation.cursors.at(0).state == model::State::kSuspect);

  const Action& possible = later.step(0);
  CHECK(planned_by(possible, settled, later).size() == 1);
  CHECK(possible.outcome.value().freed.bytes == 18 * kGb);
  CHECK(possible.frees_bytes == possible.outcome->freed.disk_bytes);

  const Action& waiting = now.step(0);
  CHECK(waiting.category() == Category::kNoConsumer);
  CHECK(waiting.remedy.effect == Effect::kRemoves);
  CHECK(planned_by(waiting, just_restarted, now).empty());
  CHECK_FALSE(waiting.outcome);
  CHECK_FALSE(waiting.frees_bytes);
  CHECK_FALSE(waiting.disk_after);
  CHECK(waiting.benefit == Benefit::kEndsRisk);
  CHECK(waiting.benefit == possible.benefit);
  CHECK(waiting.held_bytes == possible.held_bytes);
  CHECK(later.causes() == Causes{"no_consumer", "retention"});
  CHECK(now.causes() == Causes{"idle", "retention"});
  CHECK(now.step(1).held_bytes > waiting.held_bytes);
}

TEST_CASE("no removal is offered if it frees nothing") {
  FilledCluster cluster(
      0.2, {{.stored_days = 1, .backlog_days = 1, .consumed_share = 1, .other_cursors = {left("gone", 0, 30 * kDay)}}});
  const AdvisedScan scan(cluster);
  REQUIRE(scan.evaluation.cursors.at(1).state == model::State::kUnused);
  CHECK(scan.steps_for(Category::kNoConsumer).empty());
}

TEST_CASE("a removal that frees nothing yet is offered if its backlog will outgrow the retention") {
  FilledCluster cluster(0.78, {held_by(stopped("export", 20), "orders", 2)});
  cluster.topics[0].set_policies = forecast_test::retention({.days = 21});
  const AdvisedScan scan(cluster);
  CHECK(scan.step(0).cause == "no_consumer");
  CHECK(scan.step(0).remedy.effect == Effect::kRemoves);
  CHECK(scan.step(0).frees_bytes == 0);
  CHECK(scan.step(0).benefit == Benefit::kEndsRisk);
}

TEST_CASE("leaks that share ledgers have one step with their joint size") {
  FilledCluster cluster(0.4, {held_by(stopped("export", 20), "orders", 3)});
  cluster.topics[0].other_cursors.push_back(stopped("debug", 19));
  const AdvisedScan scan(cluster);
  const Action& step = scan.only_step("no_consumer");
  CHECK(step.named_groups == std::vector<std::string>{"export", "debug"});
  CHECK_FALSE(step.remedy.selection.has_names());
  // Two copies of 120 ledgers with 100 entries each.
  CHECK(step.frees_bytes == 2 * (60 * kGb + model::kEntryHeaderBytes * 120 * 100));
}

TEST_CASE("the step for idle backlogs on one topic has the size of the largest") {
  FilledCluster cluster(0.2, {held_by(stopped("web-6tqg7r5tvm-blgsd", 6), "orders", 3)});
  cluster.topics[0].other_cursors.push_back(stopped("web-6tqg7r5tvm-x2k4p", 5));
  const AdvisedScan scan(cluster);
  const Action& step = scan.only_step("idle");
  CHECK(step.held_bytes / kGb == std::int64_t{2} * 18);
  CHECK(step.remedy.reason.find(format_bytes(18 * kGb)) != std::string::npos);
}

TEST_CASE("the removal of a large idle backlog is first, and includes a small abandoned one of the same name") {
  FilledCluster cluster(0.88, {held_by(stopped("billing", 5), "orders", 9), small_leak("billing")});
  const AdvisedScan scan(cluster, [&](model::TopicView& topic) {
    if (topic.ns != "acme/old") return;
    topic.ns = "acme/orders";
    topic.name = "persistent://acme/orders/old";
  });
  const Action& step = scan.step(0);
  CHECK(step.data == Cause::kIdle);
  CHECK(step.object == "'billing' on acme/orders/orders and 1 more subscription");
  CHECK(step.outcome.value().freed.bytes == 45 * kGb + 12'000'000);
  CHECK(step.frees_bytes > 90 * kGb);
  CHECK(planned_by(step, cluster, scan) ==
        std::set<std::string>{"acme/orders/old billing", "acme/orders/orders billing"});
  CHECK(step.remedy.command.text() ==
        "tidemark plan BROKER_URL --topic persistent://acme/orders/old --topic persistent://acme/orders/orders "
        "--group billing --include-idle --out plan.yaml");
}

TEST_CASE("idle backlogs that free enough space only together share one step") {
  FilledCluster cluster(0.88, {held_by(stopped("sync", 5), "books", 4), held_by(stopped("sync", 5), "orders", 4)});
  const AdvisedScan scan(cluster);
  REQUIRE(scan.causes() == Causes{"idle"});
  CHECK(scan.step(0).benefit == Benefit::kEndsRisk);
  CHECK(scan.step(0).remedy.command.text() ==
        "tidemark plan BROKER_URL --topic persistent://acme/books/books --topic persistent://acme/orders/orders "
        "--group sync --include-idle --out plan.yaml");
}

TEST_CASE("many small groups of idle subscriptions share one step") {
  std::vector<TestTopic> topics;
  std::set<std::string> expected;
  std::string places;
  std::string groups;
  for (const std::string color : {"blue", "gray", "green", "pink", "red"}) {
    for (const char* place : {"field", "hill", "lake", "stone", "wood"}) {
      const std::string name = color + place;
      topics.push_back(held_by(stopped(name, 5), name, 0.32));
      expected.insert(fmt::format("acme/{0}/{0} {0}", name));
      places += fmt::format(" --topic persistent://acme/{0}/{0}", name);
      groups += " --group " + name;
    }
  }
  FilledCluster cluster(0.88, topics);
  const AdvisedScan scan(cluster);
  CHECK(scan.steps_for(Category::kNoConsumer).size() == 1);
  CHECK(scan.step(0).object.ends_with(" and 24 more subscriptions"));
  CHECK(planned_by(scan.step(0), cluster, scan) == expected);
  CHECK(scan.step(0).remedy.command.text() ==
        "tidemark plan BROKER_URL" + places + groups + " --include-idle --out plan.yaml");
}

TEST_CASE("the removal of an idle subscription is offered only if a disk has a warning") {
  const double usage = GENERATE(0.1, 0.88);
  FilledCluster cluster(usage, {held_by(stopped("sync", 5), "orders", 4)});
  const AdvisedScan scan(cluster);
  CHECK(scan.only_step("idle").remedy.effect == (usage > 0.5 ? Effect::kRemoves : Effect::kUnknown));
}

TEST_CASE("no removal is offered for a subscription that was just used") {
  FilledCluster cluster(0.93, {held_by(left("export", 20, 2 * kMinute), "orders", 2)});
  const AdvisedScan scan(cluster);
  const Action& step = scan.only_step("idle");
  CHECK(step.data == Cause::kJustUsed);
  CHECK(step.remedy.effect == Effect::kUnknown);
  CHECK_FALSE(step.frees_bytes);
}

TEST_CASE("a kept backlog gets a step, without a command, only if the disks are short of space") {
  const bool has_room = GENERATE(true, false);
  FilledCluster cluster(has_room ? 0.18 : 0.88, {held_by(stopped("monthly", 20), "books", 2), small_leak()});
  const AdvisedScan scan(cluster, [](model::TopicView& topic) {
    if (topic.ns == "acme/books") topic.cursors.at(0).properties["tidemark.keep"] = "monthly job";
  });
  REQUIRE(scan.has_step("protected") == !has_room);
  for (const Action& step : scan.steps_for(Category::kKept)) {
    CHECK(step.named_groups == std::vector<std::string>{"monthly"});
    CHECK(step.remedy.command.empty());
    CHECK_FALSE(step.frees_bytes);
  }
}

TEST_CASE("a kept backlog is the first step if no disk is known") {
  TestCluster cluster;
  cluster.topics = {held_by(stopped("monthly", 20), "books", 2)};
  const AdvisedScan scan(cluster, [&](model::TopicView& topic) {
    topic.cursors.at(0).properties["tidemark.keep"] = "monthly job";
    cluster.snapshot.bookies.clear();
  });
  REQUIRE(scan.evaluation.disks.empty());
  CHECK(scan.step(0).cause == "protected");
  CHECK(scan.step(0).remedy.command.empty());
  CHECK_FALSE(scan.step(0).frees_bytes);
}

TEST_CASE("a removal promises a disk usage only if the bookies hold equal amounts of data") {
  const bool are_equal = GENERATE(true, false);
  TestCluster cluster;
  cluster.topics = {held_by(stopped("gone", 20), "orders", 1.3)};
  cluster.snapshot.bookies.resize(6, cluster.snapshot.bookies[0]);
  int number = 0;
  for (model::BookieView& view : cluster.snapshot.bookies) {
    view.name = fmt::format("bookie-{}:8000", ++number);
    view.capacity_bytes = 50 * kGb;
  }
  cluster.usage = 0.31;
  // Four bookies were added to two full ones.
  const AdvisedScan scan(cluster, [&](model::TopicView&) {
    if (are_equal) return;
    for (model::BookieView& view : cluster.snapshot.bookies)
      view.dir_usage_ratio["_data"] = view.name < "bookie-3" ? 0.88 : 0.02;
  });
  const detector::RemovalOutcome& outcome = scan.only_step("no_consumer").outcome.value();
  CHECK(std::round(static_cast<double>(outcome.freed.bytes) / kGb) == 26);
  CHECK(outcome.obstacle == (are_equal ? detector::Obstacle::kNone : detector::Obstacle::kUnevenData));
  if (are_equal) CHECK(std::round(100 * outcome.fullest.usage_after) == 14);
}

TEST_CASE("a removal promises no disk usage if the bookies lack the space to compact whole entry logs") {
  const bool has_large_logs = GENERATE(false, true);
  FilledCluster cluster(0.91, {held_by(stopped("export", 20), "orders", 3)});
  for (model::BookieView& view : cluster.snapshot.bookies)
    view.compaction.max_log_bytes = has_large_logs ? 20 * kGb : kGb / 1000;
  const AdvisedScan scan(cluster);
  const Action& step = scan.only_step("no_consumer");
  CHECK(step.outcome.value().obstacle ==
        (has_large_logs ? detector::Obstacle::kCompactionUnsafe : detector::Obstacle::kNone));
  CHECK(step.remedy.effect == Effect::kRemoves);
  CHECK(step.disk_after.has_value() == !has_large_logs);
}

}  // namespace advice_test
