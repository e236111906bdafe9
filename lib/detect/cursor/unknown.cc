// The `unknown` state: the data needed to classify the cursor is missing or outdated.
#include "detect/cursor/states.h"

namespace tidemark::detect::states {
namespace {

using model::State;

// True if the previous state can be neither confirmed nor ruled out, because the data it depends on is outdated.
bool last_state_is_unconfirmed(const CursorContext& c) {
  if (!c.history.evaluated) return false;
  // Only a recent backlog count can confirm that a replicator is still stalled or lagging; its position cannot.
  const bool by_count = c.cursor.kind == model::CursorKind::kReplicator &&
                        (c.history.state == State::kStalled || c.history.state == State::kLagging);
  if (by_count && !c.backlog_fresh) return true;
  // An abandoned or unused state restored from Prometheus is kept until the position is first read.
  if (!c.cursor.mark_delete && !c.history.mark_delete && !model::is_leftover(c.history.state)) return false;
  const bool by_consumers = c.cursor.kind == model::CursorKind::kSubscription &&
                            (c.history.state == State::kUnackedBlocked || c.history.state == State::kStalled);
  if (c.position_fresh && (c.details_fresh || !by_consumers)) return false;
  switch (c.history.state) {
    case State::kAbandoned:
    case State::kUnused:
      return c.cursor.consumers == 0;
    case State::kUnackedBlocked:
    case State::kAckHole:
    case State::kStalled:
    case State::kDelayed:
      return c.has_backlog() != false;
    default:
      return false;
  }
}

}  // namespace

bool is_unknown(const CursorContext& c) {
  if (c.topic.scalable) return !c.consumers_fresh || (c.consumerless() && !c.pins_fresh);
  if (c.topic.loaded == model::Loaded::kNo) {
    if (c.is_leftover_of_unknown_size()) return false;
    // An unloaded topic does not report the size of its last ledger. If only that ledger follows the cursor, the
    // backlog is unknown, which leaves `c.pins` without a value.
    return !c.consumers_fresh || !c.position_fresh || c.cursor.position_is_lower_bound || !c.pins;
  }
  const bool has_consumers =
      c.cursor.kind == model::CursorKind::kSubscription || c.cursor.kind == model::CursorKind::kReader;
  const bool fresh = has_consumers ? c.consumers_fresh : c.topic_fresh || c.position_fresh;
  return !fresh || last_state_is_unconfirmed(c);
}

}  // namespace tidemark::detect::states
