#pragma once
// Divides the data of one topic by the reason why it is still on the bookies. The functions are thread-safe.

#include <cstdint>
#include <span>

#include "history/topic/topic_history.h"
#include "model/results/totals.h"
#include "model/snapshot.h"
#include "pulsar/retention/reclaim.h"

namespace tidemark::detector {

// A topic and the states of its cursors. It refers to data that must outlive it.
struct EvaluatedTopic {
  const model::Snapshot& snapshot;
  const model::TopicView& topic;
  std::span<const model::CursorVerdict> verdicts;  // in the order of `topic.cursors`
  const retention::Topic* trim = nullptr;          // null if the position of any durable cursor is unknown
  history::StoredSize last_size = {};
  OptionalTime size_reported_ms =
      {};  // when a broker last reported the topic's size, also before a restart of Tidemark
};

// Topic sizes are capped at 1 PiB, so that a bogus value from a broker cannot overflow the sums over all topics.
inline constexpr std::int64_t kMaxTopicBytes = std::int64_t{1} << 50;

// Returns the durable cursor that holds the topic's backlog, or nullptr if there is none. Cursors are compared by
// position if known, otherwise by backlog. A healthy cursor without a position never outranks an unhealthy one with a
// position.
const model::CursorVerdict* slowest_cursor(std::span<const model::CursorVerdict> cursors);

// Computes the topic's size on the bookies, split by why the data is kept, such as backlog or retention. Sets `stored`,
// the disk space of its copies and entry headers, `unknown_size` and `unknown_last_ledger` in `totals`.
void add_storage(const EvaluatedTopic& c, results::TopicTotals& totals);

// Returns the size to save for later polls in which the broker does not report it, or nullopt if this poll has none.
// `totals` must be as add_storage() has left them.
std::optional<history::StoredSize> size_to_remember(const model::TopicView& topic, const results::TopicTotals& totals);

// Returns the cause of acknowledged data if the ledger list is unknown. That is retention if there is such a policy.
// Otherwise the broker deletes closed ledgers within minutes, so the data is in a ledger that is still in use.
model::Cause cause_by_policy(const model::Snapshot& snapshot, const model::TopicView& topic);

// Returns the cause under which add_storage() counts the backlog of a topic whose slowest cursor is `verdict`. If that
// cursor needs attention, assign_backlog() then divides those bytes.
model::Cause unassigned_cause(const model::CursorVerdict& verdict);

// Return the retention policy's limits, or results::kUnlimited.
double retention_days(const model::Retention& retention);
double retention_bytes(const model::Retention& retention);

// True if the policy will keep a topic's open ledger for at least a day, so that a rollover frees nothing.
bool keeps_open_ledger(const model::Retention& retention, std::int64_t topic_bytes);

// True for the compactor's cursor while its backlog is too small for a compaction to be overdue.
inline bool awaits_topic_compaction(const model::CursorVerdict& cursor) {
  return cursor.kind == model::CursorKind::kCompaction && cursor.state == model::State::kOk && !is_notable(cursor) &&
         (cursor.backlog_entries > 0 || cursor.pinned_bytes > 0);
}

}  // namespace tidemark::detector
