#include "pulsar/retention/reclaim.h"

#include "pulsar/retention/pins.h"
#include "support/catch.h"
#include "unit/pulsar/retention/reclaimable.h"

namespace reclaim_test {

using namespace tidemark;
using model::Ledgers;
using model::Position;
using model::Retention;
using retention::Topic;
using testing::reclaimable_by;

namespace {

constexpr std::int64_t kMb = 1048576;
constexpr TimeMs kNow = 600'000;

// Four closed ledgers of 1 MiB and an open ledger of 0.5 MiB.
const Ledgers& ledgers() {
  static const Ledgers five{{{.id = 1, .entries = 10, .bytes = kMb, .closed_ms = 1000},
                             {.id = 2, .entries = 10, .bytes = kMb, .closed_ms = 2000},
                             {.id = 3, .entries = 10, .bytes = kMb, .closed_ms = 3000},
                             {.id = 4, .entries = 10, .bytes = kMb, .closed_ms = 4000},
                             {.id = 5, .entries = 5, .bytes = kMb / 2}}};
  return five;
}

Topic with_cursors_at(std::vector<Position> durable,
                      std::optional<Retention> keep = Retention{.minutes = 0, .megabytes = 0}) {
  return {.ledgers = &ledgers(), .durable = std::move(durable), .retention = keep, .now = kNow};
}

}  // namespace

TEST_CASE("only removing the slowest cursor frees ledgers") {
  const auto topic = with_cursors_at({Position{1, 3}, Position{3, 5}, Position{5, 4}});
  CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == 2 * kMb);
  CHECK(reclaimable_by(topic, /*cursor=*/1).bytes == 0);
  CHECK(reclaimable_by(topic, /*cursor=*/2).bytes == 0);
  CHECK(reclaimable_by(topic, /*cursor=*/0).shared_with.empty());
}

TEST_CASE("removing the only cursor frees all closed ledgers but not the open ledger") {
  CHECK(reclaimable_by(with_cursors_at({Position{1, 3}}), /*cursor=*/0).bytes == 4 * kMb);
  CHECK(reclaimable_by(with_cursors_at({Position{5, 2}}), /*cursor=*/0).bytes == 0);
}

TEST_CASE("sequential removals free the same total as a combined removal") {
  using Expected = std::vector<std::optional<std::int64_t>>;
  const auto topic = with_cursors_at({Position{1, 3}, Position{3, 5}, Position{1, 7}, Position{5, 4}});
  CHECK(testing::freed_in_order(topic, /*order=*/{0, 2, 1}) == Expected{0, 2 * kMb, 2 * kMb});
  CHECK(testing::freed_in_order(topic, /*order=*/{1, 0, 2}) == Expected{0, 0, 4 * kMb});
  CHECK(testing::freed_in_order(topic, /*order=*/{0, 1, 2, 3}) == Expected{0, 0, 4 * kMb, 0});
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1, 2}) == 4 * kMb);
  CHECK(testing::freed_in_order(with_cursors_at({Position{1, 3}}, std::nullopt), {0}) == Expected{std::nullopt});
  CHECK(testing::freed_in_order(topic, /*order=*/{}).empty());
}

TEST_CASE("cursors that need the same ledger share their reclaimable bytes") {
  // Position 1:9 is the last entry of ledger 1, so it is equivalent to 2:-1.
  const auto topic = with_cursors_at({Position{1, 9}, Position{2, 4}, Position{5, 4}});
  CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == 3 * kMb);
  CHECK(reclaimable_by(topic, /*cursor=*/0).shared_with == std::vector<std::size_t>{1});
  CHECK(reclaimable_by(topic, /*cursor=*/1).bytes == 3 * kMb);
}

TEST_CASE("on 2.x a cursor on the last entry of a closed ledger still pins it") {
  auto topic = with_cursors_at({Position{1, 9}, Position{2, 4}});
  topic.behavior.last_entry_pins_ledger = true;
  CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == kMb);
}

TEST_CASE("ledgers kept by retention are not reclaimable") {
  // The topic has 4.5 MiB. With a 2 MiB limit, a ledger is deleted only if at least 2 MiB remain.
  CHECK(
      reclaimable_by(with_cursors_at({Position{1, 3}}, Retention{.minutes = -1, .megabytes = 2}), /*cursor=*/0).bytes ==
      2 * kMb);
  CHECK(reclaimable_by(with_cursors_at({Position{1, 3}}, Retention{.minutes = -1, .megabytes = -1}), /*cursor=*/0)
            .bytes == 0);
  // At 600 seconds, all four closed ledgers are between 9 and 10 minutes old.
  CHECK(
      reclaimable_by(with_cursors_at({Position{1, 3}}, Retention{.minutes = 9, .megabytes = -1}), /*cursor=*/0).bytes ==
      4 * kMb);
  CHECK(reclaimable_by(with_cursors_at({Position{1, 3}}, Retention{.minutes = 10, .megabytes = -1}), /*cursor=*/0)
            .bytes == 0);
  // With unknown retention the result is unknown, unless there is no closed ledger.
  CHECK_FALSE(reclaimable_by(with_cursors_at({Position{1, 3}}, std::nullopt), /*cursor=*/0).bytes);
  const Ledgers only_open{{{.id = 229, .entries = 51, .bytes = 5100}}};
  const Topic topic{.ledgers = &only_open, .durable = {Position{229, 49}, Position{229, 50}}, .now = kNow};
  CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == 0);
}

TEST_CASE("an unknown close time makes the result unknown under time-based retention") {
  const Ledgers unknown{{{.id = 1, .entries = 10, .bytes = kMb}, {.id = 2, .entries = 1, .bytes = 10}}};
  Topic topic{.ledgers = &unknown,
              .durable = {Position{1, 3}},
              .retention = Retention{.minutes = 9, .megabytes = -1},
              .now = kNow};
  CHECK_FALSE(reclaimable_by(topic, /*cursor=*/0).bytes);
  topic.retention = Retention{.minutes = 0, .megabytes = 0};
  CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == kMb);
}

TEST_CASE("reclaimable_together frees ledgers only if the removed cursors include the slowest one") {
  const auto topic = with_cursors_at({Position{1, 3}, Position{3, 5}, Position{5, 4}});
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1}) == 4 * kMb);
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{1}) == 0);
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{}) == 0);
}

TEST_CASE("an unknown last ledger size makes the result unknown under size-based retention") {
  const Ledgers unloaded{{{.id = 1, .entries = 10, .bytes = 2 * kMb, .closed_ms = 1000},
                          {.id = 2, .entries = 10, .bytes = 2 * kMb, .closed_ms = 2000},
                          {.id = 3}}};
  Topic topic{.ledgers = &unloaded,
              .durable = {Position{1, 3}},
              .retention = Retention{.minutes = -1, .megabytes = 2},
              .now = kNow};
  CHECK_FALSE(reclaimable_by(topic, /*cursor=*/0).bytes);  // deleting ledger 2 depends on the size of ledger 3
  topic.retention = Retention{.minutes = -1, .megabytes = -1};
  CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == 0);
  topic.retention = Retention{.minutes = 0, .megabytes = 0};
  CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == 4 * kMb);
}

TEST_CASE("on an unloaded topic, the last ledger is reclaimable too, because a removal loads the topic and closes it") {
  auto topic = with_cursors_at({Position{1, 3}, Position{5, 1}, Position{5, 4}});
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1}) == 4 * kMb);
  topic.unloaded = true;
  CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == 4 * kMb);
  CHECK(reclaimable_by(topic, /*cursor=*/1).shared_with.empty());
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1}) ==
        4 * kMb + kMb / 2);  // the remaining cursor is caught up
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1, 2}) == 4 * kMb + kMb / 2);
  CHECK(retention::classify_unpinned_bytes(topic).deletable == 0);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({Position{5, 4}})).last == kMb / 2);
  SECTION("the age of the last ledger is reset") {
    topic.retention = Retention{.minutes = 1, .megabytes = -1};
    CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1}) == 4 * kMb);
    topic.retention = Retention{.minutes = 1, .megabytes = 0};
    CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1}) == 4 * kMb + kMb / 2);
  }
  SECTION("a fully acknowledged last ledger is deletable") {
    topic.durable = {Position{5, 4}};
    CHECK(retention::classify_unpinned_bytes(topic).deletable == 4 * kMb + kMb / 2);
    CHECK(retention::classify_unpinned_bytes(topic).last == 0);
    CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == 0);
  }
  SECTION("on Pulsar 2.x the load moves cursors past fully acknowledged ledgers") {
    topic.behavior = retention::trim_behavior_for_version("2.10.5");
    topic.durable = {Position{1, 9}, Position{2, 4}};
    CHECK(reclaimable_by(topic, /*cursor=*/0).shared_with == std::vector<std::size_t>{1});
    CHECK(retention::classify_unpinned_bytes(topic).boundary == 0);
  }
  SECTION("a last ledger of unknown size is not counted") {
    const Ledgers unknown{{{.id = 1, .entries = 10, .bytes = kMb, .closed_ms = 1000}, {.id = 2}}};
    topic.ledgers = &unknown;
    topic.durable = {Position{1, 3}};
    CHECK(reclaimable_by(topic, /*cursor=*/0).bytes == kMb);
  }
}

TEST_CASE("unpinned bytes are split by the reason why they are still stored") {
  const auto free = retention::classify_unpinned_bytes(with_cursors_at({Position{3, 5}}));
  CHECK(free.deletable == 2 * kMb);
  CHECK(free.deletable_ids == std::vector<std::int64_t>{1, 2});
  CHECK(free.retained == 0);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({Position{3, 5}}, Retention{.minutes = -1, .megabytes = 4}))
            .retained == 2 * kMb);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({Position{3, 5}}, Retention{.minutes = 9, .megabytes = -1}))
            .deletable == 2 * kMb);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({Position{3, 5}}, std::nullopt)).deletable == 0);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({Position{5, 4}})).last == kMb / 2);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({Position{5, 3}})).last == 0);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({Position{5, 4}, Position{4, 2}})).last == 0);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({})).deletable == 4 * kMb);
  CHECK(retention::classify_unpinned_bytes(with_cursors_at({})).last == kMb / 2);
}

TEST_CASE("on Pulsar 2.x a cursor on the last entry keeps a fully acknowledged ledger") {
  auto topic = with_cursors_at({Position{2, 9}, Position{4, 3}});
  CHECK(retention::classify_unpinned_bytes(topic).boundary == 0);
  CHECK(retention::classify_unpinned_bytes(topic).deletable == 2 * kMb);
  topic.behavior = retention::trim_behavior_for_version("2.10.5");
  CHECK(retention::classify_unpinned_bytes(topic).boundary == kMb);
  CHECK(retention::classify_unpinned_bytes(topic).deletable == kMb);
  topic.retention.reset();
  CHECK(retention::classify_unpinned_bytes(topic).boundary == kMb);
  topic.retention = Retention{.minutes = -1, .megabytes = -1};
  CHECK(retention::classify_unpinned_bytes(topic).boundary == 0);
  CHECK(retention::classify_unpinned_bytes(topic).retained == 2 * kMb);
}

TEST_CASE("trim behavior is derived from the broker version") {
  CHECK(retention::trim_behavior_for_version("2.8.2").last_entry_pins_ledger);
  CHECK_FALSE(retention::trim_behavior_for_version("3.0.0").last_entry_pins_ledger);
  CHECK_FALSE(retention::trim_behavior_for_version("").last_entry_pins_ledger);
  CHECK(retention::trim_behavior_for_version("2.8.1").readers_pin);
  CHECK_FALSE(retention::trim_behavior_for_version("2.8.2").readers_pin);
  CHECK(retention::trim_behavior_for_version("2.8.0").compares_whole_size);
  CHECK_FALSE(retention::trim_behavior_for_version("2.8.1").compares_whole_size);
  for (const auto* skips : {"2.8.1", "2.9.0", "2.10.5", "2.11.2", "3.0.1", "3.1.3"})
    CHECK(retention::trim_behavior_for_version(skips).skips_retained);
  for (const auto* stops : {"2.8.0", "2.10.6", "2.11.3", "3.0.2", "3.2.0", "4.0.7", "5.0.1"}) {
    CHECK_FALSE(retention::trim_behavior_for_version(stops).skips_retained);
  }
}

TEST_CASE("only some versions continue trimming past a retained ledger") {
  // The first ledger has the newest close time, as can happen after a topic load.
  const Ledgers odd{{{.id = 1, .entries = 10, .bytes = kMb, .closed_ms = 590000},
                     {.id = 2, .entries = 10, .bytes = kMb, .closed_ms = 2000},
                     {.id = 3, .entries = 1, .bytes = 10}}};
  Topic topic{.ledgers = &odd, .retention = Retention{.minutes = 1, .megabytes = -1}, .now = kNow};
  CHECK(retention::classify_unpinned_bytes(topic).deletable == 0);
  CHECK(retention::classify_unpinned_bytes(topic).retained == 2 * kMb);
  topic.behavior = retention::trim_behavior_for_version("2.10.5");
  CHECK(retention::classify_unpinned_bytes(topic).deletable == kMb);
  CHECK(retention::classify_unpinned_bytes(topic).retained == kMb);
}

TEST_CASE("Pulsar 2.8.0 deletes all closed ledgers once the total size exceeds the limit") {
  auto topic = with_cursors_at({Position{5, 4}}, Retention{.minutes = -1, .megabytes = 4});
  CHECK(retention::classify_unpinned_bytes(topic).deletable == 0);
  topic.behavior = retention::trim_behavior_for_version("2.8.0");
  CHECK(retention::classify_unpinned_bytes(topic).deletable == 4 * kMb);
  topic.retention = Retention{.minutes = -1, .megabytes = 5};
  CHECK(retention::classify_unpinned_bytes(topic).deletable == 0);
}

TEST_CASE("very large retention limits keep all ledgers without overflowing") {
  constexpr auto kHuge = std::int64_t{1} << 53;
  CHECK(reclaimable_by(with_cursors_at({Position{1, 3}}, Retention{.minutes = -1, .megabytes = kHuge}), /*cursor=*/0)
            .bytes == 0);
  CHECK(reclaimable_by(with_cursors_at({Position{1, 3}}, Retention{.minutes = kHuge, .megabytes = -1}), /*cursor=*/0)
            .bytes == 0);
}

TEST_CASE("a cursor before the first ledger pins everything and a cursor after the last pins nothing") {
  CHECK(reclaimable_by(with_cursors_at({Position{-1, -2}, Position{5, 4}}), /*cursor=*/0).bytes == 4 * kMb);
  CHECK(reclaimable_by(with_cursors_at({Position{9, 2}, Position{5, 4}}), /*cursor=*/0).bytes == 0);
  CHECK(reclaimable_by(with_cursors_at({Position{9, 2}, Position{5, 4}}), /*cursor=*/1).bytes == 0);
  CHECK(retention::measure_pinned(ledgers(), Position{-1, -2}).bytes == 4 * kMb + kMb / 2);
  CHECK(retention::measure_pinned(ledgers(), Position{9, 2}).bytes == 0);
  CHECK(retention::pins_entries(ledgers(), Position{9, 2}) == false);
}

// This guards against quadratic run time: visiting every ledger for each ledger or cursor would take many minutes.
TEST_CASE("predictions scale to a topic with many ledgers and cursors") {
  constexpr std::int64_t kCount = 100'000;
  std::vector<model::Ledger> list;
  std::vector<std::size_t> order;
  auto topic = with_cursors_at({}, Retention{.minutes = 1, .megabytes = 2 * kCount});
  for (std::int64_t id = 0; id < kCount; ++id) {
    list.push_back({.id = id, .entries = 10, .bytes = kMb, .closed_ms = 1000});
    order.push_back(topic.durable.size());
    topic.durable.push_back({id, -1});
  }
  const Ledgers many(std::move(list));
  topic.ledgers = &many;
  CHECK(testing::freed_in_order(topic, order)[kCount / 2] == kMb);
  CHECK(testing::bytes_freed_by_removing(topic, order) == (kCount - 1) * kMb);
  std::int64_t pinned = 0;
  for (const auto& position : topic.durable) pinned += retention::measure_pinned(many, position).entries.value_or(0);
  CHECK(pinned == 10 * kCount * (kCount + 1) / 2);
}

}  // namespace reclaim_test
