#include "detect/rules/disk/stored.h"

#include <algorithm>
#include <map>
#include <optional>
#include <span>

namespace tidemark::detect {
namespace {

using model::State;

constexpr std::array<std::string_view, kParts> kNames{"kept ", "pinned ", "paused ", "lagging ", "replication "};

struct Sums {
  std::int64_t topics = 0;
  std::int64_t unknown = 0;
  std::int64_t stored = 0;
  std::array<std::int64_t, kParts> parts{};
};

std::int64_t waits(const model::CursorVerdict& verdict) {
  return std::max(verdict.pinned_entries.value_or(0), verdict.backlog_entries.value_or(0));
}

Part part_of(const model::CursorVerdict& verdict) {
  if (verdict.kind == model::CursorKind::kReplicator) return Part::kReplication;
  switch (counted_state(verdict)) {
    case State::kIdle:
    case State::kRewound:
      return Part::kIdle;
    case State::kUnknown:
      return verdict.consumers.value_or(0) > 0 ? Part::kLagging : Part::kIdle;
    case State::kOk:
    case State::kLagging:
    case State::kDelayed:
      return Part::kLagging;
    default:
      return Part::kPinned;
  }
}

using Cursors = std::span<const model::CursorVerdict>;

template <class Slower>
const model::CursorVerdict* slowest_of(Cursors cursors, bool placed, Slower is_slower) {
  const model::CursorVerdict* slowest = nullptr;
  for (const auto& one : cursors) {
    if (one.kind == model::CursorKind::kReader || one.mark_delete.has_value() != placed) continue;
    if (slowest == nullptr || is_slower(one, *slowest)) slowest = &one;
  }
  return slowest;
}

// The slowest cursor that pins; null: there is none. By their places, also those that a history knows. Who has none
// that is new enough to tell goes by what waits; if it is well, it holds nothing behind one that is not.
const model::CursorVerdict* holder_of(Cursors cursors) {
  const auto* placed =
      slowest_of(cursors, true, [](const auto& a, const auto& b) { return *a.mark_delete < *b.mark_delete; });
  const auto* other = slowest_of(cursors, false, [](const auto& a, const auto& b) { return waits(a) > waits(b); });
  if (placed == nullptr || other == nullptr) return placed != nullptr ? placed : other;
  const bool well = counted_state(*other) == State::kOk && counted_state(*placed) != State::kOk;
  return !well && waits(*other) > waits(*placed) ? other : placed;
}

// As a broker counts it, tiered storage included. Of a topic that is unloaded since before our start none did: by its
// metadata.
std::optional<std::int64_t> total_of(const model::TopicView& topic) {
  if (topic.total_bytes || topic.loaded != model::Loaded::kNo || topic.ledgers.empty()) return topic.total_bytes;
  std::int64_t sum = 0;
  for (const auto& ledger : topic.ledgers.list()) {
    if (!ledger.bytes) return std::nullopt;
    sum += *ledger.bytes;
  }
  return sum;
}

void add(const model::TopicView& topic, std::span<const model::CursorVerdict> cursors, Sums& sums) {
  ++sums.topics;
  const auto told = total_of(topic);
  if (!told) {
    ++sums.unknown;
    return;
  }
  const auto* holder = holder_of(cursors);
  const auto part = holder != nullptr ? part_of(*holder) : Part::kLagging;
  const auto total = std::max<std::int64_t>(0, *told - offloaded_bytes(topic));
  const auto pinned = holder != nullptr ? holder->pinned_bytes.value_or(total) : total;
  // A backlog ends with the newest, so what is left on the bookies is the last of it.
  const auto backlog = std::clamp<std::int64_t>(topic.backlog_bytes.value_or(pinned), 0, total);
  sums.stored += total;
  sums.parts.at(static_cast<std::size_t>(Part::kKept)) += total - backlog;
  sums.parts.at(static_cast<std::size_t>(part)) += backlog;
}

}  // namespace

std::int64_t offloaded_bytes(const model::TopicView& topic) {
  std::int64_t sum = 0;
  for (const auto& ledger : topic.ledgers.list()) sum += ledger.offloaded ? ledger.bytes.value_or(0) : 0;
  return sum;
}

std::string stored_name(std::string_view ns) { return "stored " + std::string(ns); }

std::string part_name(Part part, std::string_view ns) {
  return std::string(kNames.at(static_cast<std::size_t>(part))).append(ns);
}

void observe_stored(const model::Snapshot& snapshot, const std::vector<model::CursorVerdict>& evaluation,
                    const Thresholds& limits, history::TimeSeriesStore& figures) {
  constexpr std::int64_t kFew = 20;  // one in so many
  std::map<std::string_view, Sums> sums;
  std::size_t at = 0;
  for (const auto& topic : snapshot.topics) {
    const auto count = topic->cursors.size();
    add(*topic, std::span(evaluation).subspan(at, count), sums[topic->ns]);
    at += count;
  }
  for (const auto& [ns, sum] : sums) {
    if (sum.unknown * kFew > sum.topics) continue;
    figures.add(stored_name(ns), snapshot.at_ms, sum.stored, limits.disk_window);
    for (std::size_t i = 0; i < kParts; ++i) {
      const auto name = part_name(static_cast<Part>(i), ns);
      if (sum.parts.at(i) == 0 && figures.find(name) == nullptr) continue;
      figures.add(name, snapshot.at_ms, sum.parts.at(i), limits.disk_window);
    }
  }
}

}  // namespace tidemark::detect
