#include "cleanup/apply/execution_state.h"

#include <algorithm>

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

void ExecutionState::report(std::size_t topic, const plan::PlannedRemoval& removal, const Outcome& outcome) {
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
  if (!is_dry_run() && must_check(removal)) options.advance_progress();
  if (topic == reporting_topic) {
    options.report(removal, outcome);
  } else {
    held_reports[topic].outcomes.emplace_back(&removal, outcome);
  }
}

void ExecutionState::end_reports(std::size_t topic) {
  held_reports[topic].has_ended = true;
  while (held_reports[reporting_topic].has_ended) {
    held_reports.erase(reporting_topic++);
    for (const auto& [removal, outcome] : std::exchange(held_reports[reporting_topic].outcomes, {}))
      options.report(*removal, outcome);
  }
}

bool ExecutionState::may_continue() {
  if (!summary.stopped && options.is_interrupted()) summary.stopped = Error{Errc::kCancelled, "interrupted"};
  return !summary.stopped;
}

void ExecutionState::sleep_until(std::chrono::steady_clock::time_point time) {
  constexpr Duration kInterruptCheckInterval{100};
  while (api.now() < time && may_continue()) api.sleep_until(std::min(time, api.now() + kInterruptCheckInterval));
}

std::chrono::steady_clock::duration ExecutionState::deletion_interval() const {
  if (is_dry_run()) return {};
  const std::chrono::duration<double> seconds(1 / options.write->deletions_per_second);
  return std::chrono::ceil<std::chrono::steady_clock::duration>(seconds);
}

bool ExecutionState::wait_for_next_removal() {
  sleep_until(next_deletion);
  if (may_continue()) read_rules();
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
  namesakes.read_unplanned(cluster, removals, /*may_load=*/!is_dry_run(), [this] { return may_continue(); });
  const std::set<std::string_view> unread = namesakes.take_unread_topics(removals);
  const std::vector<std::string_view> topics(unread.begin(), unread.end());
  scheduler.for_each(topics.size(), kTopicsAtOnce, [&](std::size_t i) {
    if (may_continue()) {
      namesakes.read(cluster, topics[i], /*may_load=*/!is_dry_run());
    } else {
      namesakes.record_failure(topics[i], *summary.stopped);
    }
  });
  namesakes_freshness.record_read(start, cluster.now());
}

void ExecutionState::refresh_namesakes() {
  const Scheduler::Section section(scheduler, is_reading_namesakes);
  if (namesakes_freshness.is_fresh(cluster.now())) return;
  // The responses about a topic would contradict each other if a subscription disappeared between them.
  scheduler.wait_until([this] { return deletes_in_flight == 0; });
  namesakes.expire();
  read_namesakes();
}

}  // namespace tidemark::cleanup
