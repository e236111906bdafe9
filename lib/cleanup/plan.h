#pragma once
// Builds a cleanup plan: the subscriptions to remove, their order, and the bytes that each removal frees. Sizes are
// logical bytes (one replica), and times are on the brokers' clock. The functions do no I/O and are thread-safe.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "cleanup/safeguards.h"
#include "cleanup/topic_trim.h"
#include "detect/naming/silences.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::cleanup {

// A subscription's cursor on one partition, or on a non-partitioned topic.
struct PlannedCursor {
  std::string topic;
  model::Position mark_delete;
  std::optional<TimeMs> topic_created_ms;  // tells the topic from one of the same name in another cluster
  bool unloaded = false;
  bool moved_by_ttl = false;  // message expiry keeps advancing the position
  Freed frees;                // bytes freed by this removal after the earlier ones in the plan

  // The remaining members are only displayed, and parse_plan() does not restore them.
  model::State state = model::State::kAbandoned;
  std::string evidence;  // summary of the finding, not escaped
  std::optional<std::int64_t> pinned_bytes;
  bool last_subscription = false;  // this removal leaves the topic without subscriptions
  // Whether the broker then deletes the topic once it is inactive. Empty if unknown.
  std::optional<bool> topic_deleted = false;
};

// A subscription that is removed from all partitions of a topic, or from none.
struct PlannedRemoval {
  std::string topic;  // without "-partition-N"
  std::string subscription;
  std::string owner;  // empty if unknown
  model::Origin origin = model::Origin::kNamed;
  TimeMs inactive_since_ms = 0;        // the latest possible time of the last activity
  std::vector<PlannedCursor> cursors;  // never empty

  // The remaining members are only displayed.
  std::string group;
  std::string evidence;
  std::string retention;  // describes the retention policy; empty if the topic inherits "no retention"
  std::set<std::string> warnings;

  Freed frees() const;
};

// An abandoned or unused subscription that the plan does not remove. Each partition has its own entry.
struct SkippedSubscription {
  std::string topic;
  std::string subscription;
  std::string reason;
};

struct Plan {
  TimeMs created_ms = 0;
  std::string cluster;  // the brokers' clusterName; empty if unknown
  std::string url;      // empty if the plan was made from a recording
  OptIns include;
  std::vector<PlannedRemoval> removals;  // grouped by owner, with the largest reclaimable size first
  std::vector<SkippedSubscription> skipped;
  std::vector<std::string> advice;  // lines of text on how to prevent new leaks, not escaped

  Freed frees() const;
};

// Topic-level settings that a snapshot does not contain. See look_up_topics().
struct TopicLookup {
  std::string skip_reason;  // set if the topic is, or may be, a shadow topic or the source of one
  std::optional<bool> delete_while_inactive;
};
using TopicLookups = std::map<std::string, TopicLookup, std::less<>>;  // keyed by topic without "-partition-N"

struct PlanOptions {
  std::string url;  // the cluster's web service URL, without credentials
  OptIns include;
  // If set, the plan covers only these pairs of topic (without "-partition-N") and subscription. Sizes and safeguards
  // then assume that all other subscriptions stay.
  std::optional<std::set<std::pair<std::string, std::string>>> selection;
  // The configured silences. Needed with `include`, because a verdict shows only one of the reasons to keep a cursor.
  detect::Silences silences;
  TopicLookups lookups;
  // Skips topics that could be shadow topics or their sources: those whose internal-info was not read, and unloaded
  // topics without an entry in `lookups`.
  bool require_metadata = true;
  // The shortest subscription expiration time to suggest. Leave it empty, for no suggestion, if the snapshot lacks some
  // topics of a namespace: expiration could delete their protected subscriptions.
  std::optional<Duration> min_expiration;
};

// Plans the removal of the abandoned and unused subscriptions that pass the checks in safeguards.h.
Plan make_plan(const model::Snapshot& snapshot, const model::Evaluation& evaluation, const PlanOptions& options);

}  // namespace tidemark::cleanup
