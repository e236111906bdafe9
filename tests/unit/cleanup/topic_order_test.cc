#include "cleanup/apply/topic_order.h"

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include "support/catch.h"

namespace topic_order_test {

using tidemark::cleanup::TopicOrder;
using tidemark::plan::PlannedRemoval;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t kLimit = 16;

PlannedRemoval removal_of(const std::string& topic, std::string subscription) {
  PlannedRemoval removal;
  removal.topic = "persistent://" + topic;
  removal.subscription = std::move(subscription);
  return removal;
}

}  // namespace

TEST_CASE("a low rate limit leaves room for fewer topics") {
  CHECK(TopicOrder(1s).max_topics() == 1);
  CHECK(TopicOrder(101ms).max_topics() == 1);
  CHECK(TopicOrder(50ms).max_topics() == 4);
  CHECK(TopicOrder(10ms).max_topics() == 16);
}

TEST_CASE("topics start in order, and overlap only after three removals") {
  TopicOrder order(10ms);
  CHECK_FALSE(order.may_start(1, kLimit));
  order.start(0, {});
  order.count_removal();
  order.count_removal();
  CHECK_FALSE(order.may_start(1, kLimit));
  order.count_removal();
  CHECK(order.may_start(1, kLimit));
  CHECK_FALSE(order.may_start(1, /*limit=*/1));
  CHECK_FALSE(order.may_start(2, kLimit));
}

TEST_CASE("a topic with many partitions leaves no room for another") {
  PlannedRemoval removal = removal_of("acme/shop/orders", "audit");
  removal.cursors.resize(3 * kLimit);
  TopicOrder order(10ms);
  for (int removals = 0; removals < 3; ++removals) order.count_removal();
  order.start(0, {&removal});
  CHECK_FALSE(order.may_start(1, kLimit));
  CHECK(order.may_start(1, kLimit + 1));
}

TEST_CASE("a topic waits only for the checks of earlier topics with one of its names") {
  const PlannedRemoval first = removal_of("acme/shop/invoices", "close");
  const PlannedRemoval namesake = removal_of("acme/shop/refunds", "close");
  const PlannedRemoval other_name = removal_of("acme/shop/orders", "audit");
  const PlannedRemoval other_namespace = removal_of("acme/web/clicks", "close");
  TopicOrder order(10ms);
  order.start(0, {&first});
  order.start(1, {&namesake});
  order.start(2, {&other_name});
  order.start(3, {&other_namespace});
  CHECK(order.count_unsettled_before(0, first) == 0);
  CHECK(order.count_unsettled_before(2, other_name) == 0);
  CHECK(order.count_unsettled_before(3, other_namespace) == 0);
  CHECK_FALSE(order.may_begin_check(1));

  const TopicOrder::Time began{1h};
  order.begin_check(0, began);
  CHECK(order.may_begin_check(1));
  CHECK(order.next_check() == began + 10ms);
  order.end_check(0);
  CHECK(order.next_check() < began);
  CHECK(order.count_unsettled_before(1, namesake) == 1);  // The check may still be repeated.

  SECTION("until the name is settled there") { order.settle(0, first); }
  SECTION("or that topic ends") { order.finish(0); }
  CHECK(order.count_unsettled_before(1, namesake) == 0);
}

TEST_CASE("a question does not wait for a topic that waits for its answer") {
  const PlannedRemoval first = removal_of("acme/shop/invoices", "close");
  const PlannedRemoval namesake = removal_of("acme/shop/refunds", "close");
  TopicOrder order(10ms);
  order.start(0, {&first});
  order.start(1, {&namesake});
  order.announce_question(0);
  CHECK_FALSE(order.may_ask(0));
  order.set_waiting(1, &namesake);
  CHECK(order.may_ask(0));
}

TEST_CASE("a question waits for the other topics, and the first topic asks first") {
  TopicOrder order(10ms);
  for (std::size_t topic = 0; topic < 3; ++topic) {
    order.start(topic, {});
    order.count_removal();
  }
  CHECK(order.may_start(3, kLimit));
  order.announce_question(0);
  order.announce_question(2);
  CHECK_FALSE(order.may_start(3, kLimit));
  CHECK_FALSE(order.may_ask(0));
  order.finish(1);
  CHECK(order.may_ask(0));
  CHECK_FALSE(order.may_ask(2));
  order.finish(0);
  CHECK(order.may_ask(2));
}

}  // namespace topic_order_test
