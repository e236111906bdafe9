#include "results/builder.h"

#include <memory>

#include "unit/results/verdicts.h"

namespace builder_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Severity;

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

// Five topics of equal size in memory. "b" and "d" free the same bytes, and only "e" has a critical finding.
results::Evaluation evaluation_with_detail_limit(std::size_t max_detail_bytes) {
  results::Evaluation evaluation;
  results::Builder builder(evaluation, nullptr, /*topics=*/5, max_detail_bytes);
  for (auto topic : {leak("a", /*reclaimable=*/10), leak("b", /*reclaimable=*/20), leak("c", /*reclaimable=*/30),
                     leak("d", /*reclaimable=*/20), leak("e", /*reclaimable=*/1)}) {
    model::Finding finding;
    finding.rule = "abandoned";
    finding.severity = topic.name.ends_with('e') ? Severity::kCritical : Severity::kWarning;
    finding.subject = topic.name.back();
    builder.start(topic.name);
    builder.add(topic);
    builder.keep_details(topic, {finding});
  }
  std::move(builder).finish({});
  return evaluation;
}

}  // namespace

TEST_CASE("under a memory limit, critical and then large topics keep their details, and totals include all topics") {
  std::vector<std::string> steps;
  for (std::size_t budget = 0; budget < 50'000; budget += 500) {
    const auto evaluation = evaluation_with_detail_limit(budget);
    std::string kept;
    std::int64_t kept_bytes = 0;
    for (const auto& topic : evaluation.detailed_topics()) {
      kept += topic->name.back();
      kept_bytes += topic->totals.pinned.reclaimable_bytes.value();
    }
    if (!steps.empty() && steps.back() == kept) continue;
    steps.push_back(kept);
    std::string subjects;
    for (const auto& finding : evaluation.findings) subjects += finding.subject;
    CHECK(subjects == kept);
    auto omitted = evaluation.omitted;
    CHECK(omitted.topics == 5 - std::ssize(kept));
    CHECK(omitted.reclaimable_bytes == 81 - kept_bytes);
    CHECK(omitted.by_rule[{"abandoned", Severity::kCritical}] == (kept.empty() ? 1 : 0));
    CHECK(omitted.by_rule[{"abandoned", Severity::kWarning}] == std::min<std::int64_t>(4, omitted.topics));
    CHECK(evaluation.totals().pinned.reclaimable_bytes == 81);
    CHECK(subscriptions_of(evaluation) == "a:s b:s c:s d:s e:s");
  }
  // Each string lists the topics that keep their details, as the limit grows.
  CHECK(steps == std::vector<std::string>{"", "e", "ce", "bce", "bcde", "abcde"});
}

TEST_CASE("a topic whose details exceed the whole memory limit does not evict the details of other topics") {
  results::Evaluation evaluation;
  results::Builder builder(evaluation, nullptr, /*topics=*/2, /*max_detail_bytes=*/20'000);
  for (auto topic : {leak("a", /*reclaimable=*/1), leak("b", /*reclaimable=*/1000)}) {
    builder.start(topic.name);
    builder.add(topic);
    builder.keep_details(topic, std::vector<model::Finding>(topic.name.ends_with('b') ? 100 : 1));
  }
  std::move(builder).finish({});
  CHECK(cursors_of(evaluation, {.detailed = true}) == "a:s");
  CHECK(evaluation.omitted.topics == 1);
}

// In the second poll, "a" is deleted and "b" is new. "c" is reused unchanged, "d" is reused with new traffic figures,
// and "e" and "f" are evaluated again.
TEST_CASE("a topic reused from the previous evaluation gets updated ages and stays valid after that one is freed") {
  auto previous = std::make_unique<results::Evaluation>();
  previous->at_ms = kNow;
  results::Builder first(*previous, nullptr, /*topics=*/5, SIZE_MAX);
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
  results::Builder second(evaluation, previous.get(), /*topics=*/5, SIZE_MAX);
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
