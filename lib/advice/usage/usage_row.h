#pragma once
// One row of the list of disk usage. Rows point into the Evaluation, and may be read from several threads.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "advice/usage/disk_space.h"
#include "model/cause.h"
#include "model/policies.h"
#include "model/results/groups.h"

namespace tidemark::advice {

using model::Category;
using model::Cause;
using model::Loss;

// True for the data that one compaction of the bookies may free.
inline bool needs_compaction(Cause cause) {
  return cause == Cause::kDeleted || cause == Cause::kUncollected || cause == Cause::kMaybeDeleted;
}

// Cursors that are in the same namespace, have the same name or name pattern, and have a backlog for the same reason.
struct Cursors {
  bool has_warning() const { return quota != nullptr || severity > model::Severity::kInfo; }

  results::Subscription largest;  // the member that pins the most bytes
  CursorSet members;
  // Whether the members differ in their subscription name, and in their topic.
  bool has_several_names = false;
  bool has_several_topics = false;
  // Set if the members cannot be read now, so that their cause is only the last known one.
  std::optional<Cause> unread;
  model::Severity severity = model::Severity::kInfo;
  const model::Finding* quota = nullptr;  // a quota that a member has reached; preferably one that blocks producers
  Size pinned;  // the data on the bookies that the members pin; other rows may pin the same data
  // The disk bytes that other rows pin too, keyed by their index in the list. Counts only partitions whose slowest
  // cursor is a member.
  std::map<std::size_t, std::int64_t> shared_bytes;
};

// The retention policy that keeps some data.
struct Retained {
  model::Policy<model::Retention> policy;
  std::int64_t offloaded_bytes = 0;               // what the policy also keeps in tiered storage
  const results::GrowthSource* growth = nullptr;  // null if the data is not expected to grow
};

// Disk space with one cause and one object. Rows do not overlap, so their sizes add up to the known used space.
struct Usage {
  // Returns the disk bytes two weeks ahead, so that a ranking considers both size and growth.
  double disk_bytes_in_two_weeks() const { return static_cast<double>(size.disk_bytes) + 14 * disk_bytes_per_day; }
  bool is_sum_of_small_topics() const { return topic.empty() && size.topic_bytes > 0; }
  // Returns the cause that the row's step addresses.
  Cause problem() const {
    if (cursors && cursors->unread) return *cursors->unread;
    if (cause == Cause::kKeptIdle) return Cause::kKept;
    return cause == Cause::kReconnecting ? Cause::kIdle : cause;
  }

  Cause cause = Cause::kOtherFiles;
  // What holds the space, for display. For example, "'audit' on shop/orders/created", a namespace, or "the bookies".
  std::string object;
  // The full name of the topic that the data is in, or of the largest such topic. Empty for data that is in no topic,
  // and for the sum of the topics that are too small for their own rows.
  std::string topic = {};
  Size size = {};
  double disk_bytes_per_day = 0;
  // True if this data is over 5% of the used space or of the growth. Also true for the largest of several rows that
  // have the same cause and exceed 5% together.
  bool is_major = false;
  bool is_listed = true;     // false if Situation::listed() has owners, and the data is not known to be theirs
  bool is_reported = false;  // a rule has a finding about this data; not set for cursors
  std::optional<Cursors> cursors = {};    // set for the backlog of cursors that need attention
  std::optional<Retained> retained = {};  // set for the data of one retention policy
};

}  // namespace tidemark::advice
