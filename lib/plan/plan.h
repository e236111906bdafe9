#pragma once
// Builds a cleanup plan: the groups of subscriptions that a person may approve, and what their removal frees. Sizes are
// logical bytes (one replica), and times are on the brokers' clock. The functions do no I/O and are thread-safe.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/time.h"
#include "config/settings.h"
#include "model/freed_storage.h"
#include "model/notices.h"
#include "model/results/evaluation.h"
#include "model/selection.h"
#include "model/snapshot.h"
#include "plan/plan_notes.h"
#include "plan/safeguards.h"

namespace tidemark::plan {

// A subscription's cursor on one partition, or on a non-partitioned topic.
struct PlannedCursor {
  std::string topic;
  model::Position mark_delete;
  // The cursor's state on each segment of a scalable topic, which has no `mark_delete`. For such a topic,
  // `topic_created_ms` is the creation time of the newest segment.
  std::vector<model::SegmentCursor> segments;
  OptionalTime topic_created_ms;  // tells the topic apart from a same-named one in another cluster
  bool unloaded = false;
  bool moved_by_ttl = false;                      // message expiry keeps advancing the position
  std::int64_t acked_entries = 0;                 // entries acknowledged individually after `mark_delete`
  std::optional<model::Position> cursor_ledger;   // the last entry of the cursor's own ledger, if it has one
  std::optional<model::Position> last_confirmed;  // the topic's last entry; empty if the topic was unloaded
  // When `mark_delete` was read. It is not earlier than the topic's last load.
  OptionalTime position_ms;
  model::FreedStorage frees;                        // bytes freed by this removal after the earlier ones in the plan
  std::optional<std::int64_t> backlog_age_seconds;  // a lower bound on the age of the oldest unread message
  // The backlog that the removal discards. It is an estimate on an unloaded topic, whose last ledger has no known size.
  std::optional<std::int64_t> backlog_bytes;
  std::optional<std::int64_t> backlog_entries;
  CursorNotes notes;

  // Returns "ledger:entry", or nullopt on a scalable topic.
  std::optional<std::string> position_text() const {
    return segments.empty() ? std::optional(model::to_string(mark_delete)) : std::nullopt;
  }
};

// A subscription that is removed from all partitions of a topic, or from none.
struct PlannedRemoval {
  std::string topic;  // without "-partition-N"
  std::string subscription;
  std::string group;  // the subscription's group, such as "web-*"
  bool kept = false;  // the file excludes it from its group's approval, with `keep`
  // True if the plan warned of delayed messages. tidemark-cleanup skips the subscription if it finds delayed messages
  // that the plan did not warn of.
  bool has_delayed_messages = false;
  // True if the subscription's application may still be running. --approve then selects it only by its exact name.
  bool may_be_in_use = false;
  model::State state = model::State::kUnknown;
  TimeMs inactive_since_ms = 0;  // the latest possible time of the last activity
  // No consumer has been connected since this time.
  TimeMs no_consumer_since_ms = 0;
  // These two are as in model::CursorVerdict. A cleanup reads the notices again, and uses only the first.
  OptionalTime leftover_since_ms;
  OptionalTime notice_due_ms;
  // The widest scope in which the plan's selection has left out no other member of the group.
  model::NoticeScope notice_scope = model::NoticeScope::kNamespace;
  std::vector<PlannedCursor> cursors;  // never empty
  // The inactivity threshold that detect.overrides set for this subscription when the plan was written, if any.
  std::optional<Duration> abandoned_after;
  Risks cautions;                                    // those that the plan shows
  std::optional<model::Retention> retention_policy;  // as the plan showed it; empty if unknown or if it keeps nothing
  std::string owner;                                 // empty if unknown
  MemberNotes notes;

  model::FreedStorage frees() const;
  model::NoticeSubject notice_subject() const;  // points into this object
  // True if the plan shows unread data on any partition.
  bool shows_backlog() const;
  // Returns a lower bound on the age of the oldest unacknowledged message on any partition.
  Duration backlog_age() const;
  // Returns the longest inactivity threshold that `overrides` sets for the subscription on any partition.
  std::optional<Duration> longest_override(const config::Overrides& overrides) const;
};
using Removals = std::vector<const PlannedRemoval*>;

// Returns the sorted namespaces of the removals.
std::vector<std::string> namespaces_of(const Removals& removals);

// Similarly named subscriptions of one namespace, which the user approves or declines together. The strings are not
// escaped, and are empty if unknown.
struct PlannedGroup {
  std::string ns;
  std::string name;                     // a pattern such as "web-*", or the name of the only subscription
  std::vector<PlannedRemoval> members;  // never empty
  std::size_t not_listed = 0;           // idle subscriptions of the group that are not in the plan
  std::size_t connected = 0;            // the group's subscriptions in the namespace that have a consumer
  // The subscriptions on the members' topics that had a consumer and fit the group's name, but are not in the group.
  std::set<std::string> connected_lookalikes;
  std::string owner;
  std::string last_consumer;
  std::string overlap;             // a sentence that names the other groups that pin the same ledgers
  std::vector<std::string> risks;  // sentences, which are only displayed
  // Advice on how the application can avoid leaving such subscriptions behind.
  std::string prevention;
  bool suggests_expiration = false;  // see suggest_expirations()
  bool approved = false;             // in the file; see Approvals for the answers of a run
  model::FreedStorage frees;  // what removing only this group frees; like the notes, it is empty after parse_plan()

  Removals removals() const;
};

// A selected subscription that the plan does not remove. Each partition has its own entry.
struct SkippedSubscription {
  std::string topic;
  std::string subscription;
  std::string reason;
  std::string group = {};  // as in PlannedRemoval
};

// A subscription that a plan file keeps.
struct PlanKeep {
  std::string topic;  // without "-partition-N"
  std::string subscription;
  bool is_for_other_cluster = false;  // only an entry of `kept` can be; see apply_kept_list()
};

// A notice property that covers no subscription any more.
struct FinishedNotice {
  bool operator==(const FinishedNotice&) const = default;

  model::NoticeProperty property;
  std::string value;
};

// A number of subscriptions, and the bytes that their removal frees.
struct RemovalTotals {
  std::size_t subscriptions = 0;
  model::FreedStorage frees;
};

// How the plan's cluster was reached and which files were read, for reuse by tidemark-cleanup. Holds no secret.
struct PlanSource {
  std::string url;     // the cluster's web service URL; empty if the plan was made from a recording
  std::string config;  // absolute path of the configuration file; empty if there was none
  std::string state;   // absolute path of the daemon's state directory; empty if none was used
  config::Bookies bookies;
  // The proxy URL if it was given with --set. A URL from the configuration file is omitted: it may hold a password.
  std::string proxy_url = {};
  std::vector<std::string> daemons = {};  // the URLs of the daemons whose history and settings were used
  // The words of `tidemark plan` that chose the subscriptions, such as "--owner=search". Nullopt if they are unknown.
  std::optional<std::vector<std::string>> selected_by = {};
};

struct Plan {
  TimeMs created_ms = 0;
  std::string cluster;  // the brokers' clusterName; empty if unknown
  PlanSource source;
  // How many bookies the brokers list. 0 if that is unknown, or if `source` leads to all of them.
  std::int64_t listed_bookies = 0;
  bool reached_bookie_admin_api = false;
  model::ProtectionSet include;            // the protections that the user has waived
  std::vector<PlannedGroup> groups;        // largest first
  std::vector<PlannedRemoval> unselected;  // the members that narrow_plan() has taken out of `groups`
  std::vector<SkippedSubscription> skipped;
  std::vector<PlanKeep> unlisted_keeps;  // the entries of an older plan's `kept` that mark no member
  std::vector<FinishedNotice> finished_notices;
  PlanNotes notes;

  // Returns the members of all groups, in order.
  Removals removals() const;
  // Also returns `unselected`. Their use since the plan protects their namesakes.
  Removals all_members() const;
  // Returns the storage that is freed if all groups are removed.
  model::FreedStorage frees() const;
};

// Maps each topic that plan_lookups() has checked (without "-partition-N") to an error message, which is empty on
// success.
using TopicLookups = std::map<std::string, std::string, std::less<>>;

struct PlanOptions {
  PlanSource source;
  // These three are passed to the planner; see Request.
  model::ProtectionSet include;
  model::Selection selection;
  bool skips_in_use = false;
  config::Overrides overrides;
  std::int64_t min_bytes = 0;  // groups that free fewer bytes are left out of the plan
  TopicLookups lookups;
  std::map<std::string, MessageSample, std::less<>> message_samples;  // by partition or non-partitioned topic
  // If true, the plan skips each topic that has not been checked for being a shadow topic or the source of one. The
  // check needs the topic's internal-info and, for an unloaded topic, an entry in `lookups`.
  bool require_metadata = true;
  bool has_unchecked_tenants = false;  // plan_lookups() could not search all tenants for functions and sinks
};

// Returns a sentence that says for how many reclaimable subscriptions the default plan still waits, and until when.
// Returns an empty string if it waits for none.
std::string reconnect_wait_note(const model::Snapshot& snapshot, const results::Evaluation& evaluation);

// Builds a plan in which nothing is approved yet. It lists what decide() lists, unless a lookup or `min_bytes` objects.
Plan make_plan(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const PlanOptions& options);

}  // namespace tidemark::plan
