#pragma once
// The parts of a results::Evaluation: a verdict for each cursor, findings and measurements. Times are epoch
// milliseconds. Byte counts are logical (one replica) unless stated otherwise. All types are plain values that may be
// read from several threads.

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "model/ages.h"
#include "model/cause.h"
#include "model/compact/optional_int64.h"
#include "model/compact/shared_optional.h"
#include "model/details.h"
#include "model/ledgers.h"
#include "model/names.h"
#include "model/position.h"
#include "model/protection.h"
#include "model/rule_id.h"
#include "model/states.h"
#include "model/subscription_load.h"

namespace tidemark::model {

struct ConsumerIdentity;

// An acknowledgment hole: unacknowledged entries that are followed by acknowledged ones.
struct AckHoleDetails {
  Position first;  // start of the first acknowledgment hole
  Position last;   // end of the first acknowledgment hole
  std::int64_t entries = 0;
  std::int64_t holes = 0;                 // number of acknowledgment holes in the subscription
  std::int64_t acked_entries_behind = 0;  // entries acknowledged after the mark-delete position
  // True if the broker reports an invalid acknowledged range: the range ends before its own start, or at or before the
  // mark-delete position.
  bool inconsistent_ranges = false;
};

// The reason and the end of a keep or of a configured silence. Without `until_ms`, it never expires.
struct Silence {
  std::string reason;
  OptionalTime until_ms;
};

// The slowest cursors of a topic. They pin the same ledger, so storage is freed only if all of them are removed.
struct Tie {
  static constexpr std::size_t kMaxNames = 100;  // limit on the size of `cursors`
  // Names of the first kMaxNames slowest cursors.
  std::vector<std::string_view> cursors;
  std::size_t count = 0;  // the number of slowest cursors, including those that `cursors` omits
};

// Summarizes a subscription's states on the partitions of its topic; see results::Subscription.
struct MergedPartitions {
  std::int32_t count = 0;
  std::int32_t count_in_worst_state = 0;  // partitions whose state equals the merged subscription's state
  StateSet states;                        // the last_known_state() of each partition
  bool unsized = false;                   // the backlog or pinned bytes of an unhealthy partition are unknown
};

// A detail of a cursor's state that selects the summary text and the suggested remedy. Each comment below starts with
// the state in which the symptom occurs.
enum class Symptom : std::uint8_t {
  kNone,
  kTopicUnloaded,      // `unknown` or `unused`: the position or the backlog cannot be read
  kUnverified,         // `unknown`: the topic's broker could not be read
  kNeedsMoreHistory,   // `ok`: it is too early to tell whether an old backlog is shrinking
  kUsualPause,         // `ok`: the connected client commits periodically, and is not overdue
  kLacksSegments,      // `unused`: there is no cursor on the newest segment of a scalable topic
  kNoAcknowledgment,   // `unacked_blocked`: the broker still delivers, but nothing is acknowledged
  kKeepsReconnecting,  // `unacked_blocked`: consumers connect and leave without advancing the cursor
  kSentRepeatedly,     // `unacked_blocked`: like kKeepsReconnecting, and the backlog was sent many times
  kRequestsNothing,    // `unacked_blocked`: consumers hold no message and have no permits
  kNoSeek,             // `unacked_blocked`: the client commits only by seek, and has stopped
  kOpenTransaction,    // `stalled`: an open transaction blocks the dispatch
  kCompactionFails,    // `stalled`: topic compaction fails
  kBookiesDown,        // `stalled`: a subscription makes no progress while bookies do not respond
  kDisconnected,       // `stalled`: the replicator is disconnected
  kNotConsuming,       // `lagging`: the backlog remains although nothing is published
  kNoPermits,          // `lagging`: like kNotConsuming, and the consumers have no permits
};

// What decided a subscription's group on one partition.
enum class GroupBasis : std::uint8_t {
  kName,        // its name alone, or the configuration
  kComparison,  // it and other subscriptions replaced one another
  kLookalike,   // its name alone, and its use proves that it is not in a learned group
};

// The part of a partition's data on the bookies that is kept because of one cursor. No other cursor has the same bytes.
struct HeldBytes {
  std::int64_t bytes = 0;
  std::int64_t disk_bytes = 0;    // with all copies and entry headers
  double disk_bytes_per_day = 0;  // the expected growth
};

// The state of one cursor and the measurements that support it. An empty optional means the value is unknown. All
// names, also those in `details`, point into the results::Evaluation that the verdict comes from.
struct CursorVerdict {
  std::string_view topic;
  std::string_view cursor;
  MergedPartitions partitions;  // set only in a results::Subscription
  CursorKind kind = CursorKind::kSubscription;
  State state = State::kUnknown;
  std::optional<State> last_state;  // the last known state, set while `state` is unknown
  Severity severity = Severity::kInfo;
  Drain drain = Drain::kNone;      // whether a TTL or a backlog quota is discarding the backlog
  Origin origin = Origin::kNamed;  // the kind of client that the subscription's name suggests
  GroupBasis group_basis = GroupBasis::kName;
  // Why cleanup must keep the subscription. Set only in the states without a consumer; see is_consumerless().
  Protection protection = Protection::kNone;
  // Why the broker's subscription expiration must not delete this subscription. Unlike `protection`, it is set in every
  // state.
  Protection expiration_protection = Protection::kNone;
  Connection connection = Connection::kUnknown;
  bool replicated = false;            // the broker reports the subscription as replicated
  bool has_delayed_messages = false;  // the broker has reported messages that are not yet due
  // True if the cursor is on a shadow topic. Such a topic shares the ledgers of its source topic, so totals skip the
  // cursor's pinned bytes.
  bool on_shadow_topic = false;
  Symptom symptom = Symptom::kNone;
  Cause cause = Cause::kActiveBacklog;  // why it keeps a backlog, by its last known state; see detector::cause_of()
  bool kept_by_retention = false;       // the retention policy would keep its backlog after a removal
  bool stale = false;                   // true if the cursor's values come from an earlier poll
  // True if this poll restored the cursor's finding from metrics stored in Prometheus.
  bool restored_from_prometheus = false;
  // True if the cursor is estimated, but not proven, to have been inactive for the period detect.abandoned_after.
  bool relies_on_estimate = false;
  // True if the cursor was inactive earlier and is assumed to still be, because this poll has no consumer count.
  bool assumes_inactivity = false;
  // True if the consumer appears to be gone: none is connected, and no activity is known within the period
  // detect.abandoned_after. Always true for an abandoned or unused cursor. A cursor in the state
  // `unknown` keeps the last known value. For a partitioned subscription, it must be true on every partition.
  bool consumer_gone = false;
  std::optional<int> consumers;
  std::optional<SubscriptionLoad> load;  // empty if the topic is unloaded, or no statistics list the cursor
  std::shared_ptr<const ConsumerIdentity> last_consumer;  // null if no consumer was seen
  // The connected consumer that holds the unacknowledged messages. Null if the topic stats do not identify a single
  // such consumer. Only its name and, with poll.remember_consumers, its address are set.
  std::shared_ptr<const ConsumerIdentity> holder;
  // Group name shared by subscriptions with similar generated names, or else the cursor's own name as a glob.
  std::string group;
  SharedOptional<std::string> owner;        // the team that is responsible for the subscription
  SharedOptional<Silence> silence;          // set if a keep or a silence keeps the subscription; see muting_silence()
  SharedOptional<Silence> expired_silence;  // the last one to have kept it; set only while `silence` is not
  SharedOptional<Silence> rule_silence;     // a silence whose `rule` is the cursor's state; it keeps nothing
  Inactivity inactivity;
  DisplayedAge age;
  OptionalTime no_consumer_since_ms;  // it is proven that no consumer has been connected after this time
  // Set while `consumer_gone` is so recent that the consumer may only be reconnecting: when the plan stops waiting.
  OptionalTime reconnect_wait_end_ms;
  // Since when the subscription has been abandoned, unused or suspect, with no use, keep or silence. For a partitioned
  // subscription, that must hold on every partition.
  OptionalTime leftover_since_ms;
  // Set if a Notice covers the subscription: a cleanup may remove it from this time on. It is on the brokers' clock,
  // and can be in the past. Show only the value of a results::Subscription, because a notice needs every partition.
  OptionalTime notice_due_ms;
  OptionalTime state_since_ms;  // when the cursor entered its current state
  OptionalTime created_ms;
  // Set instead of `created_ms` if the subscription is newer than the last read of its topic's metadata.
  OptionalTime first_seen_ms;
  // The threshold that detect.overrides gives the subscription. Set only if it is longer than detect.abandoned_after.
  OptionalInt64 allowed_pause_ms;
  OptionalInt64 shortened_pause_ms;  // the same, if it is shorter
  // The broker's timer for subscription expiration started at or after this time. Empty while a consumer is connected.
  OptionalTime expiration_start_ms;
  OptionalInt64 backlog_age_ms;  // a lower bound on the age of the oldest unacknowledged message
  // When the byte counts below were measured. Set only if they come from an earlier poll and may have changed since.
  OptionalTime measured_ms;
  // The longest recent inactivity after which a consumer returned; see detector::CursorContext::expected_pause.
  OptionalInt64 longest_pause_ms;
  std::optional<Position> mark_delete;
  std::optional<Position> last_confirmed;  // the topic's last confirmed entry
  OptionalInt64 backlog_entries;
  OptionalInt64 pinned_entries;
  OptionalInt64 pinned_bytes;
  // A lower bound on the pinned bytes, set instead of `pinned_bytes` for an unloaded topic, because Pulsar does not
  // report the size of such a topic's last ledger. Also set if the topic's broker is unreachable (is_unverified()). It
  // is then computed from the position in the metadata store, and consumers may have advanced since.
  OptionalInt64 min_pinned_bytes;
  // An upper bound on the pinned bytes, without the last ledger. Set if the exact position is unknown, as after a
  // crash.
  OptionalInt64 max_pinned_bytes;
  // Bytes that would be freed by removing this cursor together with any equally slow cursors.
  OptionalInt64 reclaimable_bytes;
  // Bytes freed on this topic or partition by removing all reclaimable subscriptions; see is_reclaimable().
  OptionalInt64 topic_reclaimable_bytes;
  // The backlog's forecast growth, averaged over the next ten days. Set only if the backlog is older than a day and its
  // consumer is not known to run on a schedule.
  OptionalInt64 growth_bytes_per_day;
  SharedOptional<HeldBytes> held;  // only set if names_cursor(cause)
  // Set if the topic has ledgers in tiered storage. The byte counts above include them.
  SharedOptional<OffloadedBytes> offloaded;
  // The topic's slowest cursors, if there are several and this cursor is one of them. Otherwise null.
  std::shared_ptr<const Tie> tie;
  SharedOptional<AckHoleDetails> hole;
  Details details;  // values that justify the cursor state; empty for a healthy cursor
};

// Returns the cursor state to report. While the state is unknown, returns the last known state. This keeps alerts
// firing during a broker outage.
inline State last_known_state(const CursorVerdict& verdict) {
  return verdict.state == State::kUnknown ? verdict.last_state.value_or(State::kUnknown) : verdict.state;
}

// True for an `ok` cursor with an old backlog that was not observed for long enough to tell whether it is catching up.
inline bool needs_more_history(const CursorVerdict& verdict) { return verdict.symptom == Symptom::kNeedsMoreHistory; }

// True if the subscription's state is `unknown` because its broker could not be read. It may have consumers, so no
// cleanup plan lists it. Its backlog age and size are computed from the position in the metadata store.
inline bool is_unverified(const CursorVerdict& verdict) { return verdict.symptom == Symptom::kUnverified; }

// True if reports list the cursor: it has a finding, or a backlog that is not known to be harmless.
inline bool is_notable(const CursorVerdict& verdict) {
  return is_finding(last_known_state(verdict)) || needs_more_history(verdict) || is_unverified(verdict);
}

// True if the backlog or pinned bytes of some partition are unknown, so that the subscription's totals are too low.
inline bool has_partial_sums(const CursorVerdict& verdict) {
  return verdict.partitions.count > 1 && verdict.partitions.unsized;
}

// True if the pinned and reclaimable bytes are estimates. Pulsar reports no ledger list for a scalable topic.
inline bool has_estimated_sizes(const CursorVerdict& verdict) { return is_scalable(verdict.topic); }

// True if a silence or a protection keeps the subscription out of a cleanup plan.
inline bool is_silenced_or_protected(const CursorVerdict& verdict) {
  return verdict.silence || verdict.protection != Protection::kNone;
}

// True if the cursor's finding is about how it is used, as with a stuck consumer, and not about its lack of use.
inline bool has_finding_about_use(const CursorVerdict& verdict) {
  return is_finding(last_known_state(verdict)) && !is_consumerless(last_known_state(verdict));
}

// True if a silence or a protection explains the backlog. Neither explains that of a slow or stuck consumer.
inline bool has_kept_backlog(const CursorVerdict& verdict) {
  const bool is_consumed = verdict.state == State::kOk && verdict.connection == Connection::kConnected;
  return is_silenced_or_protected(verdict) && !is_consumed && !has_finding_about_use(verdict);
}

// Returns the keep or silence that lowers the finding of the cursor's state to `info`, if any.
inline SharedOptional<Silence> muting_silence(const CursorVerdict& verdict) {
  return verdict.silence && !has_finding_about_use(verdict) ? verdict.silence : verdict.rule_silence;
}

// True if the consumer appears to be gone, and has been absent for too long to be reconnecting.
inline bool is_gone_and_not_reconnecting(const CursorVerdict& verdict) {
  return verdict.consumer_gone && !verdict.reconnect_wait_end_ms;
}

// True if the members of `group` have generated names, as in "web-*", "sub_{random}" and "{group:kiosks}", or if their
// topics have, as in "reply{on:temp-*}". Otherwise, the group of a name that a person chose is that name, with a
// backslash before any '*' or '}'.
inline bool has_generated_names(std::string_view group) {
  for (std::size_t i = 0; i < group.size(); i += group[i] == '\\' ? 2U : 1U) {
    if (group[i] == '*' || group[i] == '}') return true;
  }
  return false;
}

// True if a client may have left the subscription behind. One with a generated name counts as soon as it has no
// consumer, although it is `ok` while it has no backlog.
inline bool may_be_leftover(const CursorVerdict& verdict) {
  if (verdict.kind != CursorKind::kSubscription) return false;
  const bool has_just_left = verdict.state == State::kOk && verdict.consumers == 0;
  return is_consumerless(last_known_state(verdict)) || (has_just_left && has_generated_names(verdict.group));
}

// Returns when the subscription was created, to within a poll or two.
inline OptionalTime approximate_creation_ms(const CursorVerdict& verdict) {
  return verdict.created_ms.or_else(verdict.first_seen_ms);
}

// True for an unused subscription whose name a person chose. Its removal frees nothing, and its consumer may only be
// scaled to zero.
inline bool may_be_scaled_to_zero(const CursorVerdict& verdict) {
  return last_known_state(verdict) == State::kUnused && !has_generated_names(verdict.group);
}

// True if the default cleanup plan considers removing the subscription. It does so if the subscription is abandoned or
// unused on any partition, or is suspect and its consumer is gone. The plan may still skip it, such as for a silence.
inline bool is_plan_candidate(const CursorVerdict& verdict) {
  if (may_be_scaled_to_zero(verdict)) return false;
  static const auto kAbandonedOrUnused = StateSet::where(is_abandoned_or_unused);
  return verdict.partitions.states.intersects(kAbandonedOrUnused) ||
         (is_abandoned_unused_or_suspect(last_known_state(verdict)) && is_gone_and_not_reconnecting(verdict));
}

// True if detect.overrides gives the subscription a longer inactivity threshold, and the subscription is not known to
// have exceeded that threshold.
inline bool is_in_allowed_pause(const CursorVerdict& verdict) {
  return verdict.allowed_pause_ms && !is_abandoned_unused_or_suspect(last_known_state(verdict));
}

// True if the totals of reclaimable bytes count the subscription. They do not wait for a consumer to reconnect, so that
// they hold through a broker restart.
inline bool is_reclaimable(const CursorVerdict& verdict) {
  if (may_be_scaled_to_zero(verdict)) return false;
  const bool is_inactive = is_plan_candidate(verdict) || is_abandoned_unused_or_suspect(last_known_state(verdict));
  return is_inactive && verdict.consumer_gone && !is_silenced_or_protected(verdict);
}

// True if `tidemark plan` proposes to remove the subscription by default, provided that its final safety checks pass.
inline bool is_plannable(const CursorVerdict& verdict) {
  return is_reclaimable(verdict) && is_gone_and_not_reconnecting(verdict);
}

// Returns the bytes that the cursor is known to pin. For an unloaded topic or partition, only closed ledgers count.
inline std::int64_t known_pinned_bytes(const CursorVerdict& verdict) {
  return verdict.pinned_bytes.value_or(0) + verdict.min_pinned_bytes.value_or(0);
}

// True if it is normal for the subscription to have no consumer, because of a keep, a silence or its protection.
inline bool may_lack_consumer(const CursorVerdict& verdict) {
  return verdict.silence || descriptor_of(verdict.protection).mutes_finding;
}

// True if the cursor's finding raises no alert, because the subscription is silenced or is expected to have no consumer
// (see Protection). The finding then has the severity `info`.
inline bool is_muted(const CursorVerdict& verdict) {
  return muting_silence(verdict) || descriptor_of(verdict.protection).mutes_finding;
}

// True if the subscription must be kept (it is protected or silenced), but Pulsar's subscription expiration could
// delete it. False for replicated subscriptions, which brokers never expire.
inline bool must_not_expire(const CursorVerdict& verdict) {
  return verdict.kind == CursorKind::kSubscription && !verdict.replicated &&
         (verdict.expiration_protection != Protection::kNone ||
          (may_lack_consumer(verdict) && verdict.protection != Protection::kReplicated));
}

// Returns the age that reports show beside the cursor's state, or nullopt if it is unknown.
inline std::optional<Duration> age_to_display(const CursorVerdict& verdict, TimeMs now) {
  // age.low_ms is 0 for a cursor without backlog, so fall back to the time since its last activity.
  if (verdict.age.low_ms.value_or(0) <= 0 && verdict.age.since_ms)
    return Duration{std::max<TimeMs>(0, now - *verdict.age.since_ms)};
  return verdict.age.low_ms ? std::optional(Duration{*verdict.age.low_ms}) : std::nullopt;
}

// True if the real age may be clearly greater than age_to_display(). The start of an observed age may be only the start
// of monitoring, so that age is exact only if the cursor is known to have been used or moved shortly before.
inline bool age_is_lower_bound(const CursorVerdict& verdict, TimeMs now) {
  constexpr Duration kMaxError = std::chrono::minutes{15};
  const std::optional<Duration> age = age_to_display(verdict, now);
  const std::optional<std::int64_t> most_ms =
      verdict.age.high_ms == 0 ? elapsed_ms(verdict.inactivity.used_ms, now) : verdict.age.high_ms.get();
  return verdict.age.evidence_kind == EvidenceKind::kBounded || !age || !most_ms ||
         Duration{*most_ms} > *age + kMaxError;
}

// Returns the other cursors that must also be deleted to free this cursor's bytes. Long lists are truncated.
inline std::vector<std::string_view> tied_with(const CursorVerdict& verdict) {
  auto others = verdict.tie ? verdict.tie->cursors : std::vector<std::string_view>();
  std::erase(others, verdict.cursor);
  return others;
}

// Returns the cursor's bytes in tiered storage, which are zero if nothing is offloaded.
inline OffloadedBytes offloaded_or_zero(const CursorVerdict& verdict) {
  return verdict.offloaded.value_or(OffloadedBytes{});
}

// What the advice needs from single rules, in addition to the members of Finding.
struct RuleValues {
  OptionalTime oldest_message_ms = {};       // quota_forecast: set only for an age quota
  Duration ttl{0};                           // delayed_outlives_ttl
  std::int64_t offloaded_bytes = 0;          // held_without_cursor: the part of Finding::bytes in tiered storage
  std::string largest_offloaded_topic = {};  // orphan_ledgers
};

// A problem reported by a rule or implied by a cursor state.
struct Finding {
  // True if the finding reports a cursor state, such as "abandoned", and not the result of a detection rule.
  bool is_state() const { return rule == RuleId::kCursorState; }
  // Returns what the findings of one rule, or of one cursor state, have in common.
  std::pair<RuleId, State> kind() const { return {rule, state}; }
  // Returns the name of the rule or the cursor state, for output.
  std::string_view rule_name() const { return is_state() ? name_of(state) : name_of(rule); }

  // Returns the name of the cursor that this finding is about, for looking up its silence, protection and history.
  // Returns "" for a finding about a topic, so that silencing the cursor that causes it does not hide that finding.
  std::string affected_cursor() const { return level == Level::kTopic ? "" : cursor.value_or(""); }

  RuleValues values() const { return rule_values.value_or(RuleValues{}); }

  // Copies the details, cause, owner and pinned bytes of the cursor whose state this finding reports.
  void copy_details(const CursorVerdict& verdict) {
    details = verdict.details;
    if (verdict.symptom == Symptom::kOpenTransaction) cause = FindingCause::kOpenTransaction;
    owner = verdict.owner.value_or("");
    pinned_bytes = verdict.pinned_bytes.value_or(0);
  }

  RuleId rule = RuleId::kCursorState;
  State state = State::kUnknown;  // set only for RuleId::kCursorState
  Level level = Level::kCursor;
  Severity severity = Severity::kInfo;
  std::optional<std::string> topic;
  std::optional<std::string> cursor;
  std::optional<std::string> ns;
  std::string subject;  // display name of the affected object
  OptionalTime since_ms;
  std::string summary;  // one line of text for the operator
  // Supporting values to show to the operator. Program logic reads the typed members below instead.
  Details details;
  SharedOptional<RuleValues> rule_values = {};
  std::string_view remedy = {};  // a literal that replaces the rule's remedy; may be empty
  std::string group = {};        // the name pattern, if the finding is about a group of subscriptions
  FindingCause cause = FindingCause::kNone;
  std::optional<Cause> stored_as = {};  // set if `bytes` is used disk space that has a remedy
  std::string owner = {};               // empty if unknown
  // The size of the problem: the affected bytes, or the disk usage. The scan report sorts findings by these values.
  std::optional<std::int64_t> bytes = {};
  std::optional<double> usage_percent = {};
  std::int64_t pinned_bytes = 0;  // bytes that the cursor is known to pin; the web UI sorts findings by this value
  bool has_stopped = false;       // the cause is gone, and only its leftovers remain
  bool is_silenced = false;
  bool is_protected = false;  // there is a reason to keep the subscription, such as replication; see Protection
};

// A cursor that had a finding and has since been deleted.
struct RemovedCursor {
  std::string topic;
  std::string cursor;
  State state = State::kUnknown;  // the cursor's last state before it was deleted
  TimeMs removed_ms = 0;          // time of the first poll that did not list the cursor
  OptionalTime since_ms;
  // Bytes that the cursor kept from being deleted at its last known position.
  std::optional<std::int64_t> pinned_bytes;
  OptionalTime seen_ms = {};  // the last poll that listed the cursor; long before `removed_ms` if no daemon was running
};

// Ledgers that have no known reference but cannot be proven to be orphans.
struct UnattributedLedgers {
  std::int64_t count = 0;
  std::int64_t bytes = 0;  // total size of the ledgers whose size is known
  OptionalTime oldest_ms;

  bool operator==(const UnattributedLedgers&) const = default;
};

// How many topics exist (`listed`), how many of them were evaluated, and how many could not be (`unknown`).
struct Coverage {
  std::int64_t listed = 0;
  std::int64_t evaluated = 0;
  std::int64_t unknown = 0;

  Coverage& operator+=(const Coverage& other) {
    listed += other.listed;
    evaluated += other.evaluated;
    unknown += other.unknown;
    return *this;
  }
};

// Values that rules compute for metrics and the API, whether or not they report a finding.
struct Measurements {
  // Ledgers that may be orphans. Empty until a ledger scan has completed.
  std::optional<UnattributedLedgers> unattributed_ledgers;
};

}  // namespace tidemark::model
