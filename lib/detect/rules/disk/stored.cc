#include "detect/rules/disk/stored.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <span>

namespace tidemark::detect {
namespace {

using model::State;

constexpr std::array<std::string_view, kStorageCategories> kNames{"kept ", "pinned ", "paused ", "lagging ",
                                                                  "replication "};

std::int64_t backlog_of(const model::CursorVerdict& verdict) {
  return std::max(verdict.pinned_entries.value_or(0), verdict.backlog_entries.value_or(0));
}

StorageCategory category_of(const model::CursorVerdict& verdict) {
  if (verdict.kind == model::CursorKind::kReplicator) return StorageCategory::kReplication;
  switch (counted_state(verdict)) {
    case State::kIdle:
    case State::kRewound:
      return StorageCategory::kIdle;
    case State::kUnknown:
      return verdict.consumers.value_or(0) > 0 ? StorageCategory::kLagging : StorageCategory::kIdle;
    case State::kOk:
    case State::kLagging:
    case State::kDelayed:
      return StorageCategory::kLagging;
    default:
      return StorageCategory::kPinned;
  }
}

using Cursors = std::span<const model::CursorVerdict>;

template <class Slower>
const model::CursorVerdict* slowest_of(Cursors cursors, bool positioned, Slower is_slower) {
  const model::CursorVerdict* slowest = nullptr;
  for (const auto& cursor : cursors) {
    if (cursor.kind == model::CursorKind::kReader || cursor.mark_delete.has_value() != positioned) continue;
    if (slowest == nullptr || is_slower(cursor, *slowest)) slowest = &cursor;
  }
  return slowest;
}

// Returns the slowest durable cursor, or nullptr if there is none. Cursors are compared by position if known, otherwise
// by backlog. A healthy cursor without a position never outranks an unhealthy one with a position.
const model::CursorVerdict* holder_of(Cursors cursors) {
  const auto* positioned =
      slowest_of(cursors, true, [](const auto& a, const auto& b) { return *a.mark_delete < *b.mark_delete; });
  const auto* other =
      slowest_of(cursors, false, [](const auto& a, const auto& b) { return backlog_of(a) > backlog_of(b); });
  if (positioned == nullptr || other == nullptr) return positioned != nullptr ? positioned : other;
  const bool healthy = counted_state(*other) == State::kOk && counted_state(*positioned) != State::kOk;
  return !healthy && backlog_of(*other) > backlog_of(*positioned) ? other : positioned;
}

// Returns the topic size including tiered storage. Sums the ledger metadata if an unloaded topic has no statistics.
std::optional<std::int64_t> total_of(const model::TopicView& topic) {
  if (topic.total_bytes || topic.loaded != model::Loaded::kNo || topic.ledgers.empty()) return topic.total_bytes;
  std::int64_t sum = 0;
  for (const auto& ledger : topic.ledgers.list()) {
    if (!ledger.bytes) return std::nullopt;
    sum += *ledger.bytes;
  }
  return sum;
}

}  // namespace

std::int64_t offloaded_bytes(const model::TopicView& topic) {
  std::int64_t sum = 0;
  for (const auto& ledger : topic.ledgers.list()) sum += ledger.offloaded ? ledger.bytes.value_or(0) : 0;
  return sum;
}

std::string total_series(std::string_view ns) { return "stored " + std::string(ns); }

std::string category_series(StorageCategory category, std::string_view ns) {
  return std::string(kNames.at(static_cast<std::size_t>(category))).append(ns);
}

std::optional<results::StoredBytes> stored_bytes_of(const model::TopicView& topic,
                                                    std::span<const model::CursorVerdict> cursors) {
  // A shadow topic reports the ledgers of its source topic.
  if (!topic.shadow_source.empty() || (!cursors.empty() && cursors.front().on_shadow_topic))
    return results::StoredBytes{};
  const auto reported = total_of(topic);
  if (!reported) return std::nullopt;
  const auto* holder = holder_of(cursors);
  const auto category = holder != nullptr ? category_of(*holder) : StorageCategory::kLagging;
  const auto total = std::max<std::int64_t>(0, *reported - offloaded_bytes(topic));
  const auto pinned = holder != nullptr ? holder->pinned_bytes.value_or(total) : total;
  // The oldest ledgers are offloaded first, so the backlog on bookies is capped at the size that is not offloaded.
  const auto backlog = std::clamp<std::int64_t>(topic.backlog_bytes.value_or(pinned), 0, total);
  results::StoredBytes stored{};
  stored.at(static_cast<std::size_t>(StorageCategory::kAcknowledged)) = total - backlog;
  stored.at(static_cast<std::size_t>(category)) = backlog;
  return stored;
}

void observe_stored(const results::Evaluation& evaluation, const Thresholds& thresholds,
                    history::TimeSeriesStore& store) {
  constexpr std::int64_t kTopicsPerUnknown = 20;  // skip a namespace if more than 1 in 20 topics has an unknown size
  for (const auto& [ns, totals] : evaluation.namespaces()) {
    if (totals.topics.unknown_size * kTopicsPerUnknown > totals.topics.topics) continue;
    const auto& stored = totals.topics.stored;
    store.add(total_series(ns), evaluation.at_ms, std::reduce(stored.begin(), stored.end()), thresholds.disk_window);
    for (std::size_t i = 0; i < kStorageCategories; ++i) {
      const auto name = category_series(static_cast<StorageCategory>(i), ns);
      if (stored.at(i) == 0 && store.find(name) == nullptr) continue;
      store.add(name, evaluation.at_ms, stored.at(i), thresholds.disk_window);
    }
  }
}

}  // namespace tidemark::detect
