#pragma once
// Relates topic data to the bookies' disks. "Disk bytes" count all copies. The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "advice/situation.h"

namespace tidemark::advice {

// Returns the disk space that `bytes` of messages take, with the mean copies and entry headers of `topics`. The result
// is at least 0.
std::int64_t disk_bytes(const results::TopicTotals& topics, std::int64_t bytes);
// Returns the disk space of `bytes` of messages in `topic`, which may be partitioned.
std::int64_t disk_bytes(const results::Evaluation& evaluation, std::string_view topic, std::int64_t bytes);

// True if `bytes` is at most 1% of `total`. The short report omits such sizes.
inline bool is_minor(std::int64_t bytes, std::int64_t total) { return bytes <= total / 100; }

// One row in the breakdown of used disk space, such as the deleted data that awaits compaction.
struct DiskShare {
  std::string_view name;
  std::string_view description;
  std::int64_t bytes = 0;
  bool is_backlog = false;
};

// Returns the used disk space by cause, largest first. The space that no cause explains is included only if the disk
// sizes are known.
std::vector<DiskShare> disk_shares(const results::Evaluation& evaluation);
// Returns the sum of the disk_shares().
std::int64_t sum_share_bytes(std::span<const DiskShare> shares);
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

// Returns the bytes that the bookies free once `cursors` are removed or have caught up. Sums the partitions for which
// this can be predicted, and returns nullopt if there are none.
std::optional<std::int64_t> bytes_freed_without_cursors(const results::Evaluation& evaluation, const CursorSet& cursors,
                                                        Copies copies = Copies::kAll);

// Formats data sizes for display, counting either one copy or all copies on the bookies (see Situation::copies).
struct SizeFormat {
  std::string size(std::int64_t bytes) const;
  // Returns text such as "2.0 GB (all copies, growing by 30.0 MB per day)".
  std::string size_and_growth(std::int64_t bytes, double bytes_per_day) const;

  std::string_view unit = "all copies";
  double divisor = 1;  // sizes are divided by this: the disk space per byte to show one copy, or 1 to show all
};

// Returns the format for the data of a topic, or of the topics that the cursors pin.
SizeFormat size_format_for(const Situation& situation, std::string_view topic);
SizeFormat size_format_for(const Situation& situation, const CursorSet& cursors);

}  // namespace tidemark::advice
