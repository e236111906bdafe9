#include "detector/storage/backlog_causes.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "base/lookup.h"
#include "base/time.h"
#include "detector/forecast/topic_projection.h"
#include "detector/storage/topic_storage.h"
#include "detector/thresholds.h"
#include "model/cause.h"
#include "model/finding.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/results/topic.h"
#include "model/results/totals.h"
#include "model/states.h"

namespace tidemark::detector {
namespace {

using model::Cause;
using model::CursorKind;
using model::CursorVerdict;
using model::State;

bool needs_attention(const CursorVerdict& cursor) {
  // It has no backlog, and no step should select it together with idle subscriptions.
  if (may_be_scaled_to_zero(cursor) && cursor.consumer_gone) return false;
  const bool may_pin_data = cursor.state == State::kUnknown && cursor.max_pinned_bytes > 0 && !must_not_expire(cursor);
  return is_notable(cursor) || may_pin_data;
}

Cause cause_without_consumer(const results::Topic& topic, const CursorVerdict& cursor, TimeMs now) {
  if (is_plannable(cursor)) return Cause::kLeak;
  if (is_in_allowed_pause(cursor)) return Cause::kKeptIdle;
  if (is_within_schedule(topic, cursor, now)) return Cause::kScheduledJob;
  if (is_reclaimable(cursor)) return Cause::kReconnecting;
  return is_within(kMaxReconnectTime, cursor.inactivity.used_ms, now) ? Cause::kJustUsed : Cause::kIdle;
}

Cause cause_of(const results::Topic& topic, const CursorVerdict& cursor, bool fills_quota, TimeMs now) {
  if (cursor.kind == CursorKind::kReader) return Cause::kActiveBacklog;
  if (awaits_topic_compaction(cursor)) return Cause::kAwaitingCompaction;
  if (!fills_quota && !needs_attention(cursor)) return Cause::kActiveBacklog;
  const State state = last_known_state(cursor);
  if (has_kept_backlog(cursor)) return state == State::kIdle ? Cause::kKeptIdle : Cause::kKept;
  if (state == State::kUnknown || is_unverified(cursor))
    return cursor.symptom == model::Symptom::kTopicUnloaded ? Cause::kUnloaded : Cause::kBrokerUnread;
  if (cursor.kind == CursorKind::kReplicator) return Cause::kReplication;
  if (cursor.kind == CursorKind::kCompaction) return Cause::kTopicCompaction;
  if (cursor.kind == CursorKind::kDedup) return Cause::kDeduplication;
  if (is_consumerless(state)) return cause_without_consumer(topic, cursor, now);
  if (state == State::kAckHole || state == State::kUnackedBlocked) return Cause::kUnacknowledged;
  if (state == State::kStalled) return Cause::kStalled;
  if (state == State::kDelayed) return Cause::kDelayed;
  if (cursor.connection == model::Connection::kIdle) return Cause::kJustUsed;
  // A consumer that does not acknowledge can fill a quota long before detect.stuck_after marks the cursor as stuck.
  return fills_quota && cursor.holder ? Cause::kUnacknowledged : Cause::kLagging;
}

bool holds_without_consumer(const CursorVerdict& cursor) {
  return category_of(cursor.cause) == model::Category::kNoConsumer;
}
bool has_named_cause(const CursorVerdict& cursor) { return names_cursor(cursor.cause); }

// Divides the backlog of a partition whose slowest cursor needs attention. Several can need the same byte, and it
// belongs to the one that would keep it longest: the retention policy, then a cursor that no removal concerns, and then
// the slowest cursor.
class BacklogDivider {
 public:
  BacklogDivider(const EvaluatedTopic& c, results::Topic& topic, const CursorVerdict& slowest)
      : c_(c), topic_(topic), slowest_(slowest), left_(std::exchange(stored()[unassigned_cause(slowest)], 0)) {}

  // Returns the bytes that each cursor with a named cause holds, by name.
  std::map<std::string_view, std::int64_t> divide() && {
    const std::int64_t retained = bytes_that_retention_keeps();
    stored()[Cause::kRetainedBacklog] += retained;
    left_ -= retained;
    if (const CursorVerdict* next = holds_without_consumer(slowest_) ? slowest_remaining_cursor() : nullptr) {
      const std::int64_t pinned = known_pinned_bytes(*next) - offloaded_or_zero(*next).pinned;
      give(*next, std::min(bytes_left_without(holds_without_consumer), pinned - retained));
    }
    give(slowest_, left_);
    return std::move(held_);
  }

 private:
  results::StoredBytes& stored() const { return topic_.totals.topics.stored; }

  // Returns the unassigned backlog that stays if the selected cursors are removed, or 0 if that is unknown.
  std::int64_t bytes_left_without(bool (*is_removed)(const CursorVerdict&)) const {
    const std::optional<std::int64_t> freed = topic_.freed_without(is_removed).known_bytes();
    if (!freed) return 0;
    // The oldest data goes first: that in tiered storage, and the acknowledged start of the backlog's first ledger.
    const std::int64_t before_backlog = offloaded_or_zero(slowest_).pinned + stored()[Cause::kPartialLedger];
    return left_ - std::clamp<std::int64_t>(*freed - before_backlog, 0, left_);
  }

  std::int64_t bytes_that_retention_keeps() const {
    const std::optional<model::Retention> retention = model::effective_retention(c_.snapshot, c_.topic).value;
    if (!retention || !model::retains_acknowledged_data(*retention)) return 0;
    if (retention->minutes < 0 && retention->megabytes < 0) return left_;
    const std::int64_t staying = bytes_left_without(has_named_cause);
    if (keeps_open_ledger(*retention, stored().total() + left_) || c_.topic.ledgers.empty()) return staying;
    return std::max<std::int64_t>(0, staying - c_.topic.ledgers.list().back().bytes.value_or(0));
  }

  const CursorVerdict* slowest_remaining_cursor() const {
    const CursorVerdict* slowest = nullptr;
    for (const CursorVerdict& cursor : topic_.cursors) {
      if (cursor.kind == CursorKind::kReader || holds_without_consumer(cursor)) continue;
      if (slowest == nullptr || known_pinned_bytes(cursor) > known_pinned_bytes(*slowest)) slowest = &cursor;
    }
    return slowest;
  }

  void give(const CursorVerdict& cursor, std::int64_t bytes) {
    if (bytes <= 0) return;
    left_ -= bytes;
    stored()[has_named_cause(cursor) ? cursor.cause : unassigned_cause(cursor)] += bytes;
    if (has_named_cause(cursor)) held_[cursor.cursor] = bytes;
  }

  const EvaluatedTopic& c_;
  results::Topic& topic_;
  const CursorVerdict& slowest_;
  std::int64_t left_;  // the backlog that has no cause yet
  std::map<std::string_view, std::int64_t> held_;
};

}  // namespace

void assign_backlog(const EvaluatedTopic& c, std::span<const model::Finding> findings, results::Topic& topic) {
  for (CursorVerdict& cursor : topic.cursors) {
    const auto is_its_quota = [&](const model::Finding& one) {
      return is_reached_quota(one) && one.cursor == cursor.cursor;
    };
    cursor.cause = cause_of(topic, cursor, std::ranges::any_of(findings, is_its_quota), c.snapshot.at_ms);
  }
  results::TopicTotals& totals = topic.totals.topics;
  const bool has_holder = std::ranges::any_of(topic.cursors, has_named_cause);
  if (const CursorVerdict* slowest = has_holder ? slowest_cursor(topic.cursors) : nullptr;
      slowest != nullptr && has_named_cause(*slowest)) {
    topic.totals.pinned = results::PinnedTotals::of_topic(topic);
    const auto held = BacklogDivider(c, topic, *slowest).divide();
    for (CursorVerdict& cursor : topic.cursors) {
      if (const auto* bytes = find_value(held, cursor.cursor))
        cursor.held = model::HeldBytes{*bytes, totals.disk_bytes_of(*bytes)};
    }
  }
  if (!c.topic.last_offload_failed) return;
  for (const Cause cause : {Cause::kRetention, Cause::kRetainedBacklog})
    totals.stored[Cause::kOffloadFails] += std::exchange(totals.stored[cause], 0);
}

}  // namespace tidemark::detector
