#pragma once
// Relates topic data to the bookies' disks. The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "advice/situation.h"
#include "model/results/evaluation.h"

namespace tidemark::advice {

// The size of some data, in both units. People are shown `topic_bytes`, and `disk_bytes` only as a percentage.
struct Size {
  std::int64_t topic_bytes = 0;  // as Pulsar counts it; 0 for data that is in no topic
  std::int64_t disk_bytes = 0;   // on the bookies, with all copies and entry headers

  Size& operator+=(const Size& other);
  Size& operator-=(const Size& other);
};

// Returns the size of `topic_bytes` of messages, with the mean copies and entry headers of `topics`. The result is at
// least 0.
Size size_of(const results::TopicTotals& topics, std::int64_t topic_bytes);
// Returns the size of the data that `topics` keep for `cause`.
Size size_of(const results::TopicTotals& topics, results::StorageCause cause);
// Returns the size of the data that `topics` keep for their slowest cursors.
Size backlog_size(const results::TopicTotals& topics);

// True if `bytes` is at most 1% of `total`. The short report omits such sizes.
inline bool is_minor(std::int64_t bytes, std::int64_t total) { return bytes <= total / 100; }

// Formats `bytes` as a share of `total`, such as "82%" or "<1%". `total` must be positive.
std::string share_text(std::int64_t bytes, std::int64_t total);

// True if this source of disk growth is expected to continue. A backlog less than a day old does not count, because a
// nightly job may consume it.
inline bool is_expected_growth(const results::GrowthSource& source) {
  return source.bytes_per_day > 0 && source.permanence != results::Permanence::kSameDay;
}

// A set of cursors, as pairs of topic name (without "-partition-N") and cursor name.
using CursorSet = std::set<std::pair<std::string_view, std::string_view>>;

inline bool contains(const CursorSet& cursors, const model::CursorVerdict& cursor) {
  return cursors.contains({results::topic_of(cursor), cursor.cursor});
}

// Returns what is freed once `cursors` are removed or have caught up. Only `topic_bytes` includes tiered storage. Sums
// the partitions for which this can be predicted, and returns nullopt if there are none.
std::optional<Size> freed_without_cursors(const results::Evaluation& evaluation, const CursorSet& cursors);

// Returns the topic bytes in open ledgers that removing `cursors` frees after the next ledger rollover.
// freed_without_cursors() does not include them.
std::int64_t freed_after_rollover(const Situation& situation, const CursorSet& cursors);

// What removing some subscriptions frees.
struct Freed {
  std::int64_t topic_bytes() const { return now.topic_bytes + after_rollover_bytes; }

  Size now;
  std::int64_t after_rollover_bytes = 0;  // see freed_after_rollover()
};

}  // namespace tidemark::advice
