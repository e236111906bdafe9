#include "cleanup/apply/executor.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "cleanup/apply/execution_state.h"
#include "cleanup/apply/live_topic.h"
#include "cleanup/apply/observations.h"
#include "cleanup/apply/topic_cleanup.h"

namespace tidemark::cleanup {
namespace {

// Checks, applies and reports `removals`, which all belong to one topic. The approved ones must come first.
void process_topic(ExecutionState& run, std::size_t number, const plan::Removals& removals,
                   Observations& observations) {
  if (run.summary.stopped) return;
  const std::string& name = removals.front()->topic;
  const auto unchecked =
      std::ranges::partition_point(removals, [&](const auto* removal) { return run.must_check(*removal); });
  const auto report_unread = [&](const Error& error) {
    for (const auto* removal : std::span(removals.begin(), unchecked))
      run.report(number, *removal, run.audit_not_removed(*removal, run.to_failed_outcome(error)));
    for (const auto* removal : std::span(unchecked, removals.end()))
      run.report(number, *removal, {.kind = Outcome::kUnapproved, .frees = removal->frees()});
  };
  if (unchecked == removals.begin()) return report_unread({});
  if (!run.wait_for_next_removal()) return;
  if (run.is_dry_run()) {
    // The rules may have excluded the topic when the others were read.
    observations.read_topic(run.cluster, removals);
    ObservedTopic& observed = observations.topic(name);
    if (!observed.topic) return report_unread(observed.error.value());
    clean_up_topic(run, number, *observed.topic, removals, &observed);
    return;
  }
  Result<LiveTopic> topic = LiveTopic::read(run.cluster, removals);
  if (topic && clean_up_topic(run, number, *topic, removals, /*observed=*/nullptr)) return;
  if (!topic && run.may_continue()) report_unread(topic.error());
  // The failure may concern only the topic's policies or messages, which say nothing about the use of a name.
  if (run.may_continue()) run.namesakes.read(run.cluster, name, /*may_load=*/true);
}

// Waits for the topic's turn, and processes it.
void run_topic(ExecutionState& run, std::size_t number, const plan::Removals& removals, Observations& observations) {
  run.scheduler.wait_until([&] { return run.order.may_start(number, run.api.request_limit()); });
  run.order.start(number, removals);
  try {
    if (!run.summary.stopped && run.is_excluded(*removals.front())) {
      for (const auto* removal : removals)
        run.report(number, *removal, run.audit_not_removed(*removal, {Outcome::kSkipped, kExcludedNamespaceReason}));
    } else {
      process_topic(run, number, removals, observations);
    }
  } catch (...) {
    run.summary.stopped = Error{Errc::kIo, "stopped after an internal error"};
    run.order.finish(number);
    throw;
  }
  run.order.finish(number);
  run.end_reports(number);
}

// Reads the namesakes of `removals`. For a dry run, first reads their topics.
void read_before_checks(ExecutionState& run, const plan::Removals& removals, Observations& observations) {
  if (removals.empty() || !run.wait_for_next_removal()) return;
  plan::Removals checked = removals;
  std::erase_if(checked, [&](const auto* removal) { return !run.must_check(*removal) || run.is_excluded(*removal); });
  run.pending.insert(checked.begin(), checked.end());
  if (run.is_dry_run()) {
    const std::vector<plan::Removals> topics = removals_by_topic(checked, run.approvals);
    run.scheduler.for_each(topics.size(), kTopicsAtOnce, [&](std::size_t i) {
      if (!run.may_continue()) return;
      observations.read_topic(run.cluster, topics[i]);
      for (std::size_t done = 0; done < topics[i].size(); ++done) run.options.advance_progress();
    });
  }
  if (!run.pending.empty()) run.read_namesakes();
}

// Reports the removals that the confirmation showed as skipped, and returns the others.
plan::Removals skip_as_confirmed(ExecutionState& run, const plan::Removals& removals) {
  plan::Removals others;
  for (const plan::PlannedRemoval* removal : removals) {
    const plan::Confirmed shown = run.approvals.confirmed(*removal);
    if (shown.skip_reason) {
      const Outcome skip{
          .kind = Outcome::kSkipped, .detail = *shown.skip_reason, .is_temporary = shown.is_skip_temporary};
      run.report(/*topic=*/0, *removal, run.audit_not_removed(*removal, skip));
    } else {
      others.push_back(removal);
    }
  }
  return others;
}

}  // namespace

std::string_view Outcome::event() const {
  switch (kind) {
    case kRemoved:
      return "removed";
    case kSkipped:
      return "skipped";
    case kGone:
      return "gone";
    case kFailed:
      return "failed";
    case kUnapproved:
      break;
  }
  return "needs approval";
}

std::vector<plan::Removals> removals_by_topic(const plan::Removals& removals, const plan::Approvals& approvals) {
  std::vector<plan::Removals> topics;
  std::map<std::string_view, std::size_t> index;
  for (const auto* removal : removals) {
    const auto [found, is_new] = index.try_emplace(removal->topic, topics.size());
    if (is_new) topics.emplace_back();
    topics[found->second].push_back(removal);
  }
  for (auto& topic : topics)
    std::ranges::stable_partition(topic, [&](const auto* one) { return approvals.is_approved(*one); });
  return topics;
}

ExecuteSummary execute(const plan::Plan& plan, const plan::Approvals& approvals, const plan::Removals& removals,
                       ClusterReader& cluster, const ExecuteOptions& options, Observations& observations) {
  ExecutionState run{plan, approvals, options, cluster, observations.namesakes()};
  if (!run.is_dry_run()) cluster.record_question();  // The confirmation has just ended.
  const plan::Removals to_check = skip_as_confirmed(run, removals);
  read_before_checks(run, to_check, observations);
  const std::vector<plan::Removals> topics = removals_by_topic(to_check, approvals);
  // A dry run has nothing left to wait for.
  run.scheduler.for_each(topics.size(), run.is_dry_run() ? 1 : run.order.max_topics(),
                         [&](std::size_t i) { run_topic(run, i, topics[i], observations); });
  return std::move(run.summary);
}

Result<void> read_for_dry_runs(const plan::Plan& plan, const plan::Removals& removals, ClusterReader& cluster,
                               const ExecuteOptions& options, Observations& observations) {
  const plan::Approvals none;
  ExecutionState run{plan, none, options, cluster, observations.namesakes()};
  read_before_checks(run, removals, observations);
  if (run.summary.stopped) return *run.summary.stopped;
  return {};
}

}  // namespace tidemark::cleanup
