#include "history/state/saved_enums.h"

namespace tidemark::history {
namespace {

// Reverses to_saved(). An unknown value becomes the first enumerator. Each enumerator has its own saved number, so
// there are at most `saved_count` of them.
template <class Enum, class Saved>
Enum find_saved(Saved value, int saved_count) {
  for (int i = 0; i < saved_count; ++i) {
    if (to_saved(static_cast<Enum>(i)) == value) return static_cast<Enum>(i);
  }
  return Enum{};
}

}  // namespace

state::State to_saved(model::State value) {
  switch (value) {
    case model::State::kUnknown:
      return state::STATE_UNKNOWN;
    case model::State::kOk:
      return state::STATE_OK;
    case model::State::kIdle:
      return state::STATE_IDLE;
    case model::State::kSuspect:
      return state::STATE_SUSPECT;
    case model::State::kAbandoned:
      return state::STATE_ABANDONED;
    case model::State::kUnused:
      return state::STATE_UNUSED;
    case model::State::kDelayed:
      return state::STATE_DELAYED;
    case model::State::kRewound:
      return state::STATE_REWOUND;
    case model::State::kLagging:
      return state::STATE_LAGGING;
    case model::State::kStalled:
      return state::STATE_STALLED;
    case model::State::kAckHole:
      return state::STATE_ACK_HOLE;
    case model::State::kUnackedBlocked:
      return state::STATE_UNACKED_BLOCKED;
  }
  return state::STATE_UNKNOWN;
}

model::State from_saved(state::State value) { return find_saved<model::State>(value, state::State_ARRAYSIZE); }

state::Severity to_saved(model::Severity value) {
  switch (value) {
    case model::Severity::kInfo:
      return state::SEVERITY_INFO;
    case model::Severity::kWarning:
      return state::SEVERITY_WARNING;
    case model::Severity::kCritical:
      return state::SEVERITY_CRITICAL;
  }
  return state::SEVERITY_INFO;
}

model::Severity from_saved(state::Severity value) {
  return find_saved<model::Severity>(value, state::Severity_ARRAYSIZE);
}

state::Drain to_saved(model::Drain value) {
  switch (value) {
    case model::Drain::kNone:
      return state::DRAIN_NONE;
    case model::Drain::kTtl:
      return state::DRAIN_TTL;
    case model::Drain::kEviction:
      return state::DRAIN_EVICTION;
  }
  return state::DRAIN_NONE;
}

model::Drain from_saved(state::Drain value) { return find_saved<model::Drain>(value, state::Drain_ARRAYSIZE); }

state::Protection to_saved(model::Protection value) {
  switch (value) {
    case model::Protection::kNone:
      return state::PROTECTION_NONE;
    case model::Protection::kShadow:
      return state::PROTECTION_SHADOW;
    case model::Protection::kShadowSource:
      return state::PROTECTION_SHADOW_SOURCE;
    case model::Protection::kMigrated:
      return state::PROTECTION_MIGRATED;
    case model::Protection::kReplicated:
      return state::PROTECTION_REPLICATED;
    case model::Protection::kDeadLetter:
      return state::PROTECTION_DEAD_LETTER;
    case model::Protection::kFunction:
      return state::PROTECTION_FUNCTION;
    case model::Protection::kMaybeFunction:
      return state::PROTECTION_MAYBE_FUNCTION;
    case model::Protection::kReader:
      return state::PROTECTION_READER;
    case model::Protection::kTopicDeletion:
      return state::PROTECTION_TOPIC_DELETION;
    case model::Protection::kMaybeReplicated:
      return state::PROTECTION_MAYBE_REPLICATED;
    case model::Protection::kAmqpQueue:
      return state::PROTECTION_AMQP_QUEUE;
  }
  return state::PROTECTION_NONE;
}

model::Protection from_saved(state::Protection value) {
  return find_saved<model::Protection>(value, state::Protection_ARRAYSIZE);
}

}  // namespace tidemark::history
