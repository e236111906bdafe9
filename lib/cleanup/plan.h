#pragma once
// Builds a cleanup plan: the subscriptions to remove, their order, and the bytes that each removal frees. Sizes are
// logical bytes (one replica), and times are on the brokers' clock. The functions do no I/O and are thread-safe.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/time.h"
#include "cleanup/safeguards.h"
#include "cleanup/topic_trim.h"
#include "detect/naming/silences.h"
#include "model/consumer_identity.h"
#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::cleanup {

// A subscription's cursor on one partition, or on a non-partitioned topic.
struct PlannedCursor {
  std::string topic;
  model::Position mark_delete;
  // On a scalable topic, these replace the position, and `topic_created_ms` is that of the newest segment.
  std::vector<model::SegmentCursor> segments;
  std::optional<TimeMs> topic_created_ms;  // tells the topic from one of the same name in another cluster
  bool unloaded = false;
  bool moved_by_ttl = false;                     // message expiry keeps advancing the position
  std::int64_t acked_entries = 0;                // see history::individually_acked_entries()
  std::optional<model::Position> cursor_ledger;  // the last entry of the cursor's own ledger, if it has one
  TimeMs position_ms = 0;  // when the position was read; saved only with `moved_by_ttl` or `cursor_ledger`
  Freed frees;             // bytes freed by this removal after the approved and the earlier ones in the plan

  // The remaining members are only displayed, and parse_plan() does not restore them.
  model::State state = model::State::kAbandoned;
  std::string evidence;  // summary of the finding, not escaped
  std::optional<std::int64_t> pinned_bytes;
  std::optional<std::int64_t> backlog_age_seconds;  // a lower bound; it has no effect on the approval
  bool last_subscription = false;                   // this removal leaves the topic without subscriptions
  // Whether the broker then deletes the topic once it is inactive. Empty if unknown.
  std::optional<bool> topic_deleted = false;

  // Returns "ledger:entry", or nullopt on a scalable topic.
  std::optional<std::string> position_text() const {
    return segments.empty() ? std::optional(model::to_string(mark_delete)) : std::nullopt;
  }
};

// A subscription that is removed from all partitions of a topic, or from none.
struct PlannedRemoval {
  std::string topic;  // without "-partition-N"
  std::string subscription;
  bool approved = false;
  bool automatic = false;              // no person gave the approval, so it does not cover the deletion of the topic
  bool has_delayed_messages = false;   // an approval covers delayed messages only if this is set
  TimeMs inactive_since_ms = 0;        // the latest possible time of the last activity
  std::vector<PlannedCursor> cursors;  // never empty

  // The remaining members are only displayed.
  std::string owner;  // empty if unknown
  // Null and empty if the last consumer is unknown. parse_plan() restores only the text.
  std::shared_ptr<const model::ConsumerIdentity> last_consumer;
  std::string last_consumer_text;
  model::Origin origin = model::Origin::kNamed;
  std::string group;
  std::string evidence;
  std::string retention;           // describes the retention policy; empty if the topic inherits "no retention"
  std::vector<std::string> risks;  // what a person accepts by approving the removal, in sentences
  std::set<std::string> warnings;

  Freed frees() const;
};

// An abandoned or unused subscription that the plan does not remove. Each partition has its own entry.
struct SkippedSubscription {
  std::string topic;
  std::string subscription;
  std::string reason;
};

// A number of subscriptions, and the bytes that their removal frees.
struct Tally {
  std::size_t subscriptions = 0;
  Freed frees;
};

// Describes in one line what the approved removals free, and how much more waits for approval.
std::string approval_text(const Tally& approved, const Tally& waiting);

struct Plan {
  TimeMs created_ms = 0;
  std::string cluster;                   // the brokers' clusterName; empty if unknown
  std::string url;                       // empty if the plan was made from a recording
  model::ProtectionSet include;          // the protections that the user has waived
  std::vector<PlannedRemoval> removals;  // grouped by owner, with the largest reclaimable size first
  std::vector<SkippedSubscription> skipped;
  std::vector<std::string> advice;  // lines of text on how to prevent new leaks, not escaped

  // Adds up the approved or the unapproved removals.
  Tally tally(bool approved) const;
};

// The topics that look_up_topics() has checked, without "-partition-N". The value is why a check failed, or empty.
using TopicLookups = std::map<std::string, std::string, std::less<>>;

struct PlanOptions {
  std::string url;  // the cluster's web service URL, without credentials
  model::ProtectionSet include;
  // If set, the plan covers only the subscription with this name, on any detailed topic. Its owner has released
  // it, so it needs no minimum age and no further approval.
  std::optional<std::string> released;
  // If set, the plan covers only these subscriptions, each as a topic without "-partition-N" and a name.
  std::optional<std::set<std::pair<std::string, std::string>>> selection;
  // The configured silences. Verdicts lack them in the state `ok`, which a released subscription can have.
  detect::Silences silences;
  TopicLookups lookups;
  // For each partition or topic, the newest sampled message that is delayed and not yet due.
  std::map<std::string, model::Position, std::less<>> last_delayed;
  // Skips topics that could be shadow topics or their sources: those whose internal-info was not read, and unloaded
  // topics without an entry in `lookups`.
  bool require_metadata = true;
  // The shortest subscription expiration time to suggest, if above eight days. Leave it empty, for no suggestion, if
  // the evaluation lacks some topics of a namespace: expiration could delete their protected subscriptions.
  std::optional<Duration> min_expiration;
};

// Plans the removal of the abandoned and unused subscriptions in `evaluation` that are neither protected nor silenced.
// Approves those that have no risk; see risks.h.
Plan make_plan(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const PlanOptions& options);

}  // namespace tidemark::cleanup
