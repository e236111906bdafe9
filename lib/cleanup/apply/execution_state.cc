#include "cleanup/apply/execution_state.h"

namespace tidemark::cleanup {

void ExecutionState::audit(std::string_view event, const plan::PlannedRemoval& removal,
                           const plan::PlannedCursor& cursor, std::string_view reason,
                           const std::optional<model::FreedStorage>& frees) {
  if (is_dry_run()) return;
  if (const auto written = options.write->audit->write(event, removal, cursor, reason, frees); !written)
    summary.stopped = written.error();
}

Outcome ExecutionState::to_failed_outcome(const Error& error) {
  if (error.code() == Errc::kCancelled && !summary.stopped)
    summary.stopped = Error{
        Errc::kNetwork,
        "stopped, because the cluster keeps failing. Repeat the command when it has recovered. The next topic was " +
            error.text()};
  return {Outcome::kFailed, error.text()};
}

Outcome ExecutionState::audit_not_removed(const plan::PlannedRemoval& removal, Outcome outcome) {
  for (const auto& cursor : removal.cursors) audit(outcome.event(), removal, cursor, outcome.detail);
  return outcome;
}

void ExecutionState::report(const plan::PlannedRemoval& removal, const Outcome& outcome) {
  switch (outcome.kind) {
    case Outcome::kRemoved:
      ++summary.removed;
      if (outcome.is_partly_checked) ++summary.partly_checked;
      break;
    case Outcome::kSkipped:
      ++summary.skipped;
      if (outcome.is_temporary) ++summary.skipped_temporarily;
      break;
    case Outcome::kGone:
      ++summary.gone;
      break;
    case Outcome::kFailed:
      ++summary.failed;
      break;
    case Outcome::kUnapproved:
      ++summary.waiting.subscriptions;
      summary.waiting.frees += outcome.frees;
      break;
  }
  if (outcome.is_uninspected) ++summary.uninspected;
  if (outcome.has_unseen_caution) ++summary.with_unseen_caution;
  pending.erase(&removal);
  options.report(removal, outcome);
}

bool ExecutionState::wait_for_next_removal() {
  if (summary.stopped) return false;
  if (!options.sleep(std::chrono::ceil<Duration>(next_deletion - api.now()))) {
    summary.stopped = Error{Errc::kCancelled, "interrupted"};
  } else {
    read_rules();
  }
  return !summary.stopped;
}

void ExecutionState::read_rules() {
  const Moment start = cluster.now();
  if (const auto latest = options.rules()) {
    rules = *latest;
    rules_freshness.record_read(start, cluster.now());
  } else {
    summary.stopped = latest.error();
  }
}

void ExecutionState::read_namesakes() {
  const Moment start = cluster.now();
  const plan::Removals removals(pending.begin(), pending.end());
  const auto may_continue = [this] {
    if (!summary.stopped && !options.sleep(Duration{0})) summary.stopped = Error{Errc::kCancelled, "interrupted"};
    return !summary.stopped;
  };
  namesakes.read_unplanned(cluster, removals, /*may_load=*/!is_dry_run(), may_continue);
  for (const std::string_view topic : namesakes.take_unread_topics(removals)) {
    if (may_continue()) {
      namesakes.read(cluster, topic, /*may_load=*/!is_dry_run());
    } else {
      namesakes.record_failure(topic, *summary.stopped);
    }
  }
  namesakes_freshness.record_read(start, cluster.now());
}

}  // namespace tidemark::cleanup
