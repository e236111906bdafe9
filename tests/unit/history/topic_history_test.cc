#include "history/topic/topic_history.h"

#include "support/catch.h"
#include "unit/history/topics.h"

namespace topic_history_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct Fixture {
  history::TopicHistory history;
  model::TopicView topic = OneCursor{}.topic;

  std::optional<TimeMs> silent(TimeMs now, std::int64_t publishers, std::int64_t messages) {
    topic.stats_at_ms = now;
    topic.publishers = publishers;
    topic.messages_in = messages;
    history.observe(topic, Duration{kHour}, Duration{kHour});
    return history.no_producer_since();
  }

  void ledgers(TimeMs now, std::vector<model::Ledger> list) {
    topic.internal_at_ms = now;
    topic.ledgers = model::Ledgers(std::move(list));
    history.observe(topic, Duration{kHour}, Duration{kHour});
  }
};

}  // namespace

TEST_CASE("producer inactivity starts at the first poll without producers") {
  Fixture fixture;
  CHECK_FALSE(fixture.silent(kStart, 1, 10));
  CHECK(fixture.silent(kStart + kMinute, 0, 12) == kStart + kMinute);
  CHECK(fixture.silent(kStart + 2 * kMinute, 0, 12) == kStart + kMinute);
  SECTION("a producer published between two polls") {
    CHECK(fixture.silent(kStart + 3 * kMinute, 0, 13) == kStart + 3 * kMinute);
  }
  SECTION("a counter reset by a reload is not publishing") {
    fixture.topic.epoch = 1;
    CHECK(fixture.silent(kStart + 3 * kMinute, 0, 0) == kStart + kMinute);
    CHECK(fixture.silent(kStart + 4 * kMinute, 0, 1) == kStart + 4 * kMinute);
  }
  SECTION("messages were published after a reload") {
    fixture.topic.epoch = 1;
    CHECK(fixture.silent(kStart + 3 * kMinute, 0, 12) == kStart + 3 * kMinute);
  }
  SECTION("an unloaded topic has no producers") {
    fixture.topic.loaded = model::Loaded::kNo;
    fixture.topic.absent_at_ms = kStart + 5 * kMinute;
    fixture.history.observe(fixture.topic, Duration{kHour}, Duration{kHour});
    CHECK(fixture.history.no_producer_since() == kStart + kMinute);
  }
  SECTION("an older response is ignored") { CHECK(fixture.silent(kStart, 1, 99) == kStart + kMinute); }
}

TEST_CASE("close times are recorded for ledgers that do not report one") {
  Fixture fixture;
  fixture.ledgers(kStart, {{1, 10, 100, {}, false}, {2, 5, 50, {}, false}});
  CHECK_FALSE(fixture.history.saw_closings());
  fixture.ledgers(kStart + kMinute, {{1, 10, 100, {}, false}, {2, 10, 100, {}, false}, {4, 1, 10, {}, false}});
  CHECK_FALSE(fixture.history.closed_ms(1));
  CHECK(fixture.history.closed_ms(2) == kStart + kMinute);
  CHECK_FALSE(fixture.history.closed_ms(4));
  fixture.ledgers(kStart + 2 * kMinute,
                  {{2, 10, 100, {}, false}, {4, 9, 90, {}, false}, {5, 9, 90, {}, false}, {6, 1, 10, {}, false}});
  CHECK(fixture.history.closed_ms(2) == kStart + kMinute);
  CHECK(fixture.history.closed_ms(4) == kStart + 2 * kMinute);
  CHECK(fixture.history.closed_ms(5) == kStart + 2 * kMinute);
  fixture.ledgers(kStart + 3 * kMinute, {{6, 1, 10, {}, false}});
  CHECK_FALSE(fixture.history.saw_closings());
}

TEST_CASE("the size of the last ledger is remembered until the next rollover") {
  Fixture fixture;
  CHECK_FALSE(fixture.history.last_ledger());
  fixture.ledgers(kStart, {{1, 10, 100, {}, false}, {2, 5, 50, {}, false}});
  fixture.ledgers(kStart + kMinute, {{1, 10, 100, {}, false}, {2, 7, 70, {}, false}});
  REQUIRE(fixture.history.last_ledger());
  CHECK(fixture.history.last_ledger()->id == 2);
  CHECK(fixture.history.last_ledger()->entries == 7);
  CHECK(fixture.history.last_ledger()->bytes == 70);
  // An unloaded topic does not report the size of its last ledger.
  fixture.ledgers(kStart + 2 * kMinute, {{1, 10, 100, {}, false}, {2, {}, {}, {}, false}});
  REQUIRE(fixture.history.last_ledger());
  CHECK(fixture.history.last_ledger()->bytes == 70);
  fixture.ledgers(kStart + 3 * kMinute, {{2, 10, 100, {}, false}, {3, {}, {}, {}, false}});
  CHECK_FALSE(fixture.history.last_ledger());
}

}  // namespace topic_history_test
