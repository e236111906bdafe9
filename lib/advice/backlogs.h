#pragma once
// Groups the cursors that need attention by the cause of their backlog. Sizes count all copies on the bookies. The
// functions are thread-safe, and their results point into the Evaluation.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "advice/disk_space.h"
#include "model/results/groups.h"

namespace tidemark::advice {

enum class BacklogCause : std::uint8_t {
  kLeak,            // an inactive subscription that the default cleanup plan lists
  kIdle,            // no consumer, but not for long enough to be in the default cleanup plan
  kJustUsed,        // no consumer now, but one was active within the last hour
  kScheduledJob,    // a periodic job whose next run is not overdue
  kKept,            // silenced, protected, or in a pause that detect.overrides allows
  kPartlyConsumed,  // the subscription has consumers on only some partitions
  kUnread,          // the broker of a partition could not be read
  kUnloaded,        // the position on an unloaded partition is unknown
  kUnacknowledged,
  kStalled,
  kLagging,
  kDelayed,
  kReplication,
  kTopicCompaction,
  kDeduplication,
};

// Cursors that get one common recommendation. They are in the same namespace, have the same name or name pattern, and
// have a backlog for the same reason.
struct Backlog {
  // Returns the display name, such as "'audit' on shop/orders/created" or "'cache-*' in shop/catalog".
  std::string display_label() const;
  bool has_warning() const { return quota != nullptr || severity > model::Severity::kInfo; }

  BacklogCause cause = BacklogCause::kLagging;
  results::Subscription largest;  // the member that pins the most bytes
  CursorSet members;
  // Whether the cursors in `members` differ in their subscription name, and in their topic.
  bool has_several_names = false;
  bool has_several_topics = false;
  model::Severity severity = model::Severity::kInfo;
  const model::Finding* quota = nullptr;  // a quota that a member has reached; preferably one that blocks producers

  std::int64_t pinned_bytes = 0;             // bytes that the members pin; other backlogs may pin the same data
  std::int64_t bytes_as_slowest_cursor = 0;  // the backlog on the partitions where a member is the slowest cursor
  std::int64_t retained_bytes =
      0;  // like `bytes_as_slowest_cursor`, for partitions whose retention would keep the backlog anyway
  double bytes_per_day = 0;  // this backlog's contribution to the disks' growth
  // The bytes that both this Backlog and another one pin, keyed by the other's index in Backlogs::list. Counts only
  // partitions whose slowest cursor belongs to this Backlog.
  std::map<std::size_t, std::int64_t> shared_bytes;
};

// All backlogs of the cluster that need attention.
struct Backlogs {
  std::vector<Backlog> list;
  // For each partition, the backlog bytes that its retention policy would keep even without the cursors.
  std::map<std::string_view, std::int64_t> retained_bytes;
  std::set<std::string_view> covered_partitions;  // the partitions whose backlog is counted in `list`
};

Backlogs find_backlogs(const results::Evaluation& evaluation);

// Returns a Backlog that describes one subscription or one group of similarly named subscriptions. Leaves `members` and
// the sizes unset.
Backlog make_unsized_backlog(const results::Evaluation& evaluation, const results::Group& group);

// Returns the logical bytes that a topic keeps for its slowest cursor.
std::int64_t backlog_bytes(const results::StoredBytes& stored);

// Returns the cursor's name pattern, such as "web-*", or its name if it has no pattern. results::GrowthSource::group
// holds the same value.
inline std::string_view name_pattern_or_name(const model::CursorVerdict& cursor) {
  return cursor.group.empty() ? cursor.cursor : std::string_view(cursor.group);
}

inline bool blocks_producers(const model::Finding& finding) { return finding.cause == "blocks_producers"; }

// True if the finding is about a backlog quota that blocks producers or evicts messages now.
inline bool is_reached_quota(const model::Finding& finding) {
  return blocks_producers(finding) || finding.rule == "quota_eviction";
}

}  // namespace tidemark::advice
