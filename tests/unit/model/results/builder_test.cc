#include "model/results/builder.h"

#include <memory>

#include "model/results/topic_row.h"
#include "unit/model/results/verdicts.h"

namespace builder_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr auto kRetention = model::Cause::kRetention;

// Returns a topic with one healthy subscription, which a consumer uses at `now`.
results::Topic idle_topic(const std::string& name, TimeMs now) {
  results::Topic topic;
  topic.name = intern(topic_name(name));
  topic.totals.topics.topics = 1;
  topic.totals.topics.evaluated = 1;
  topic.totals.topics.stored[kRetention] = 3;
  CursorVerdict& cursor = topic.cursors.emplace_back(verdict(name, "s", State::kOk));
  cursor.inactivity = {.used_ms = now - 500, .since_ms = now, .confirmed_since_ms = now};
  cursor.age.since_ms = now;
  cursor.age.low_ms = 0;
  cursor.age.high_ms = 500;
  cursor.state_since_ms = now - kDay;
  return topic;
}

// Adds the result of idle_topic(), as an evaluation in the poll at `now` does. Returns a copy of its row.
results::TopicRow add_idle_topic(results::Builder& builder, const std::string& name, TimeMs now) {
  results::Topic topic = idle_topic(name, now);
  return builder.add(topic, model::TopicView{});
}

}  // namespace

// In the second poll, "a" is deleted, "b" is new, "c" is kept and "d" is evaluated again.
TEST_CASE("the ages of a kept idle topic advance, and it stays valid after the previous evaluation is freed") {
  auto previous = std::make_unique<results::Evaluation>();
  previous->at_ms = kNow;
  results::Builder first(*previous, /*topics=*/3);
  add_idle_topic(first, "a", kNow);
  results::TopicRow kept_row = add_idle_topic(first, "c", kNow);
  add_idle_topic(first, "d", kNow);
  std::move(first).finish({});

  constexpr TimeMs kLater = kNow + 1000;
  results::Evaluation evaluation;
  evaluation.at_ms = kLater;
  results::Builder second(evaluation, /*topics=*/3);
  add_idle_topic(second, "b", kLater);
  second.add(std::move(kept_row));
  add_idle_topic(second, "d", kLater);
  model::Snapshot snapshot;
  snapshot.namespaces["t/n"].untracked_topics = 2;
  std::move(second).finish(snapshot);
  previous.reset();

  CHECK(subscriptions_of(evaluation) == "b:s c:s d:s");
  const results::Subscription kept = evaluation.find_subscription(topic_name("c"), "s").value();
  // What was current stays current.
  CHECK((kept.age.since_ms == kLater && kept.age.low_ms == 0));
  CHECK((kept.inactivity.since_ms == kLater && kept.inactivity.confirmed_since_ms == kLater));
  // Earlier times stay, so their ages grow.
  CHECK((kept.inactivity.used_ms == kNow - 500 && kept.state_since_ms == kNow - kDay));
  CHECK((kept.age.high_ms == 1500 && !kept.backlog_age_ms));
  const results::Subscription evaluated = evaluation.find_subscription(topic_name("d"), "s").value();
  CHECK((evaluated.age.high_ms == 500));

  CHECK(evaluation.totals().topics.stored[kRetention] == 3 * 3);
  CHECK((evaluation.coverage.listed == 5 && evaluation.coverage.evaluated == 3 && evaluation.coverage.unknown == 2));
  CHECK(evaluation.coverage_by_namespace.at("t/n").listed == 5);
}

}  // namespace builder_test
