#include "model/results/evaluation.h"

#include "model/compact/codecs.h"
#include "model/consumer_identity.h"
#include "unit/model/results/verdicts.h"

namespace evaluation_test {

using namespace tidemark;
using namespace tidemark::testing;
using Names = std::vector<std::string_view>;

namespace {

// The partitions of "a" are not adjacent, and "a-partition-archive" only looks like one.
std::vector<CursorVerdict> interleaved() {
  return {verdict("a-partition-0", "s", State::kOk),
          verdict("a-partition-1", "s", State::kIdle),
          verdict("a-partition-1-DLQ", "s", State::kUnused),
          verdict("a-partition-1-DLQ-RETRY-partition-0", "s", State::kStalled),
          verdict("a-partition-1-DLQ-RETRY-partition-1", "s", State::kOk),
          verdict("a-partition-10", "s"),
          verdict("a-partition-2", "only", State::kOk),
          verdict("a-partition-2", "s", State::kOk),
          verdict("a-partition-archive", "s", State::kOk)};
}

// Serializes a verdict for comparison. The result omits the content of `tie`.
std::string encoded(const CursorVerdict& cursor) {
  model::ByteWriter out;
  out.write(cursor);
  return std::string(out.bytes());
}

}  // namespace

TEST_CASE("an empty evaluation has no topics and no totals") {
  for (const auto& none : {results::Evaluation{}, build_evaluation({})}) {
    CHECK(none.namespaces().empty());
    CHECK(none.totals().pinned.pinned_bytes == std::nullopt);
    CHECK(none.find_topic(topic_name("a")) == nullptr);
    CHECK(none.partitions_of(topic_name("a")).empty());
    CHECK(subscriptions_of(none).empty());
    CHECK(cursors_of(none).empty());
  }
}

TEST_CASE("partitions are merged although other topics sort between them") {
  const auto evaluation = build(interleaved());
  CHECK(subscriptions_of(evaluation) ==
        "a:only a:s a-partition-1-DLQ:s a-partition-1-DLQ-RETRY:s a-partition-archive:s");
  CHECK(evaluation.totals().subscriptions.by_state.total() == 5);
  CHECK(evaluation.totals().cursors.total() == 9);
  std::vector<std::size_t> sizes;
  evaluation.subscriptions_by_topic({}, [&](auto subscriptions) { sizes.push_back(subscriptions.size()); });
  CHECK(sizes == std::vector<std::size_t>{2, 1, 1, 1});

  const auto whole = evaluation.find_subscription(topic_name("a"), "s").value();
  CHECK(whole.topic == topic_name("a-partition-10"));
  CHECK((whole.partitions.count == 4 && whole.pinned_bytes == 4000));
  const auto one = evaluation.find_subscription(topic_name("a-partition-1"), "s").value();
  CHECK((one.state == State::kIdle && one.partitions.count == 1 && one.pinned_bytes == 1000));
  CHECK_FALSE(evaluation.find_subscription(topic_name("a-partition-1"), "only").has_value());
  CHECK_FALSE(evaluation.find_subscription(topic_name("a"), "").has_value());
  CHECK_FALSE(evaluation.find_subscription("", "s").has_value());

  // A match on a later partition still includes the earlier ones.
  std::int32_t partitions = 0;
  evaluation.for_each_subscription({.states = states({State::kAbandoned})},
                                   [&](const auto& found) { partitions += found.partitions.count; });
  CHECK(partitions == 4);
}

TEST_CASE("topics are found by their exact name") {
  const auto evaluation = build(interleaved());
  for (const auto& cursor : interleaved()) {
    const auto topic = evaluation.find_topic(cursor.topic);
    REQUIRE(topic != nullptr);
    CHECK(topic->name == cursor.topic);
    CHECK(topic->find(cursor.cursor)->state == cursor.state);
    CHECK(topic->find("p") == nullptr);
    CHECK(evaluation.find_view(cursor.topic)->name == cursor.topic);
  }
  for (const auto* name : {"", "a", "a-partition-", "a-partition-3", "b"}) {
    CHECK(evaluation.find_topic(topic_name(name)) == nullptr);
    CHECK(evaluation.find_view(topic_name(name)) == nullptr);
  }
  CHECK(evaluation.partitions_of(topic_name("a")) == Names{topic_name("a-partition-0"), topic_name("a-partition-1"),
                                                           topic_name("a-partition-10"), topic_name("a-partition-2")});
  CHECK(evaluation.partitions_of(topic_name("a-partition-archive")) == Names{topic_name("a-partition-archive")});
}

TEST_CASE("each field of results::Filter selects the matching subscriptions and cursors") {
  std::vector cursors{
      verdict("t/n/Orders-partition-0", "billing", State::kOk), verdict("t/n/Orders-partition-1", "billing"),
      verdict("t/n/Orders2", "worker-1", State::kUnknown),      verdict("t/n2/jobs", "worker-2"),
      verdict("tt/n/log", "pulsar.repl.eu", State::kStalled),   verdict("tt/n/log", "reader-1", State::kOk)};
  cursors[1].owner = std::string("payments");
  cursors[2].last_state = State::kIdle;
  cursors[2].group = cursors[3].group = "worker-*";
  cursors[3].protection = model::Protection::kFunction;
  cursors[4].kind = model::CursorKind::kReplicator;
  cursors[5].kind = model::CursorKind::kReader;
  const auto evaluation = build(cursors);
  const auto check = [&](const results::Filter& filter, const std::string& subscriptions, const char* read = nullptr) {
    CHECK(subscriptions_of(evaluation, filter) == subscriptions);
    CHECK(cursors_of(evaluation, filter) == (read != nullptr ? read : subscriptions));
  };
  const char* const both = "Orders-partition-0:billing Orders-partition-1:billing";
  const char* const abandoned = "Orders-partition-1:billing";

  CHECK(subscriptions_of(evaluation) == "Orders:billing Orders2:worker-1 jobs:worker-2 log:pulsar.repl.eu");
  CHECK(subscriptions_of(evaluation, {.tenant = "t"}) == "Orders:billing Orders2:worker-1 jobs:worker-2");
  check({.tenant = "tt"}, "log:pulsar.repl.eu", "log:pulsar.repl.eu log:reader-1");
  CHECK(subscriptions_of(evaluation, {.ns = "t/n"}) == "Orders:billing Orders2:worker-1");
  check({.ns = "t/n2"}, "jobs:worker-2");
  check({.tenant = "tt", .ns = "t/n"}, "");
  check({.topic = topic_name("Orders")}, "Orders:billing", both);
  check({.topic = topic_name("Orders-partition-1")}, "Orders:billing", abandoned);
  check({.ns = "t/n2", .topic = topic_name("Orders")}, "");
  check({.name = "billing"}, "Orders:billing", both);
  check({.name = "bill"}, "");
  check({.name = "reader-1"}, "log:reader-1");
  check({.search = "oRDERS2"}, "Orders2:worker-1");
  check({.search = "ILL"}, "Orders:billing", both);
  check({.search = "worker-*"}, "Orders2:worker-1 jobs:worker-2");
  check({.search = "w*r*2"}, "jobs:worker-2");
  check({.search = "2*w"}, "");
  check({.search = "partition"}, "");
  check({.search = "worker  jobs"}, "jobs:worker-2");
  check({.search = "billing jobs"}, "");
  check({.search = "n/orders-partition-0"}, "Orders:billing", both);
  check({.search = "order-partition-0"}, "");
  check({.search = "jobs-partition-0"}, "");
  check({.states = states({State::kIdle, State::kStalled})}, "Orders2:worker-1 log:pulsar.repl.eu");
  check({.states = states({State::kUnknown})}, "");
  check({.states = states({State::kOk})}, "", "Orders-partition-0:billing log:reader-1");
  check({.owner = "payments"}, "Orders:billing", abandoned);
  check({.has_owner = true}, "Orders:billing", abandoned);
  check({.ns = "t/n", .has_owner = false}, "Orders2:worker-1", "Orders-partition-0:billing Orders2:worker-1");
  check({.group = "worker-*"}, "Orders2:worker-1 jobs:worker-2");
  check({.group = "pulsar.repl.eu"}, "");

  const auto ok = states({State::kOk});
  CHECK(subscriptions_of(evaluation, {.partition_states = ok}) == "Orders:billing");
  // No single partition meets both conditions.
  CHECK(subscriptions_of(evaluation, {.states = states({State::kAbandoned}), .partition_states = ok}) ==
        "Orders:billing");
}

TEST_CASE("a healthy subscription counts once, whichever partitions it is on") {
  const auto count = [](const std::vector<std::pair<std::string, std::string>>& names) {
    std::vector<CursorVerdict> cursors;
    for (const auto& [topic, name] : names) cursors.push_back(verdict(topic, name, State::kOk));
    return build(cursors).totals().subscriptions.by_state[State::kOk];
  };
  CHECK(count({{"x-partition-0", "a"}, {"x-partition-1", "a"}, {"x-partition-2", "a"}}) == 1);
  CHECK(count({{"x-partition-0", "a"}, {"x-partition-1", "b"}, {"x-partition-2", "b"}}) == 2);
  CHECK(count({{"x-partition-0", "a"}, {"x-partition-0-DLQ", "a"}, {"x-partition-1", "a"}}) == 2);
  CHECK(count({{"x", "a"}, {"x-partition-0", "a"}, {"x-partition-1", "b"}}) == 3);
}

TEST_CASE("find_subscription does not merge a partitioned and a non-partitioned topic of the same name") {
  const auto evaluation = build({verdict("x", "both"), verdict("x", "plain"), verdict("x-partition-0", "both"),
                                 verdict("x-partition-1", "both")});
  CHECK(evaluation.find_subscription(topic_name("x"), "both").value().partitions.count == 2);
  CHECK(evaluation.find_subscription(topic_name("x"), "plain").value().topic == topic_name("x"));
}

// Unpacking a topic for each of its subscriptions would take quadratic time.
TEST_CASE("many lookups on a topic with many subscriptions unpack it once") {
  std::vector<CursorVerdict> cursors;
  for (const char* partition : {"a-partition-0", "a-partition-1"}) {
    for (int i = 0; i < 100; ++i) {
      CursorVerdict& cursor = cursors.emplace_back(verdict(partition, std::to_string(i)));
      cursor.last_consumer = std::make_shared<const model::ConsumerIdentity>();
    }
  }
  cursors.push_back(verdict("b", "s"));
  const results::Evaluation evaluation = build(cursors);
  const results::TopicPtr first = evaluation.find_topic(topic_name("a-partition-0"));
  const results::TopicPtr second = evaluation.find_topic(topic_name("a-partition-1"));
  REQUIRE(first->cursors.size() == 100);
  const std::shared_ptr<const model::TopicView> view = evaluation.find_view(first->name);
  for (const CursorVerdict& cursor : first->cursors) {
    CHECK(evaluation.find_topic(first->name) == first);
    CHECK(evaluation.find_view(first->name) == view);
    CHECK(evaluation.find_topic(second->name) == second);
    // Each unpacking allocates the consumer anew, whereas a copy of a verdict shares it.
    const results::Subscription merged = evaluation.find_subscription(topic_name("a"), cursor.cursor).value();
    CHECK(merged.last_consumer == cursor.last_consumer);
  }

  // Only the most recent topic stays unpacked.
  REQUIRE(evaluation.find_topic(topic_name("b")) != nullptr);
  CHECK(evaluation.find_topic(first->name) != first);
}

TEST_CASE("a cursor reader skips topics without cursors and can be moved") {
  Poll poll;
  for (const auto* name : {"a", "c", "e"}) {
    const auto view = std::make_shared<model::TopicView>();
    view->name = topic_name(name);
    poll.topics.push_back(view);
  }
  const auto evaluation = build_evaluation({verdict("b", "1"), verdict("b", "2"), verdict("d", "3")}, poll);
  auto first = std::make_unique<results::CursorReader>(evaluation);
  CHECK(first->next()->cursor == "1");
  auto second = std::move(*first);
  first.reset();
  CHECK(second.next()->cursor == "2");
  CHECK(second.next()->cursor == "3");
  CHECK(second.next() == nullptr);
  CHECK(second.next() == nullptr);
}

TEST_CASE("CursorReader returns each verdict unchanged") {
  auto full = verdict("a", "full", State::kUnknown);
  full.last_state = State::kAckHole;
  full.drain = model::Drain::kTtl;
  full.protection = full.expiration_protection = model::Protection::kDeadLetter;
  full.replicated = full.stale = full.restored_from_prometheus = full.relies_on_estimate = true;
  full.cause = model::Cause::kUnacknowledged;
  full.held = model::HeldBytes{.bytes = 7, .disk_bytes = 16, .disk_bytes_per_day = 2.5};
  full.consumers = 3;
  full.group = "f*";
  full.owner = std::string("payments");
  full.silence = model::Silence{.reason = "kept", .until_ms = kNow + kDay};
  full.longest_pause_ms = kDay;
  full.mark_delete = model::Position{101, -1};
  full.offloaded = model::OffloadedBytes{.pinned = 3, .reclaimable = 2, .topic_reclaimable = 1};
  full.hole = model::AckHoleDetails{
      .first = {100, 15}, .last = {100, 19}, .entries = 5, .holes = 1, .acked_entries_behind = 90};
  full.holder = std::make_shared<model::ConsumerIdentity>(model::ConsumerIdentity{"consumer", "", "", "", {}});
  // The members of "b" must not keep values from the topic that was unpacked before it.
  std::vector cursors{full,
                      verdict("b", "equal-1", State::kOk),
                      verdict("b", "equal-2", State::kOk),
                      verdict("b", "other-group"),
                      verdict("b", "tied-1"),
                      verdict("b", "tied-2")};
  cursors[3].group = "{group:other}";
  cursors[4].tie = cursors[5].tie =
      std::make_shared<model::Tie>(model::Tie{.cursors = {"tied-1", "tied-2"}, .count = 2});
  // Times around the poll time must not change.
  for (const TimeMs time : {TimeMs{-1}, TimeMs{0}, TimeMs{1}, kNow - 1, kNow, kNow + 1}) {
    auto& cursor = cursors.emplace_back(verdict("c", std::to_string(cursors.size() + 10)));
    cursor.inactivity = {time, time, time};
    cursor.age.since_ms = time;
    cursor.age.low_ms = cursor.age.high_ms = time;
  }
  const auto evaluation = build(cursors);
  results::CursorReader reader(evaluation);
  for (const auto& expected : cursors) {
    INFO(expected.cursor);
    const auto* actual = reader.next();
    REQUIRE(actual != nullptr);
    CHECK(encoded(*actual) == encoded(expected));
    CHECK(tied_with(*actual) == tied_with(expected));
    if (expected.tie) CHECK(actual->tie->count == 2);
  }
  CHECK(reader.next() == nullptr);
}

TEST_CASE("totals count the bytes that several cursors pin once, and a partitioned subscription once") {
  std::vector cursors{verdict("a", "old"),
                      verdict("a", "older"),
                      verdict("a", "reader", State::kOk),
                      verdict("a", "replicator", State::kStalled),
                      verdict("p-partition-0", "s"),
                      verdict("p-partition-1", "s", State::kOk),
                      verdict("shadow", "s", State::kIdle),
                      verdict("u/n/unsized", "s")};
  cursors[0].topic_reclaimable_bytes = cursors[1].topic_reclaimable_bytes = 900;
  cursors[1].pinned_bytes = 3000;
  cursors[1].offloaded = model::OffloadedBytes{.pinned = 300, .reclaimable = 100, .topic_reclaimable = 200};
  cursors[1].inactivity.since_ms = kNow - 20 * kDay;
  cursors[2].kind = model::CursorKind::kReader;
  cursors[2].pinned_bytes = 9000;
  cursors[3].kind = model::CursorKind::kReplicator;
  cursors[4].silence = model::Silence{.reason = "kept"};
  cursors[4].inactivity.since_ms = kNow - 30 * kDay;
  cursors[6].on_shadow_topic = true;
  cursors[7].pinned_bytes = std::nullopt;
  cursors[7].stale = true;
  const auto evaluation = build(cursors);

  REQUIRE(evaluation.namespaces().size() == 2);
  const auto& ns = evaluation.namespaces().at("t/n");
  CHECK(ns.topics.topics == 4);
  CHECK(ns.pinned.pinned_bytes == 3000 + 1000 + 1000);
  CHECK(ns.pinned.reclaimable_bytes == 900);
  CHECK((ns.pinned.offloaded.pinned == 300 && ns.pinned.offloaded.reclaimable == 200));
  CHECK(ns.pinned.oldest_abandoned_ms == kNow - 20 * kDay);
  CHECK((ns.pinned.pinned_complete && ns.pinned.stale_topics == 0));
  CHECK((ns.subscriptions.by_state[State::kAbandoned] == 3 && ns.subscriptions.by_state.total() == 4));
  CHECK((ns.subscriptions.muted[State::kAbandoned] == 1 && ns.subscriptions.muted.total() == 1));
  CHECK(ns.subscriptions.connected == 1);
  CHECK((ns.cursors[State::kOk] == 1 && ns.cursors.total() == 5));
  CHECK(evaluation.namespaces().at("u/n").pinned.pinned_bytes == std::nullopt);

  const auto& all = evaluation.totals();
  CHECK((all.pinned.pinned_bytes == 5000 && all.pinned.reclaimable_bytes == 900));
  CHECK((!all.pinned.pinned_complete && all.pinned.stale_topics == 1));
  CHECK(all.subscriptions.by_state[State::kAbandoned] == 4);
}

TEST_CASE("namespace totals are correct if a topic of another namespace sorts between its topics") {
  const auto evaluation = build({verdict("a/b/a", "s"), verdict("a/b/c/d", "s"), verdict("a/b/e", "s")});
  CHECK(evaluation.namespaces().at("a/b").subscriptions.by_state.total() == 2);
  CHECK(evaluation.namespaces().at("a/b/c").subscriptions.by_state.total() == 1);
  CHECK(subscriptions_of(evaluation, {.ns = "a/b"}) == "a:s d:s e:s");  // as `plan --namespace a/b` selects
  CHECK(subscriptions_of(evaluation, {.ns = "a/b/c"}) == "d:s");
}

}  // namespace evaluation_test
