#pragma once
// Cursor states and the other enumerations that describe analysis results. name_of() returns the name used in JSON and
// metric labels. The parse_*_name() functions parse such a name and return nullopt if it is unknown.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace tidemark::model {

enum class Severity : std::uint8_t { kInfo, kWarning, kCritical };
// The kind of object that a finding describes.
enum class Level : std::uint8_t { kCursor, kSubscription, kTopic, kNamespace, kBookie, kBroker, kCluster };
// True if an object of this level belongs to no namespace.
inline bool is_above_namespaces(Level level) { return level > Level::kNamespace; }

const char* name_of(Severity severity);
const char* name_of(Level level);
std::optional<Severity> parse_severity_name(std::string_view name);

// Cursor states in order of precedence: a cursor gets the first state whose condition holds.
enum class State : std::uint8_t {
  kUnknown,
  kRewound,
  kDelayed,
  kAbandoned,
  kSuspect,
  kIdle,
  kUnused,
  kUnackedBlocked,
  kAckHole,
  kStalled,
  kLagging,
  kOk
};

struct StateDescriptor {
  State state;
  std::string_view name;
  Severity severity;
  bool is_finding;  // whether a cursor in this state is reported as a problem
  std::string_view description;
};

inline constexpr std::array<StateDescriptor, 12> kStates{{
    {State::kUnknown, "unknown", Severity::kInfo, false,
     "The cursor could not be read recently. Its earlier findings are still shown."},
    {State::kRewound, "rewound", Severity::kInfo, true, "A seek or reset moved the mark-delete position backward."},
    {State::kDelayed, "delayed", Severity::kInfo, true,
     "The backlog consists of delayed messages that are not yet due."},
    {State::kAbandoned, "abandoned", Severity::kWarning, true,
     "The subscription pins storage, has no consumer and has shown no activity for detect.abandoned_after."},
    {State::kSuspect, "suspect", Severity::kWarning, true,
     "The subscription has no consumer, a backlog older than detect.abandoned_after and no known activity in that "
     "time, but its inactivity is not proven."},
    {State::kIdle, "idle", Severity::kInfo, true,
     "The subscription has a backlog and no consumer, but has not been inactive long enough to be abandoned."},
    {State::kUnused, "unused", Severity::kInfo, true,
     "The subscription has no consumer and has shown no activity for detect.abandoned_after, but pins no storage yet."},
    {State::kUnackedBlocked, "unacked_blocked", Severity::kWarning, true,
     "Consumers hold unacknowledged messages or request no messages, and the cursor has not advanced for "
     "detect.stuck_after. A consumer that commits rarely is allowed 1.5 times its usual pause. A job that connects and "
     "leaves without acknowledging gets this state too."},
    {State::kAckHole, "ack_hole", Severity::kWarning, true,
     "Later messages are acknowledged, but an unacknowledged one has held the cursor for detect.stuck_after. A "
     "consumer that commits rarely is allowed 1.5 times its usual pause."},
    {State::kStalled, "stalled", Severity::kWarning, true,
     "The cursor has a backlog, but dispatch, replication, compaction or deduplication is not advancing it."},
    {State::kLagging, "lagging", Severity::kWarning, true,
     "Consumers or a replicator have not kept up with producers over detect.lag_window."},
    {State::kOk, "ok", Severity::kInfo, false, "No problem was detected."},
}};

const StateDescriptor& descriptor_of(State state);

// True for the states in which a cursor has a backlog that it should be consuming, but does not advance.
inline bool is_stuck(State state) {
  return state == State::kUnackedBlocked || state == State::kAckHole || state == State::kStalled;
}
inline std::string_view name_of(State state) { return descriptor_of(state).name; }
inline bool is_finding(State state) { return descriptor_of(state).is_finding; }
std::optional<State> parse_state_name(std::string_view name);

// True for the states of a subscription that has no consumer and has shown no activity for detect.abandoned_after, and
// so is a candidate for deletion.
constexpr bool is_abandoned_or_unused(State state) { return state == State::kAbandoned || state == State::kUnused; }

// True for the states of a subscription that has no known activity within the period detect.abandoned_after.
constexpr bool is_abandoned_unused_or_suspect(State state) {
  return is_abandoned_or_unused(state) || state == State::kSuspect;
}

// True for the states in which no consumer is connected.
constexpr bool is_consumerless(State state) { return is_abandoned_unused_or_suspect(state) || state == State::kIdle; }

struct StateSet {
  std::uint16_t bits = 0;  // one bit for each State

  // Returns the states for which `holds` is true.
  static StateSet where(bool (*holds)(State));

  void add(State state) { bits |= static_cast<std::uint16_t>(1U << static_cast<unsigned>(state)); }
  bool contains(State state) const { return (bits & (1U << static_cast<unsigned>(state))) != 0; }
  bool intersects(StateSet other) const { return (bits & other.bits) != 0; }
  bool empty() const { return bits == 0; }
};

// Whether a subscription has a consumer (kConnected) or none (kIdle). If its partitions differ, the later enumerator
// wins, so one connected partition makes the subscription connected.
enum class Connection : std::uint8_t { kIdle, kUnknown, kConnected };

// True if `a` is the more serious state. Problem states rank by severity, followed by `unknown` and then `ok`.
bool is_worse(State a, State b);

// The broker mechanism, if any, that discards a subscription's backlog without a consumer.
enum class Drain : std::uint8_t { kNone, kTtl, kEviction };
const char* name_of(Drain drain);

// How Tidemark knows how long a cursor has been inactive: from its own polls (kObserved), or as a range estimated from
// broker timestamps (kBounded).
enum class EvidenceKind : std::uint8_t { kObserved, kBounded };
const char* name_of(EvidenceKind kind);

// The kind of client that probably created a subscription, inferred from the subscription name. kNamed is the default,
// for a name that matches no known pattern.
enum class Origin : std::uint8_t { kPerInstance, kBatchJob, kTestOrDev, kFunctionOrSink, kReaderLike, kNamed };
const char* name_of(Origin origin);
std::optional<Origin> parse_origin_name(std::string_view name);

// Whether a broker currently has the topic loaded.
enum class Loaded { kUnknown, kYes, kNo };

}  // namespace tidemark::model
