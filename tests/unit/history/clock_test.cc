// Tests for correcting stored timestamps after a clock jump.
#include "history/clock.h"

#include "history/history.h"
#include "support/catch.h"
#include "support/poll.h"
#include "support/topic_list.h"
#include "unit/builders/cursor_builder.h"
#include "unit/history/random_topic.h"

namespace clock_test {

using namespace tidemark;
using namespace tidemark::testing;
using history::clock_shift;

TEST_CASE("clock_shift corrects for jumps of the local clock, and prefers shorter ages if the cause is unclear") {
  struct Row {
    const char* name;
    Duration passed;  // elapsed time on the local clock
    Duration was;     // previous broker clock offset
    Duration is;
    Duration shift;
  };
  const Duration day{kDay};
  const Duration minute{kMinute};
  const Duration none{0};
  const Duration tick{1};  // puts the previous poll before the current one
  const Row rows[] = {
      {"no clock jump", minute, none, none, none},
      {"constant offset of ten days", minute, 10 * day, 10 * day, none},
      {"local clock was ten days behind", 10 * day + minute, 10 * day, none, 10 * day},
      {"local clock was ten days behind, and the measured time is a little off", 10 * day, 10 * day, Duration{-1500},
       10 * day},
      {"local clock was ahead", minute - 10 * day, -10 * day, none, -10 * day},
      {"local clock was ahead, followed by long downtime", 11 * day, -10 * day, none, none},
      {"broker clock was ahead", minute, 10 * day, none, none},
      {"broker clock was behind", minute, -10 * day, none, none},
      {"all clocks jumped back", -10 * day, none, none, -10 * day - tick},
      {"broker clock was set forward, local clock slightly back", Duration{-2000}, none, 30 * day,
       Duration{-2000} - tick},
      {"normal drift", minute, Duration{2000}, none, none},
      {"local clock was set back by 90 seconds", -minute / 2, none, 3 * minute / 2, -minute / 2 - tick},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    CHECK(clock_shift({.at_ms = kStart, .ahead = row.was}, {.at_ms = kStart + row.passed.count(), .ahead = row.is}) ==
          row.shift);
  }
  CHECK(clock_shift({}, {.at_ms = kStart, .ahead = day}) == none);
}

TEST_CASE("all stored timestamps are shifted when the local clock jumps forward") {
  constexpr auto kBehind = 10 * kDay;
  history::History right;
  history::History set;  // recorded with a clock that was ten days behind
  right.adjust_to_clock({.at_ms = kStart, .ahead = Duration{0}});
  set.adjust_to_clock({.at_ms = kStart - kBehind, .ahead = Duration{kBehind}});
  for (const auto& [history, from] : {std::pair{&right, kStart}, std::pair{&set, kStart - kBehind}}) {
    RandomTopic generator(/*seed=*/5);
    for (int poll = 0; poll < 50; ++poll) {
      testing::Poll snapshot;
      snapshot.at_ms = from + poll * kMinute;
      snapshot.topics = {generator.at(snapshot.at_ms)};
      testing::observe_poll(*history, snapshot);
      history->series().add("disk", snapshot.at_ms, poll, Duration{kDay});
    }
  }
  const auto now = kStart + kHour;
  right.adjust_to_clock({.at_ms = now, .ahead = Duration{0}});
  set.adjust_to_clock({.at_ms = now, .ahead = Duration{0}});
  CHECK(right.take_clock_shift() == Duration{0});
  CHECK(set.take_clock_shift() == Duration{kBehind});
  CHECK(set.take_clock_shift() == Duration{0});
  int topics = 0;
  right.for_each_packed([&](std::string_view name, const topics::PackedHistory& topic) {
    ++topics;
    history::Topic expected;
    history::unpack(topic, expected);
    const auto other = set.unpack_topic(name);
    REQUIRE(other.has_value());
    CHECK(other->topic_level.seen_ms == expected.topic_level.seen_ms);
    CHECK(other->topic_level == expected.topic_level);
    CHECK(other->cursors == expected.cursors);
  });
  CHECK(topics == 1);
  CHECK(set.series().find("disk")->last_ms() == right.series().find("disk")->last_ms());
  CHECK(set.size().cursors == right.size().cursors);
}

}  // namespace clock_test
