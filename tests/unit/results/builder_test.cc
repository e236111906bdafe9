#include "results/builder.h"

#include <memory>

#include "unit/results/verdicts.h"

namespace builder_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr auto kRetention = results::StorageCause::kRetention;

// Returns a topic with one abandoned subscription.
results::Topic leak(const std::string& name, std::int64_t reclaimable) {
  const auto view = std::make_shared<model::TopicView>();
  view->name = topic_name(name);
  results::Topic topic;
  topic.view = view;
  topic.name = view->name;
  topic.totals.topics.topics = topic.totals.topics.evaluated = 1;
  topic.cursors = {verdict(name, "s")};
  topic.cursors[0].topic_reclaimable_bytes = reclaimable;
  return topic;
}

}  // namespace

// In the second poll, "a" is deleted and "b" is new. "c" is reused unchanged, "d" is reused with new traffic figures,
// and "e" and "f" are evaluated again.
TEST_CASE("a topic reused from the previous evaluation gets updated ages and stays valid after that one is freed") {
  auto previous = std::make_unique<results::Evaluation>();
  previous->at_ms = kNow;
  results::Builder first(*previous, nullptr, /*topics=*/5);
  for (auto topic : {leak("a", /*reclaimable=*/1), leak("c", /*reclaimable=*/1), leak("d", /*reclaimable=*/1),
                     leak("e", /*reclaimable=*/1), leak("f", /*reclaimable=*/1)}) {
    topic.cursors[0].state = State::kOk;
    topic.cursors[0].age.since_ms = kNow;
    topic.cursors[0].age.high_ms = 500;
    topic.totals.topics.published_bytes_per_second = 10;
    topic.totals.topics.stored[kRetention] = topic.totals.topics.stored.estimated = 3;
    topic.totals.topics.extra_copies_bytes = 6;
    CHECK(first.start(topic.name) == nullptr);
    CHECK_FALSE(first.add(topic));
    first.set_hints({.valid_until_ms = kNow + kDay, .steady = true});
  }
  std::move(first).finish({});

  results::Evaluation evaluation;
  evaluation.at_ms = kNow + 1000;
  results::Builder second(evaluation, previous.get(), /*topics=*/5);
  auto added = leak("b", /*reclaimable=*/1);
  CHECK(second.start(added.name) == nullptr);
  CHECK_FALSE(second.add(added));
  const auto* hints = second.start(topic_name("c"));
  REQUIRE(hints != nullptr);
  CHECK((hints->valid_until_ms == kNow + kDay && hints->steady));
  second.reuse_previous_result(nullptr, *hints);
  const results::TopicTraffic traffic{
      .stored_bytes = 7, .published_bytes_per_second = 20, .dispatched_bytes_per_second = 30};
  REQUIRE(second.start(topic_name("d")) != nullptr);
  second.reuse_previous_result(&traffic, {});
  for (auto topic : {leak("e", /*reclaimable=*/1), leak("f", /*reclaimable=*/2)}) {
    topic.cursors[0].state = State::kOk;
    topic.cursors[0].age.since_ms = evaluation.at_ms;
    topic.cursors[0].age.high_ms = 1500;
    topic.totals.topics.stored[kRetention] = topic.totals.topics.stored.estimated = 50;
    topic.totals.topics.extra_copies_bytes = 100;
    second.start(topic.name);
    CHECK(second.add(topic) == topic.name.ends_with('e'));
  }
  model::Snapshot snapshot;
  snapshot.namespaces["t/n"].untracked_topics = 3;
  std::move(second).finish(snapshot);
  previous.reset();

  CHECK(subscriptions_of(evaluation) == "b:s c:s d:s e:s f:s");
  CHECK((evaluation.reused_topics == 1 && evaluation.traffic_only_topics == 1));
  const auto repeated = evaluation.find_subscription(topic_name("c"), "s").value();
  CHECK((repeated.age.since_ms == evaluation.at_ms && repeated.age.high_ms == 1500));
  const auto& totals = evaluation.totals().topics;
  const auto stored = 3 + 7 + 50 + 50;
  CHECK((totals.stored[kRetention] == stored && totals.stored.estimated == stored));
  CHECK(totals.extra_copies_bytes == 2 * stored);
  CHECK((totals.published_bytes_per_second == 30 && totals.dispatched_bytes_per_second == 30));
  CHECK((evaluation.coverage.listed == 8 && evaluation.coverage.evaluated == 5 && evaluation.coverage.unknown == 3));
  CHECK(evaluation.coverage_by_namespace.at("t/n").listed == 8);
}

}  // namespace builder_test
