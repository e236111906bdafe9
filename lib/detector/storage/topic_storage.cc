#include "detector/storage/topic_storage.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/time.h"
#include "detector/constants.h"
#include "detector/cursor/cursor_context.h"
#include "model/disk_size.h"
#include "model/policies.h"
#include "model/results/forecast.h"
#include "pulsar/retention/view.h"

namespace tidemark::detector {
namespace {

using model::Cause;
using model::CursorVerdict;
using model::State;

std::int64_t known_backlog_entries(const CursorVerdict& verdict) {
  return std::max(verdict.pinned_entries.value_or(0), verdict.backlog_entries.value_or(0));
}

// Ranks the cursor by how likely it is to advance, from 0 for an abandoned or stuck one.
int rank_by_standstill(const CursorVerdict& verdict) {
  if (verdict.kind == model::CursorKind::kReplicator) return 3;
  if (is_unverified(verdict)) return 4;
  switch (last_known_state(verdict)) {
    case State::kSuspect:
    case State::kIdle:
    case State::kRewound:
      return 1;
    case State::kOk:
    case State::kLagging:
    case State::kDelayed:
      return 2;
    case State::kUnknown:
      return 4;
    default:
      return 0;
  }
}

// Returns the durable cursor with the lowest `rank`. Considers the cursors with a known position if `positioned` is
// true, and the others if not. On a tie, prefers an abandoned or stuck cursor to one that may still advance.
template <class Rank>
const CursorVerdict* slowest_by(std::span<const CursorVerdict> cursors, bool positioned, Rank rank) {
  const auto key = [&](const CursorVerdict& cursor) { return std::pair(rank(cursor), rank_by_standstill(cursor)); };
  const CursorVerdict* slowest = nullptr;
  for (const auto& cursor : cursors) {
    if (cursor.kind == model::CursorKind::kReader || cursor.mark_delete.has_value() != positioned) continue;
    if (slowest == nullptr || key(cursor) < key(*slowest)) slowest = &cursor;
  }
  return slowest;
}

std::int64_t bytes_on_bookies(const model::LedgerSums& sums) { return sums.bytes - sums.offloaded_bytes; }

// The bytes on the bookies that follow a position, and those that precede it in the same ledger.
struct BytesAroundPosition {
  std::int64_t backlog = 0;
  std::int64_t acknowledged = 0;
  bool in_last_ledger = true;
};

BytesAroundPosition split_bytes_at_position(const model::Ledgers& ledgers, const model::Position& mark_delete) {
  const auto ledger = ledgers.normalise(mark_delete).ledger_id;
  const auto pin = retention::pinned_at_least(ledgers, mark_delete);
  const auto backlog = *pin.bytes - pin.offloaded_bytes;
  return {backlog, bytes_on_bookies(ledgers.sums_from(ledger)) - backlog, ledger >= ledgers.list().back().id};
}

// The part of a topic's size that is not yet assigned to a storage cause, such as backlog or retention. take() never
// assigns more than is left, so that the causes add up to the topic's size.
struct UnassignedBytes {
  void take(Cause cause, std::int64_t bytes, bool estimated = false) {
    bytes = std::clamp<std::int64_t>(bytes, 0, left);
    left -= bytes;
    stored[cause] += bytes;
    if (estimated && cause != Cause::kUnread) stored.estimated += bytes;
  }

  std::int64_t left = 0;
  results::StoredBytes stored;
};

// Assigns the topic's acknowledged bytes to storage causes, using its ledger list. `slowest` describes the position of
// the slowest cursor, or the end of the topic if it has no cursor.
void assign_causes_from_ledgers(const EvaluatedTopic& c, const BytesAroundPosition& slowest, UnassignedBytes& bytes) {
  const auto held = retention::unpinned_bytes_when_read(*c.trim, c.topic);
  const auto retained = held.retained - held.retained_offloaded;
  const auto deletable = held.deletable - held.deletable_offloaded + held.boundary;
  const auto closed = bytes_on_bookies(c.topic.ledgers.sums()) - slowest.backlog - slowest.acknowledged;
  bytes.take(Cause::kRetention, retained);
  bytes.take(cause_by_policy(c.snapshot, c.topic), closed - retained - deletable,
             true);  // ledgers whose close time or policy is unknown
  // Assign the deletable ledgers last, so that they get fewer bytes if the broker has deleted some of them since the
  // ledger list was read.
  const auto in_use = slowest.in_last_ledger ? Cause::kOpenLedger : Cause::kPartialLedger;
  bytes.take(in_use, std::min(slowest.acknowledged, closed + slowest.acknowledged - retained - deletable));
  bytes.take(Cause::kAwaitingTrim, deletable);
}

// True if the ledger list and the cursor positions are at least as new as the topic's size and backlog size.
bool has_current_ledgers(const model::TopicView& topic) {
  if (topic.loaded == model::Loaded::kNo || !topic.total_bytes) return true;
  const OptionalTime size_read_ms = later_of(topic.broker_stats_at_ms, topic.stats_at_ms);
  if (!is_newer(size_read_ms, topic.internal_stats_at_ms)) return true;
  return topic.total_bytes == topic.ledgers.sums().bytes &&
         std::ranges::none_of(topic.cursors, &model::CursorView::position_outdated);
}

bool has_compactor(const model::TopicView& topic) { return model::find_cursor(topic, "__compaction") != nullptr; }

// Returns the size of the compacted ledger, which only internalStats reports. Without that response, uses the last
// known size, unless the compaction cursor is gone: the ledger is deleted with that cursor.
std::int64_t compacted_size(const EvaluatedTopic& c) {
  if (c.topic.internal_stats_at_ms) return c.topic.compacted_bytes;
  return !c.topic.internal_info_at_ms || has_compactor(c.topic) ? c.last_size.compacted_bytes : 0;
}

// True if the topic is compacted, and the request that will report its compacted ledger's size is still pending.
bool awaits_compacted_size(const EvaluatedTopic& c) {
  return c.topic.pending && c.topic.loaded == model::Loaded::kYes && !c.topic.internal_stats_at_ms &&
         has_compactor(c.topic) && c.last_size.compacted_bytes == 0;
}

// True if the topic's size in the history should be used, because the current responses show only a part of the topic.
bool needs_size_from_history(const EvaluatedTopic& c) {
  const auto& topic = c.topic;
  const auto& last = c.last_size.total_bytes;
  if (topic.has_unseen_segments)
    return last > topic.total_bytes && std::ranges::any_of(c.snapshot.brokers, &model::BrokerView::partial);
  if (!last || topic.total_bytes) return false;
  if (!topic.has_size()) return true;
  // The stored metadata omits the size of the last ledger, so the size in the history may be more complete. It is still
  // valid if the metadata has not been modified since, because deleting a ledger modifies the metadata.
  const auto listed = topic.ledgers.sums();
  const bool is_complete = topic.loaded == model::Loaded::kNo && listed.known;
  return !is_complete && is_at_or_before(topic.modified_ms, c.size_reported_ms) && last > bytes_on_bookies(listed);
}

results::StoredBytes split_bytes_by_cause(const EvaluatedTopic& c, std::int64_t total,
                                          std::optional<std::int64_t> reported_backlog) {
  const auto& ledgers = c.topic.ledgers;
  const auto* holder = slowest_cursor(c.verdicts);
  const bool inspected = !ledgers.empty() && !has_only_broker_stats(c.snapshot, c.topic);
  std::optional<BytesAroundPosition> slowest;
  if (inspected && holder == nullptr)
    slowest = split_bytes_at_position(ledgers, {ledgers.list().back().id, INT64_MAX - 1});
  if (inspected && holder != nullptr && holder->mark_delete)
    slowest = split_bytes_at_position(ledgers, *holder->mark_delete);
  const bool exact = slowest && c.trim != nullptr && has_current_ledgers(c.topic) && !needs_size_from_history(c);
  auto backlog = reported_backlog;
  if (slowest && (exact || !backlog)) backlog = slowest->backlog;

  UnassignedBytes bytes{total, {}};
  // The backlog can exceed `total`, the size on the bookies, if its oldest ledgers are offloaded. All data on the
  // bookies is then backlog.
  bytes.take(holder != nullptr ? unassigned_cause(*holder) : Cause::kActiveBacklog, backlog.value_or(0),
             c.topic.scalable);
  if (slowest && c.trim != nullptr) assign_causes_from_ledgers(c, *slowest, bytes);
  if (exact) {
    // Any remaining bytes were written between reading the ledger list and reading the topic's size.
    bytes.take(Cause::kOpenLedger, bytes.left);
  } else {
    // Without the broker's backlog size, a cursor whose position is unknown may need any of the remaining bytes.
    bytes.take(reported_backlog ? cause_by_policy(c.snapshot, c.topic) : Cause::kUnread, bytes.left, true);
  }
  const std::optional<model::Retention> retention =
      bytes.stored[Cause::kOpenLedger] > 0 ? model::effective_retention(c.snapshot, c.topic).value : std::nullopt;
  if (retention && keeps_open_ledger(*retention, total))
    bytes.stored[Cause::kRetention] += std::exchange(bytes.stored[Cause::kOpenLedger], 0);
  return bytes.stored;
}

// Sets the disk space that the topic takes in addition to `totals.stored`.
void add_copies_and_headers(const EvaluatedTopic& c, results::TopicTotals& totals) {
  const model::TopicView& topic = c.topic;
  const std::int64_t write_quorum = model::effective_write_quorum(c.snapshot, topic).value.value_or(1);
  // The compactor ignores persistence policies and uses the broker's default write quorum.
  const std::int64_t compacted_quorum = c.snapshot.defaults.write_quorum.value_or(write_quorum);
  const std::int64_t compacted_bytes = totals.stored[Cause::kCompacted];
  const std::int64_t ledger_bytes = totals.stored.total() - compacted_bytes;

  const std::int64_t ledgers_on_disk = model::size_on_disk(c.snapshot, topic, ledger_bytes);
  const std::int64_t compacted_on_disk =
      model::size_on_disk(compacted_bytes, static_cast<double>(topic.compacted_entries), compacted_quorum);
  totals.extra_copies_bytes = ledgers_on_disk + compacted_on_disk - totals.stored.total();

  totals.extra_compacted_bytes = compacted_on_disk - compacted_bytes;

  const std::int64_t unlisted_bytes = std::max<std::int64_t>(0, ledger_bytes - topic.ledgers.sums().bytes);
  totals.max_uncounted_header_bytes = model::max_header_bytes(unlisted_bytes, topic.bytes_per_message(), write_quorum);
  if (topic.compacted_entries == 0)
    totals.max_uncounted_header_bytes +=
        model::max_header_bytes(compacted_bytes, topic.bytes_per_message(), compacted_quorum);
}

}  // namespace

Cause cause_by_policy(const model::Snapshot& snapshot, const model::TopicView& topic) {
  const auto retention = model::effective_retention(snapshot, topic).value;
  if (!retention) return Cause::kUnread;
  return model::retains_acknowledged_data(*retention) ? Cause::kRetention : Cause::kOpenLedger;
}

Cause unassigned_cause(const CursorVerdict& verdict) {
  if (verdict.kind == model::CursorKind::kReplicator) return Cause::kActiveReplication;
  const bool is_unknown = last_known_state(verdict) == State::kUnknown && verdict.consumers.value_or(0) == 0;
  return is_unknown || is_unverified(verdict) ? Cause::kUnread : Cause::kActiveBacklog;
}

bool keeps_open_ledger(const model::Retention& retention, std::int64_t topic_bytes) {
  if (!model::retains_acknowledged_data(retention)) return false;
  return static_cast<double>(topic_bytes) <= retention_bytes(retention) && retention_days(retention) >= 1;
}

double retention_days(const model::Retention& retention) {
  return retention.minutes < 0 ? results::kUnlimited : static_cast<double>(retention.minutes) * 60 / kSecondsPerDay;
}

double retention_bytes(const model::Retention& retention) {
  return retention.megabytes < 0 ? results::kUnlimited : static_cast<double>(retention.megabytes) * (1 << 20);
}

const CursorVerdict* slowest_cursor(std::span<const CursorVerdict> cursors) {
  const auto* positioned = slowest_by(cursors, true, [](const auto& cursor) { return *cursor.mark_delete; });
  const auto* other = slowest_by(cursors, false, [](const auto& cursor) { return -known_backlog_entries(cursor); });
  if (positioned == nullptr || other == nullptr) return positioned != nullptr ? positioned : other;
  const bool healthy = last_known_state(*other) == State::kOk && last_known_state(*positioned) != State::kOk;
  return !healthy && known_backlog_entries(*other) > known_backlog_entries(*positioned) ? other : positioned;
}

void add_storage(const EvaluatedTopic& c, results::TopicTotals& totals) {
  const auto& topic = c.topic;
  // Skip a shadow topic: it reports the ledgers of its source topic, which would be counted twice.
  if (!topic.shadow_source.empty() || (!c.verdicts.empty() && c.verdicts.front().on_shadow_topic)) return;
  const bool by_history = needs_size_from_history(c);
  // A size saved by an earlier poll counts as known while the topic's first request is still queued. Once that request
  // has failed, the topic is reported as having an unknown size.
  const bool is_measured = topic.has_size() || (by_history && topic.pending);
  totals.unknown_size = !is_measured || topic.has_unseen_segments || awaits_compacted_size(c) ? 1 : 0;
  if (!topic.has_size() && !by_history) return;
  const auto listed = topic.ledgers.sums();
  auto total_bytes = topic.total_bytes;
  auto backlog_bytes = topic.backlog_bytes;
  if (by_history) {
    total_bytes = std::min(*c.last_size.total_bytes, kMaxTopicBytes) + listed.offloaded_bytes;
    backlog_bytes = c.last_size.backlog_bytes;
  }
  // The size of an unloaded topic's last ledger is unknown: it is not in the metadata until a broker loads the topic.
  const bool unloaded = topic.loaded == model::Loaded::kNo && !topic.ledgers.empty();
  const bool by_metadata = !total_bytes || (unloaded && (listed.known || listed.bytes > *total_bytes));
  totals.unknown_last_ledger = by_metadata && !listed.known ? 1 : 0;
  const auto size = std::max<std::int64_t>(0, by_metadata ? listed.bytes : *total_bytes);
  const auto total = std::clamp<std::int64_t>(size - listed.offloaded_bytes, 0, kMaxTopicBytes);
  totals.stored = split_bytes_by_cause(c, total, backlog_bytes);
  totals.stored[Cause::kCompacted] = std::min(compacted_size(c), kMaxTopicBytes);
  add_copies_and_headers(c, totals);
}

std::optional<history::StoredSize> size_to_remember(const model::TopicView& topic, const results::TopicTotals& totals) {
  if (!topic.has_size() || topic.has_unseen_segments) return std::nullopt;
  const auto& stored = totals.stored;
  const auto compacted = stored[Cause::kCompacted];
  return history::StoredSize{stored.total() - compacted, stored.backlog(), compacted};
}

}  // namespace tidemark::detector
