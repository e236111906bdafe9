#pragma once
// The results of evaluating one poll: a verdict for each cursor, findings and measurements. Times are epoch
// milliseconds. Byte counts are logical (one replica) unless stated otherwise. All types are plain values that may be
// read from several threads.

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/compact/optional_int64.h"
#include "model/compact/shared_name.h"
#include "model/compact/shared_optional.h"
#include "model/evidence.h"
#include "model/names.h"
#include "model/position.h"
#include "model/snapshot.h"
#include "model/states.h"

namespace tidemark::model {

// An acknowledgment hole: unacknowledged entries that are followed by acknowledged ones.
struct Hole {
  Position first;  // start of the first hole
  Position last;   // end of the first hole
  std::int64_t entries = 0;
  std::int64_t holes = 0;                 // number of holes in the subscription
  std::int64_t acked_entries_behind = 0;  // entries acknowledged after the mark-delete position
  std::optional<std::string> holder;      // the consumer that holds the unacknowledged entries, if known
};

// Lowers a finding to `info` severity. A silence without `until_ms` never expires.
struct Silence {
  std::string reason;
  std::optional<TimeMs> until_ms;
};

// The slowest cursors of a topic. They pin the same ledger, so storage is freed only if all of them are removed.
struct Tie {
  std::vector<SharedName> cursors;  // truncated if there are many; `count` is the full number
  std::size_t count = 0;
};

// The state of one cursor and the measurements that support it. An empty optional means the value is unknown.
struct CursorVerdict {
  SharedName topic;
  SharedName cursor;
  CursorKind kind = CursorKind::kSubscription;
  State state = State::kUnknown;
  std::optional<State> last_state;  // the last known state, set while `state` is unknown
  Severity severity = Severity::kInfo;
  Drain drain = Drain::kNone;
  Origin origin = Origin::kNamed;
  EvidenceKind evidence_kind = EvidenceKind::kBounded;
  bool stale = false;        // the values come from an earlier poll
  bool handed_over = false;  // this poll imported a finding for the cursor from Prometheus
  std::optional<int> consumers;
  std::string group;  // groups subscriptions with similar generated names; empty if the state is `ok`
  SharedOptional<std::string> owner;
  SharedOptional<Silence> silence;  // set if the finding is silenced; named "exception" in JSON and CSV
  OptionalInt64 since_ms;           // time of the last activity, or an upper bound for it
  OptionalInt64 state_since_ms;     // when the cursor entered its current state
  OptionalInt64 created_ms;
  OptionalInt64 age_low_ms;
  OptionalInt64 age_high_ms;
  std::optional<Position> mark_delete;
  std::optional<Position> last_confirmed;
  OptionalInt64 backlog_entries;
  OptionalInt64 pinned_entries;
  OptionalInt64 pinned_bytes;
  OptionalInt64 reclaimable_bytes;        // freed by removing this cursor and the cursors in `tie`
  OptionalInt64 topic_reclaimable_bytes;  // freed by removing all unsilenced abandoned and unused cursors
  std::shared_ptr<const Tie> tie;         // null unless this is one of several equally slow cursors
  SharedOptional<Hole> hole;
  Evidence evidence;  // empty if the state is `ok`
};

// Returns the state to report. An unknown cursor keeps its last known state, so a broker outage resolves no alerts.
inline State counted_state(const CursorVerdict& verdict) {
  return verdict.state == State::kUnknown ? verdict.last_state.value_or(State::kUnknown) : verdict.state;
}

// A problem reported by a rule or implied by a cursor state.
struct Finding {
  std::string rule;  // name of the rule or state
  Level level = Level::kCursor;
  Severity severity = Severity::kInfo;
  std::optional<std::string> topic;
  std::optional<std::string> cursor;
  std::optional<std::string> ns;
  std::string subject;  // display name of the affected object
  std::optional<TimeMs> since_ms;
  std::string summary;  // one line of text for the operator
  Evidence evidence;
};

// A cursor that had a finding and has since been deleted. The reclaimable and freed byte counts are set only for
// abandoned and unused cursors.
struct RemovedCursor {
  std::string topic;
  std::string cursor;
  State state = State::kUnknown;  // the last state before the deletion
  TimeMs removed_ms = 0;          // time of the first poll that did not list the cursor
  std::optional<TimeMs> since_ms;
  std::optional<std::int64_t> pinned_bytes;             // as of the last known position
  std::optional<std::int64_t> reclaimable_bytes;        // predicted for removing this cursor and those tied with it
  std::optional<std::int64_t> topic_reclaimable_bytes;  // predicted for removing all abandoned and unused cursors
  // Predicted for the cursors actually removed since `removed_ms`.
  std::optional<std::int64_t> removed_reclaimable_bytes;
  std::optional<std::int64_t> freed_bytes;       // deleted by the broker as a result of the removals
  std::optional<std::int64_t> freed_open_bytes;  // the open ledger's part of `freed_bytes`, if the topic was deleted
};

// Stored bytes that no durable cursor pins, by cause. The keys are string literals.
using HeldBytes = std::map<std::string_view, std::int64_t>;

// The longest recent period of inactivity after which a subscription became active again.
struct Pause {
  SharedName topic;
  SharedName cursor;
  Duration longest{0};
};

// The usage trend of one bookie ledger directory. Usage values and slopes are fractions of the disk size (0 to 1).
struct DiskForecast {
  std::string bookie;
  std::string dir;
  double usage = 0;
  double limit = 0;  // the usage above which the directory rejects writes
  TimeMs from_ms = 0;
  TimeMs to_ms = 0;
  bool grows = false;
  double per_day_low = 0;
  double per_day = 0;
  double per_day_high = 0;
  // When usage reaches the limit at the high, median and low slope. Empty if it never does.
  std::optional<TimeMs> full_earliest_ms;
  std::optional<TimeMs> full_ms;
  std::optional<TimeMs> full_latest_ms;
  double filling_share = 0;  // fraction of the growth that retention or TTL will stop
  // True if the disk is forecast to fill, or was within the last few days and has not been cleaned up since.
  bool fills = false;
};

// Disk growth of one bookie or of all bookies, split by cause. Byte counts are physical (all replicas).
struct DiskGrowth {
  struct NamespaceGrowth {
    std::string ns;
    std::int64_t bytes = 0;
    GrowthCause cause = GrowthCause::kPinned;  // the largest cause
  };

  std::string bookie;  // empty for the total of all bookies
  TimeMs from_ms = 0;
  TimeMs to_ms = 0;
  double usage = 0;    // current usage as a fraction of the disk size
  double rise = 0;     // increase of `usage` between `from_ms` and `to_ms`
  double per_day = 0;  // increase of `usage` per day
  std::int64_t bytes = 0;
  bool estimated = false;  // the disk size is unknown, so `bytes` is estimated from topic sizes
  std::array<std::int64_t, kGrowthCauses> by_cause{};
  GrowthCause cause = GrowthCause::kUnexplained;  // the largest cause
  double idle_share = 0;                          // fraction of the pinned growth caused by idle subscriptions
  std::vector<NamespaceGrowth> namespaces;        // growing namespaces, largest first; only for the cluster total

  // Bytes per second at the start and end of the period, from a least-squares fit.
  double published_start = 0;
  double published_end = 0;
  std::optional<double> dispatched_start;
  std::optional<double> dispatched_end;
  bool flat_traffic = false;  // the publish rate did not rise enough to explain the growth
};

// The trend in the number of subscriptions without a consumer in a topic, namespace or tenant.
struct CountGrowth {
  Level level = Level::kTopic;
  std::string name;
  TimeMs from_ms = 0;
  std::int64_t count = 0;
  double start = 0;
  double rise = 0;
  double per_day_low = 0;
  double per_day = 0;
  double per_day_high = 0;
  double connected_rise = 0;  // increase in the number of subscriptions that have a consumer
  bool grows = false;         // the count grows, and faster than the count of connected subscriptions
};

// Ledgers that have no known reference but cannot be proven to be orphans.
struct UnattributedLedgers {
  std::int64_t count = 0;
  std::int64_t bytes = 0;  // excludes ledgers of unknown size
  std::optional<TimeMs> oldest_ms;

  bool operator==(const UnattributedLedgers&) const = default;
};

// Values that rules compute for metrics and the API, whether or not they report a finding.
struct Measurements {
  std::optional<UnattributedLedgers> unattributed_ledgers;  // empty if no ledger scan has completed
  std::map<std::string, HeldBytes> held_by_namespace;
  std::vector<DiskGrowth> growths;  // growing disks: the cluster total first, then each bookie
  std::vector<CountGrowth> counts;
};

// The complete result of one poll.
struct Evaluation : Measurements {
  TimeMs at_ms = 0;
  std::vector<CursorVerdict> cursors;  // in snapshot order: by topic, then by cursor
  std::vector<Finding> findings;       // highest severity first
  std::vector<RemovedCursor> removed;  // cursors deleted within the last day
  std::vector<Pause> pauses;           // for subscriptions that resumed at least twice, in snapshot order
  Coverage coverage;
  std::map<std::string, Coverage> coverage_by_namespace;
  std::vector<DiskForecast> disks;  // sorted by bookie, then by directory
};

}  // namespace tidemark::model
