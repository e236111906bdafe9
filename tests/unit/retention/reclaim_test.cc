#include "retention/reclaim.h"

#include "retention/pins.h"
#include "support/catch.h"
#include "unit/retention/reclaimable.h"

namespace reclaim_test {

using namespace tidemark;
using model::Ledgers;
using model::Retention;
using retention::Topic;
using testing::reclaimable_by;

namespace {

constexpr std::int64_t kMb = 1048576;

// Four closed ledgers of 1 MiB and an open ledger of 0.5 MiB.
const Ledgers& ledgers() {
  static const Ledgers five{{{1, 10, kMb, 1000, false},
                             {2, 10, kMb, 2000, false},
                             {3, 10, kMb, 3000, false},
                             {4, 10, kMb, 4000, false},
                             {5, 5, kMb / 2, {}, false}}};
  return five;
}

Topic topic(std::vector<model::Position> durable, std::optional<Retention> keep = Retention{0, 0}) {
  return {&ledgers(), std::move(durable), keep, 600000, {}};
}

}  // namespace

TEST_CASE("only removing the slowest cursor frees ledgers") {
  const auto t = topic({{1, 3}, {3, 5}, {5, 4}});
  CHECK(reclaimable_by(t, 0).bytes == 2 * kMb);
  CHECK(reclaimable_by(t, 1).bytes == 0);
  CHECK(reclaimable_by(t, 2).bytes == 0);
  CHECK(reclaimable_by(t, 0).shared_with.empty());
}

TEST_CASE("removing the only cursor frees all closed ledgers but not the open ledger") {
  CHECK(reclaimable_by(topic({{1, 3}}), 0).bytes == 4 * kMb);
  CHECK(reclaimable_by(topic({{5, 2}}), 0).bytes == 0);
}

TEST_CASE("sequential removals free the same total as a combined removal") {
  using Expected = std::vector<std::optional<std::int64_t>>;
  const auto t = topic({{1, 3}, {3, 5}, {1, 7}, {5, 4}});
  CHECK(retention::freed_in_order(t, {0, 2, 1}) == Expected{0, 2 * kMb, 2 * kMb});
  CHECK(retention::freed_in_order(t, {1, 0, 2}) == Expected{0, 0, 4 * kMb});
  CHECK(retention::freed_in_order(t, {0, 1, 2, 3}) == Expected{0, 0, 4 * kMb, 0});
  CHECK(retention::reclaimable_together(t, {0, 1, 2}) == 4 * kMb);
  CHECK(retention::freed_in_order(topic({{1, 3}}, std::nullopt), {0}) == Expected{std::nullopt});
  CHECK(retention::freed_in_order(t, {}).empty());
}

TEST_CASE("cursors that need the same ledger share their reclaimable bytes") {
  // Position 1:9 is the last entry of ledger 1, so it is equivalent to 2:-1.
  const auto t = topic({{1, 9}, {2, 4}, {5, 4}});
  CHECK(reclaimable_by(t, 0).bytes == 3 * kMb);
  CHECK(reclaimable_by(t, 0).shared_with == std::vector<std::size_t>{1});
  CHECK(reclaimable_by(t, 1).bytes == 3 * kMb);
}

TEST_CASE("on 2.x a cursor on the last entry of a closed ledger still pins it") {
  auto t = topic({{1, 9}, {2, 4}});
  t.behavior.boundary_pins = true;
  CHECK(reclaimable_by(t, 0).bytes == kMb);
}

TEST_CASE("ledgers kept by retention are not reclaimable") {
  // The topic has 4.5 MiB. With a 2 MiB limit, a ledger is deleted only if at least 2 MiB remain.
  CHECK(reclaimable_by(topic({{1, 3}}, Retention{-1, 2}), 0).bytes == 2 * kMb);
  CHECK(reclaimable_by(topic({{1, 3}}, Retention{-1, -1}), 0).bytes == 0);
  // At 600 seconds, all four closed ledgers are between 9 and 10 minutes old.
  CHECK(reclaimable_by(topic({{1, 3}}, Retention{9, -1}), 0).bytes == 4 * kMb);
  CHECK(reclaimable_by(topic({{1, 3}}, Retention{10, -1}), 0).bytes == 0);
  // With unknown retention the result is unknown, unless there is no closed ledger.
  CHECK_FALSE(reclaimable_by(topic({{1, 3}}, std::nullopt), 0).bytes);
  const Ledgers only_open{{{229, 51, 5100, {}, false}}};
  const Topic t{&only_open, {{229, 49}, {229, 50}}, std::nullopt, 600000, {}};
  CHECK(reclaimable_by(t, 0).bytes == 0);
}

TEST_CASE("an unknown close time makes the result unknown under time-based retention") {
  const Ledgers unknown{{{1, 10, kMb, {}, false}, {2, 1, 10, {}, false}}};
  Topic t{&unknown, {{1, 3}}, Retention{9, -1}, 600000, {}};
  CHECK_FALSE(reclaimable_by(t, 0).bytes);
  t.retention = Retention{0, 0};
  CHECK(reclaimable_by(t, 0).bytes == kMb);
}

TEST_CASE("several cursors removed together") {
  const auto t = topic({{1, 3}, {3, 5}, {5, 4}});
  CHECK(retention::reclaimable_together(t, {0, 1}) == 4 * kMb);
  CHECK(retention::reclaimable_together(t, {1}) == 0);
  CHECK(retention::reclaimable_together(t, {}) == 0);
}

TEST_CASE("physical bytes count every replica, but offloaded ledgers only once") {
  const Ledgers mixed{{{1, 10, kMb, 1000, true}, {2, 10, kMb, 2000, false}, {3, 1, 10, {}, false}}};
  const Topic t{&mixed, {{1, 3}}, Retention{0, 0}, 600000, {}};
  CHECK(retention::reclaimable_together(t, {0}) == 2 * kMb);
  CHECK(retention::reclaimable_together(t, {0}, 3) == 4 * kMb);
}

TEST_CASE("an unknown last ledger size makes the result unknown under size-based retention") {
  const Ledgers unloaded{{{1, 10, 2 * kMb, 1000, false}, {2, 10, 2 * kMb, 2000, false}, {3, {}, {}, {}, false}}};
  Topic t{&unloaded, {{1, 3}}, Retention{-1, 2}, 600000, {}};
  CHECK_FALSE(reclaimable_by(t, 0).bytes);  // deleting ledger 2 depends on the size of ledger 3
  t.retention = Retention{-1, -1};
  CHECK(reclaimable_by(t, 0).bytes == 0);
  t.retention = Retention{0, 0};
  CHECK(reclaimable_by(t, 0).bytes == 4 * kMb);
}

TEST_CASE("a removal loads an unloaded topic, which closes its last ledger") {
  auto t = topic({{1, 3}, {5, 1}, {5, 4}});
  CHECK(retention::reclaimable_together(t, {0, 1}) == 4 * kMb);
  t.unloaded = true;
  CHECK(reclaimable_by(t, 0).bytes == 4 * kMb);
  CHECK(reclaimable_by(t, 1).shared_with.empty());
  CHECK(retention::reclaimable_together(t, {0, 1}) == 4 * kMb + kMb / 2);  // the remaining cursor is caught up
  CHECK(retention::reclaimable_together(t, {0, 1, 2}) == 4 * kMb + kMb / 2);
  CHECK(retention::unpinned(t).deletable == 0);
  CHECK(retention::unpinned(topic({{5, 4}})).last == kMb / 2);
  SECTION("the age of the last ledger is reset") {
    t.retention = Retention{1, -1};
    CHECK(retention::reclaimable_together(t, {0, 1}) == 4 * kMb);
    t.retention = Retention{1, 0};
    CHECK(retention::reclaimable_together(t, {0, 1}) == 4 * kMb + kMb / 2);
  }
  SECTION("a fully acknowledged last ledger is deletable") {
    t.durable = {{5, 4}};
    CHECK(retention::unpinned(t).deletable == 4 * kMb + kMb / 2);
    CHECK(retention::unpinned(t).last == 0);
    CHECK(reclaimable_by(t, 0).bytes == 0);
  }
  SECTION("on Pulsar 2.x the load moves cursors past fully acknowledged ledgers") {
    t.behavior = retention::trim_behavior_of("2.10.5");
    t.durable = {{1, 9}, {2, 4}};
    CHECK(reclaimable_by(t, 0).shared_with == std::vector<std::size_t>{1});
    CHECK(retention::unpinned(t).boundary == 0);
  }
  SECTION("a last ledger of unknown size is not counted") {
    const Ledgers unknown{{{1, 10, kMb, 1000, false}, {2, {}, {}, {}, false}}};
    t.ledgers = &unknown;
    t.durable = {{1, 3}};
    CHECK(reclaimable_by(t, 0).bytes == kMb);
  }
}

TEST_CASE("unpinned bytes are split by the reason why they are still stored") {
  const auto free = retention::unpinned(topic({{3, 5}}));
  CHECK(free.deletable == 2 * kMb);
  CHECK(free.deletable_ids == std::vector<std::int64_t>{1, 2});
  CHECK(free.retained == 0);
  CHECK(retention::unpinned(topic({{3, 5}}, Retention{-1, 4})).retained == 2 * kMb);
  CHECK(retention::unpinned(topic({{3, 5}}, Retention{9, -1})).deletable == 2 * kMb);
  CHECK(retention::unpinned(topic({{3, 5}}, std::nullopt)).deletable == 0);
  CHECK(retention::unpinned(topic({{5, 4}})).last == kMb / 2);
  CHECK(retention::unpinned(topic({{5, 3}})).last == 0);
  CHECK(retention::unpinned(topic({{5, 4}, {4, 2}})).last == 0);
  CHECK(retention::unpinned(topic({})).deletable == 4 * kMb);
  CHECK(retention::unpinned(topic({})).last == kMb / 2);
}

TEST_CASE("on Pulsar 2.x a cursor on the last entry keeps a fully acknowledged ledger") {
  auto t = topic({{2, 9}, {4, 3}});
  CHECK(retention::unpinned(t).boundary == 0);
  CHECK(retention::unpinned(t).deletable == 2 * kMb);
  t.behavior = retention::trim_behavior_of("2.10.5");
  CHECK(retention::unpinned(t).boundary == kMb);
  CHECK(retention::unpinned(t).deletable == kMb);
  t.retention.reset();
  CHECK(retention::unpinned(t).boundary == kMb);
  t.retention = Retention{-1, -1};
  CHECK(retention::unpinned(t).boundary == 0);
  CHECK(retention::unpinned(t).retained == 2 * kMb);
}

TEST_CASE("trim behavior is derived from the broker version") {
  CHECK(retention::trim_behavior_of("2.8.2").boundary_pins);
  CHECK_FALSE(retention::trim_behavior_of("3.0.0").boundary_pins);
  CHECK_FALSE(retention::trim_behavior_of("").boundary_pins);
  CHECK(retention::trim_behavior_of("2.8.1").readers_pin);
  CHECK_FALSE(retention::trim_behavior_of("2.8.2").readers_pin);
  CHECK(retention::trim_behavior_of("2.8.0").compares_whole_size);
  CHECK_FALSE(retention::trim_behavior_of("2.8.1").compares_whole_size);
  for (const auto* skips : {"2.8.1", "2.9.0", "2.10.5", "2.11.2", "3.0.1", "3.1.3"})
    CHECK(retention::trim_behavior_of(skips).skips_retained);
  for (const auto* stops : {"2.8.0", "2.10.6", "2.11.3", "3.0.2", "3.2.0", "4.0.7", "5.0.1"}) {
    CHECK_FALSE(retention::trim_behavior_of(stops).skips_retained);
  }
}

TEST_CASE("only some versions continue trimming past a retained ledger") {
  // The first ledger has the newest close time, as can happen after a topic load.
  const Ledgers odd{{{1, 10, kMb, 590000, false}, {2, 10, kMb, 2000, false}, {3, 1, 10, {}, false}}};
  Topic t{&odd, {}, Retention{1, -1}, 600000, {}};
  CHECK(retention::unpinned(t).deletable == 0);
  CHECK(retention::unpinned(t).retained == 2 * kMb);
  t.behavior = retention::trim_behavior_of("2.10.5");
  CHECK(retention::unpinned(t).deletable == kMb);
  CHECK(retention::unpinned(t).retained == kMb);
}

TEST_CASE("Pulsar 2.8.0 deletes all closed ledgers once the total size exceeds the limit") {
  auto t = topic({{5, 4}}, Retention{-1, 4});
  CHECK(retention::unpinned(t).deletable == 0);
  t.behavior = retention::trim_behavior_of("2.8.0");
  CHECK(retention::unpinned(t).deletable == 4 * kMb);
  t.retention = Retention{-1, 5};
  CHECK(retention::unpinned(t).deletable == 0);
}

TEST_CASE("very large retention limits keep all ledgers without overflowing") {
  constexpr auto kHuge = std::int64_t{1} << 53;
  CHECK(reclaimable_by(topic({{1, 3}}, Retention{-1, kHuge}), 0).bytes == 0);
  CHECK(reclaimable_by(topic({{1, 3}}, Retention{kHuge, -1}), 0).bytes == 0);
}

TEST_CASE("a cursor before the first ledger pins everything and a cursor after the last pins nothing") {
  CHECK(reclaimable_by(topic({{-1, -2}, {5, 4}}), 0).bytes == 4 * kMb);
  CHECK(reclaimable_by(topic({{9, 2}, {5, 4}}), 0).bytes == 0);
  CHECK(reclaimable_by(topic({{9, 2}, {5, 4}}), 1).bytes == 0);
  CHECK(retention::pinned(ledgers(), {-1, -2}).bytes == 4 * kMb + kMb / 2);
  CHECK(retention::pinned(ledgers(), {9, 2}).bytes == 0);
  CHECK(retention::pins_entries(ledgers(), {9, 2}) == false);
}

// Code that visits every ledger per ledger or per cursor needs many minutes for this test.
TEST_CASE("predictions scale to a topic with many ledgers and cursors") {
  constexpr std::int64_t kCount = 100'000;
  std::vector<model::Ledger> list;
  std::vector<std::size_t> order;
  auto t = topic({}, Retention{1, 2 * kCount});
  for (std::int64_t id = 0; id < kCount; ++id) {
    list.push_back({id, 10, kMb, 1000, false});
    order.push_back(t.durable.size());
    t.durable.push_back({id, -1});
  }
  const Ledgers many(std::move(list));
  t.ledgers = &many;
  CHECK(retention::freed_in_order(t, order)[kCount / 2] == kMb);
  CHECK(retention::freed_by_slower_cursors(t, order).back() == (kCount - 1) * kMb);
  std::int64_t pinned = 0;
  for (const auto& position : t.durable) pinned += retention::pinned(many, position).entries.value_or(0);
  CHECK(pinned == 10 * kCount * (kCount + 1) / 2);
}

}  // namespace reclaim_test
