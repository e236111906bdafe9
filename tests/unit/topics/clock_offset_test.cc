#include "topics/clock_offset.h"

#include <boost/pfr/core.hpp>
#include <concepts>
#include <set>

#include "support/catch.h"
#include "topics/assemble.h"

namespace clock_offset_test {

using namespace tidemark;

namespace {
constexpr TimeMs kNow = 1735776000000;
constexpr TimeMs kSecond = 1000;
}  // namespace

TEST_CASE("an offset within the precision of the Date header is ignored") {
  topics::ClockOffset clocks;
  CHECK(clocks.median_offset() == Duration{0});
  clocks.add_sample("a", kNow - kSecond, kNow, kNow + 40);
  CHECK(clocks.median_offset() == Duration{0});
  SECTION("a slow response widens the tolerance") {
    clocks.add_sample("a", kNow + 5 * kSecond, kNow, kNow + 20 * kSecond);
    CHECK(clocks.median_offset() == Duration{0});
  }
}

// A Date header has whole seconds, so each measured offset includes 500 ms for the missing fraction.
TEST_CASE("the cluster's clock offset is the median over its brokers") {
  topics::ClockOffset clocks;
  clocks.add_sample("a", kNow + 3600 * kSecond, kNow, kNow);
  CHECK(clocks.median_offset() == Duration{3600 * kSecond + 500});
  SECTION("a change of one second is ignored") {
    clocks.add_sample("a", kNow + 3601 * kSecond, kNow, kNow);
    CHECK(clocks.median_offset() == Duration{3600 * kSecond + 500});
  }
  SECTION("the broker's clock is corrected") {
    clocks.add_sample("a", kNow, kNow, kNow);
    CHECK(clocks.median_offset() == Duration{0});
  }
  SECTION("two more brokers have no offset") {
    clocks.add_sample("b", kNow, kNow, kNow);
    clocks.add_sample("c", kNow, kNow, kNow);
    CHECK(clocks.median_offset() == Duration{0});
    SECTION("the two brokers leave the cluster") {
      clocks.retain([](const std::string& broker) { return broker == "a"; });
      CHECK(clocks.median_offset() == Duration{3600 * kSecond + 500});
    }
  }
}

TEST_CASE("offsets are tracked per broker and default to the median") {
  topics::ClockOffset clocks;
  CHECK_FALSE(clocks.has_measured_offset());
  CHECK_FALSE(clocks.take_changed_flag());
  for (const auto* name : {"a", "b", "c"}) clocks.add_sample(name, kNow, kNow, kNow);
  CHECK(clocks.has_measured_offset());
  CHECK(clocks.take_changed_flag());
  CHECK_FALSE(clocks.take_changed_flag());
  clocks.add_sample("b", kNow - 3600 * kSecond, kNow, kNow);
  CHECK(clocks.take_changed_flag());
  CHECK(clocks.broker_offset("a") == Duration{0});
  CHECK(clocks.broker_offset("b") == Duration{500 - 3600 * kSecond});
  CHECK(clocks.broker_offset("d") == Duration{0});
  clocks.retain([](const std::string& broker) { return broker != "b"; });
  CHECK(clocks.take_changed_flag());
  CHECK(clocks.broker_offset("b") == Duration{0});
}

// Returns all times of a struct, so that the test also covers those that are added later.
template <class View>
std::set<OptionalTime*> times_of(View& view) {
  std::set<OptionalTime*> times;
  boost::pfr::for_each_field(view, [&]<class Field>(Field& field) {
    if constexpr (std::same_as<Field, OptionalTime>) times.insert(&field);
  });
  return times;
}

TEST_CASE("every broker timestamp is converted to local time, and the other times are unchanged") {
  model::TopicView view;
  model::CursorView& cursor = view.cursors.emplace_back();
  model::Consumer& consumer = cursor.consumer_list.emplace_back();
  std::set<OptionalTime*> times = times_of(view);
  times.merge(times_of(cursor));
  times.merge(times_of(consumer));
  for (OptionalTime* time : times) *time = kNow;
  // The times of polls are local already. A creation time that identifies an object must not change with the offset.
  const std::set<OptionalTime*> unchanged{
      &view.broker_stats_at_ms,    &view.stats_at_ms,         &view.internal_stats_at_ms, &view.internal_info_at_ms,
      &view.confirmed_unloaded_ms, &view.metadata_created_ms, &cursor.position_at_ms,     &cursor.consumers_at_ms,
      &cursor.backlog_at_ms,       &cursor.stats_at_ms,       &cursor.metadata_created_ms};

  topics::to_local_time(view, Duration{60 * kSecond});

  REQUIRE(times.contains(&cursor.expired_ms));
  for (OptionalTime* time : times) {
    INFO("convert a new time in to_local_time(), or list it above");
    CHECK(**time == (unchanged.contains(time) ? kNow : kNow - 60 * kSecond));
  }
}

TEST_CASE("the close times of ledgers are converted to local time, and unknown times stay unknown") {
  model::TopicView view;
  view.ledgers = model::Ledgers{{{.id = 7, .entries = 10, .bytes = 100, .closed_ms = kNow}, {.id = 8}}};
  topics::to_local_time(view, Duration{60 * kSecond});
  CHECK(view.ledgers.list().at(0).closed_ms == kNow - 60 * kSecond);
  CHECK_FALSE(view.ledgers.list().at(1).closed_ms);
  CHECK_FALSE(view.modified_ms);
}

}  // namespace clock_offset_test
