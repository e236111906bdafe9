// Compares the retention library with an independent, naive broker model that enumerates entries, removes cursors and
// deletes ledgers one at a time.
#include <algorithm>
#include <numeric>
#include <random>
#include <utility>
#include <vector>

#include "pulsar/retention/pins.h"
#include "pulsar/retention/reclaim.h"
#include "support/catch.h"
#include "unit/pulsar/retention/reclaimable.h"

namespace slow_model_test {

using namespace tidemark;
using testing::reclaimable_by;

namespace {

constexpr std::int64_t kMb = 1048576;
constexpr TimeMs kNow = 3600000;

struct NaiveLedger {
  std::int64_t id;
  std::int64_t entries;
  std::int64_t bytes;
  TimeMs closed;
};

struct NaiveBroker {
  std::vector<NaiveLedger> ledgers;
  std::vector<std::pair<std::int64_t, std::int64_t>> cursors;  // mark-delete positions as ledger ID and entry ID
  std::int64_t minutes = 0;
  std::int64_t megabytes = 0;
  bool pulsar_2 = false;        // behave like Pulsar 2.x
  bool skips_retained = false;  // continue trimming past a retained ledger
  bool unloaded = false;

  // Returns the ledger of the first entry after the cursor, or the last ledger if the cursor is caught up.
  std::int64_t needed_by(std::pair<std::int64_t, std::int64_t> cursor) const {
    for (const auto& ledger : ledgers) {
      if (pulsar_2 && ledger.id == cursor.first) return ledger.id;
    }
    for (const auto& ledger : ledgers) {
      for (std::int64_t entry = 0; entry < ledger.entries; ++entry) {
        if (std::pair{ledger.id, entry} > cursor) return ledger.id;
      }
    }
    return ledgers.back().id;
  }

  bool may_delete(std::size_t at) const {
    if (minutes >= 0 && kNow - ledgers[at].closed > minutes * 60000) return true;
    if (megabytes < 0) return false;
    std::int64_t remains = 0;
    for (auto later = at + 1; later < ledgers.size(); ++later) remains += ledgers[later].bytes;
    return remains >= megabytes * kMb;
  }

  // Loads the topic, which closes the last ledger and opens an empty one.
  void load() {
    ledgers.back().closed = kNow - 1;
    ledgers.push_back({ledgers.back().id + 1, 0, 0, 0});
    for (auto& cursor : cursors) cursor = position_after_load(cursor);
    unloaded = false;
  }

  // Returns the cursor's position after a topic load, which is just before its first unacknowledged entry.
  std::pair<std::int64_t, std::int64_t> position_after_load(std::pair<std::int64_t, std::int64_t> cursor) const {
    for (const auto& ledger : ledgers) {
      for (std::int64_t entry = 0; entry < ledger.entries; ++entry) {
        if (std::pair{ledger.id, entry} > cursor) return {ledger.id, entry - 1};
      }
    }
    return {ledgers.back().id, -1};
  }

  // Trims the ledgers once and returns the deleted bytes.
  std::int64_t trim() {
    auto bound = ledgers.back().id;
    for (const auto& cursor : cursors) bound = std::min(bound, needed_by(cursor));
    std::int64_t deleted = 0;
    for (std::size_t at = 0; at + 1 < ledgers.size() && ledgers[at].id < bound;) {
      if (may_delete(at)) {
        deleted += ledgers[at].bytes;
        ledgers.erase(ledgers.begin() + static_cast<std::ptrdiff_t>(at));
      } else if (skips_retained) {
        ++at;
      } else {
        break;
      }
    }
    return deleted;
  }

  // Returns the additional bytes that trimming deletes after the given cursors are removed.
  std::int64_t freed_without(const std::vector<std::size_t>& removed) const {
    auto broker = *this;
    if (unloaded) broker.load();
    // First delete the ledgers that are deletable without any removal.
    broker.trim();
    for (auto at = removed.rbegin(); at != removed.rend(); ++at) {
      broker.cursors.erase(broker.cursors.begin() + static_cast<std::ptrdiff_t>(*at));
    }
    return broker.trim();
  }
};

class Dice {
 public:
  explicit Dice(unsigned seed) : engine_(seed) {}
  std::int64_t roll(std::int64_t from, std::int64_t to) {
    return std::uniform_int_distribution<std::int64_t>(from, to)(engine_);
  }

 private:
  std::mt19937_64 engine_;
};

NaiveBroker random_broker(Dice& dice) {
  NaiveBroker broker;
  broker.pulsar_2 = dice.roll(0, 1) == 1;
  broker.skips_retained = dice.roll(0, 1) == 1;
  broker.unloaded = dice.roll(0, 2) == 0;
  broker.minutes = dice.roll(-1, 40);
  if (dice.roll(0, 2) == 0) broker.minutes = 0;
  broker.megabytes = dice.roll(-1, 4);
  const auto count = dice.roll(1, 8);
  const bool in_order = dice.roll(0, 3) > 0;
  std::int64_t id = dice.roll(0, 3);
  TimeMs closed = 0;
  for (std::int64_t i = 0; i < count; ++i) {
    const auto entries = dice.roll(i + 1 < count ? 1 : 0, 5);
    closed = in_order ? closed + dice.roll(1, 500000) : dice.roll(1, kNow - 1);
    closed = std::min(closed, kNow - 1);
    broker.ledgers.push_back({id, entries, entries == 0 ? 0 : dice.roll(entries, kMb * 3 / 2), closed});
    id += dice.roll(1, 3);
  }
  const auto cursors = dice.roll(1, 6);
  for (std::int64_t i = 0; i < cursors; ++i) {
    const auto& ledger = broker.ledgers[static_cast<std::size_t>(dice.roll(0, count - 1))];
    const bool elsewhere = dice.roll(0, 5) == 0;  // the position may be in a deleted ledger
    broker.cursors.emplace_back(elsewhere ? dice.roll(-1, ledger.id) : ledger.id, dice.roll(-1, ledger.entries - 1));
  }
  return broker;
}

model::Ledgers ledgers_of(const NaiveBroker& broker) {
  std::vector<model::Ledger> list;
  for (const auto& ledger : broker.ledgers) {
    list.push_back({.id = ledger.id, .entries = ledger.entries, .bytes = ledger.bytes, .closed_ms = ledger.closed});
  }
  return model::Ledgers(std::move(list));
}

retention::Topic topic_of(const NaiveBroker& broker, const model::Ledgers& ledgers) {
  retention::Topic topic{.ledgers = &ledgers,
                         .retention = model::Retention{.minutes = broker.minutes, .megabytes = broker.megabytes},
                         .now = kNow};
  for (const auto& [ledger, entry] : broker.cursors) topic.durable.push_back({ledger, entry});
  topic.behavior.last_entry_pins_ledger = broker.pulsar_2;
  topic.behavior.skips_retained = broker.skips_retained;
  topic.unloaded = broker.unloaded;
  return topic;
}

}  // namespace

TEST_CASE("reclaimable bytes equal the bytes that the naive broker model deletes") {
  Dice dice(/*seed=*/20250117);
  std::int64_t freed_something = 0;
  for (int round = 0; round < 20000; ++round) {
    const auto broker = random_broker(dice);
    const auto ledgers = ledgers_of(broker);
    const auto topic = topic_of(broker, ledgers);
    INFO("round " << round);
    auto loaded = broker;
    if (loaded.unloaded) loaded.load();
    auto slowest = loaded.ledgers.back().id;
    for (const auto& cursor : loaded.cursors) slowest = std::min(slowest, loaded.needed_by(cursor));
    for (std::size_t i = 0; i < loaded.cursors.size(); ++i) {
      const auto needed = loaded.needed_by(loaded.cursors[i]);
      std::vector<std::size_t> group;
      for (std::size_t j = 0; j < loaded.cursors.size(); ++j) {
        if (loaded.needed_by(loaded.cursors[j]) == needed) group.push_back(j);
      }
      const auto share = reclaimable_by(topic, i);
      const auto expected = needed == slowest ? broker.freed_without(group) : 0;
      REQUIRE(share.bytes == expected);
      if (needed == slowest) REQUIRE(share.shared_with.size() + 1 == group.size());
      freed_something += expected > 0 ? 1 : 0;
    }
    std::vector<std::size_t> some;
    for (std::size_t i = 0; i < broker.cursors.size(); ++i) {
      if (dice.roll(0, 1) == 1) some.push_back(i);
    }
    const auto freed = broker.freed_without(some);
    REQUIRE(testing::bytes_freed_by_removing(topic, some) == freed);
    // Removing them one by one, in any order, frees the same.
    std::ranges::reverse(some);
    std::int64_t sum = 0;
    for (const auto step : testing::freed_in_order(topic, some)) sum += step.value();
    REQUIRE(sum == freed);
  }
  CHECK(freed_something > 5000);  // ensures that the test does not compare only zeros
}

TEST_CASE("every unpinned byte is assigned to exactly one category") {
  Dice dice(/*seed=*/20250118);
  for (int round = 0; round < 5000; ++round) {
    auto broker = random_broker(dice);
    const auto ledgers = ledgers_of(broker);
    const auto held = retention::classify_unpinned_bytes(topic_of(broker, ledgers));
    if (broker.unloaded) broker.load();
    INFO("round " << round);
    std::int64_t used_up = 0;  // bytes of closed ledgers that every cursor has passed
    for (std::size_t at = 0; at + 1 < broker.ledgers.size(); ++at) {
      const auto& ledger = broker.ledgers[at];
      const bool free = std::all_of(broker.cursors.begin(), broker.cursors.end(), [&](const auto& cursor) {
        auto plain = broker;
        plain.pulsar_2 = false;
        return plain.needed_by(cursor) > ledger.id;
      });
      if (free) used_up += ledger.bytes;
    }
    REQUIRE(held.retained + held.deletable + held.boundary == used_up);
    REQUIRE(held.deletable == broker.trim());
  }
}

TEST_CASE("pinned bytes match an entry-by-entry count") {
  Dice dice(/*seed=*/20250119);
  for (int round = 0; round < 5000; ++round) {
    const auto broker = random_broker(dice);
    const auto ledgers = ledgers_of(broker);
    for (const auto& cursor : broker.cursors) {
      std::int64_t entries = 0;
      std::int64_t bytes = 0;
      for (const auto& ledger : broker.ledgers) {
        std::int64_t behind = 0;
        for (std::int64_t entry = 0; entry < ledger.entries; ++entry) {
          if (std::pair{ledger.id, entry} > cursor) ++behind;
        }
        entries += behind;
        if (behind > 0) bytes += ledger.bytes - ledger.bytes / ledger.entries * (ledger.entries - behind);
      }
      const auto pin = retention::measure_pinned(ledgers, model::Position{cursor.first, cursor.second});
      INFO("round " << round);
      REQUIRE(pin.entries == entries);
      REQUIRE(pin.bytes == bytes);
    }
  }
}

}  // namespace slow_model_test
