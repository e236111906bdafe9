#include <set>

#include "simulation/compact/twin_pipelines.h"
#include "support/virtual_clock.h"

namespace memory_limit_test {

using namespace tidemark;
using namespace std::chrono_literals;

namespace {

constexpr TimeMs kStart = 1'790'000'040'000;
constexpr int kTopics = 20;

// The topic with the given size rank, where 0 is the largest. The name order differs from the size order.
std::string topic_name(int rank) { return "persistent://acme/shop/topic-" + std::to_string((rank + 3) * 7 % kTopics); }

std::set<std::string> largest_topics(std::size_t count) {
  std::set<std::string> names;
  while (names.size() < count) names.insert(topic_name(static_cast<int>(names.size())));
  return names;
}

// Every topic has one active and one abandoned subscription.
struct LeakingCluster {
  LeakingCluster() {
    cluster.world().ns("acme/shop");
    for (int rank = 0; rank < kTopics; ++rank) {
      auto& topic = cluster.world().create_topic(topic_name(rank));
      for (const auto* name : {"active", "old"})
        topic.subscribe(name, sim::SubscriptionType::kShared, sim::Start::kEarliest, kStart);
      topic.connect("active", {.name = "consumer", .address = "/10.0.0.1:5000"}, kStart);
      topic.publish(std::int64_t{100} * (kTopics - rank), 1024, kStart, kStart);
    }
    options.seed = cluster.broker_names().front();
    clock.advance(5h);
  }

  static sim::ClusterOptions empty_cluster() {
    sim::ClusterOptions empty;
    empty.world.start_ms = kStart;
    empty.scenarios = sim::Scenarios::none();
    return empty;
  }

  // Returns the topics on which the compact pipeline reports an abandoned subscription.
  std::set<std::string> poll(testing::TwinPipelines& twins) {
    twins.thresholds.abandoned_after = 1h;
    for (int i = 0; i < 4; ++i) {
      clock.advance(1min);
      twins.poll(cluster, clock.now());
    }
    std::set<std::string> topics;
    for (const auto& finding : twins.compact.evaluation.findings) {
      if (finding.rule == "abandoned") topics.insert(*finding.topic);
    }
    return topics;
  }

  test::VirtualClock clock{kStart};
  test::FaultyCluster cluster{empty_cluster(), clock};
  inventory::Options options;
};

}  // namespace

TEST_CASE("the largest leaks keep their findings, and totals include the others") {
  LeakingCluster leaking;
  testing::TwinPipelines twins(leaking.options);
  twins.max_detail_bytes = 30'000;
  const auto listed = leaking.poll(twins);
  REQUIRE(listed.size() >= 3);
  REQUIRE(listed.size() <= 10);
  CHECK(listed == largest_topics(listed.size()));

  const auto& omitted = twins.compact.evaluation.omitted;
  CHECK(omitted.topics == kTopics - std::ssize(listed));
  CHECK(omitted.by_rule.at({"abandoned", model::Severity::kWarning}) == omitted.topics);
  CHECK(twins.compact.json().find(R"("omitted":{"topics":)" + std::to_string(omitted.topics)) != std::string::npos);
  CHECK(twins.compact.metrics().find(R"(effect="findings_omitted"} )" + std::to_string(omitted.topics)) !=
        std::string::npos);

  const auto& all = twins.reference.evaluation.totals();
  const auto& limited = twins.compact.evaluation.totals();
  CHECK(limited.subscriptions.by_state.values == all.subscriptions.by_state.values);
  CHECK(limited.pinned.pinned_bytes == all.pinned.pinned_bytes);
  CHECK(limited.pinned.reclaimable_bytes == all.pinned.reclaimable_bytes);
  CHECK(twins.compact.evaluation.find_topic(topic_name(kTopics - 1))->cursors.back().state == model::State::kAbandoned);
}

TEST_CASE("only the largest backlogs are inspected if memory is short") {
  LeakingCluster leaking;
  constexpr std::size_t kObjectsPerTopic = 3;
  constexpr auto kObjects = kTopics * kObjectsPerTopic;
  std::size_t bytes = 0;
  while (inventory::MemoryBudget(bytes, 1).max_inspected_objects(kObjects) < 5 * kObjectsPerTopic) bytes += 256;
  leaking.options.memory = {bytes, 1};
  testing::TwinPipelines twins(leaking.options);
  CHECK(leaking.poll(twins) == largest_topics(5));
  CHECK(twins.compact.snapshot.deferred_inspections == kTopics - 5);

  // A backlog that outgrows the others takes the place of the smallest one.
  const auto grown = topic_name(kTopics - 1);
  leaking.cluster.world().find(grown)->publish(10'000, 1024, leaking.clock.now(), leaking.clock.now());
  CHECK(leaking.poll(twins).contains(grown));
  CHECK(twins.compact.snapshot.deferred_inspections == kTopics - 5);
}

}  // namespace memory_limit_test
