#include "web/monitoring_problems.h"

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/manual.h"
#include "base/units.h"
#include "model/results/totals.h"
#include "model/snapshot.h"
#include "monitor/cluster_monitor.h"
#include "web/page_cache.h"

namespace tidemark::web {
namespace {

using ProblemKind = MonitoringProblem::Kind;
using MonitoringProblems = std::vector<MonitoringProblem>;

std::string describe_server(const std::string& name, const std::string& problem) {
  return problem.empty() ? name : name + ": " + problem;
}

void add_missing_polls(const monitor::PollResult& poll, bool is_poll_overdue, MonitoringProblems& problems) {
  if (is_poll_overdue) {
    problems.push_back({ProblemKind::kNoData, "The current poll is taking much longer than poll.interval.",
                        "Check the log for slow requests. If polls succeed but are slow, raise poll.interval."});
  } else if (!poll.any_broker_responded()) {
    problems.push_back({ProblemKind::kNoData, "No broker responded in the last poll.",
                        "Check the brokers, the token and the network. `tidemark check` finds the cause."});
  }
}

void add_unread_brokers(const model::Snapshot& snapshot, MonitoringProblems& problems) {
  std::vector<std::string> brokers;
  for (const model::BrokerView& broker : snapshot.brokers) {
    if (!broker.reachable || broker.partial) brokers.push_back(describe_server(broker.name, broker.problem));
  }
  if (brokers.empty()) return;
  const std::string summary = fmt::format("Cannot read all topic stats of {}.", counted(brokers.size(), "broker"));
  problems.push_back({ProblemKind::kReadsFail, summary,
                      "Check that each broker is running, and allow access to its web port at its advertised address.",
                      std::move(brokers)});
}

void add_unread_bookies(const model::Snapshot& snapshot, MonitoringProblems& problems) {
  std::vector<std::string> bookies;
  for (const model::BookieView& bookie : snapshot.bookies) {
    if (!bookie.reachable) bookies.push_back(describe_server(bookie.name, bookie.problem));
  }
  if (bookies.empty()) return;
  const std::string summary = fmt::format("Cannot read the metrics of {}.", counted(bookies.size(), "bookie"));
  problems.push_back({ProblemKind::kReadsFail, summary,
                      "Check that each bookie is running, and allow access to its metrics port.", std::move(bookies)});
}

void add_failing_discovery(const model::Snapshot& snapshot, MonitoringProblems& problems) {
  std::vector<std::string> endpoints;
  for (const auto& [endpoint, count] : snapshot.failing_discovery_requests) {
    if (count > 0) endpoints.push_back(fmt::format("{}: {}", endpoint, counted(count, "failing request")));
  }
  if (endpoints.empty()) return;
  problems.push_back(
      {ProblemKind::kReadsFail, "Discovery requests fail, so new brokers, bookies or topics may be missed.",
       "Check the configured URL and the permissions. `tidemark check` finds the cause.", std::move(endpoints)});
}

void add_unread_topics(const results::Totals& totals, MonitoringProblems& problems) {
  // After a restart, topics are stale until their first request has been sent.
  const bool has_stale_topics = totals.pinned.stale_topics > 0 && totals.topics.pending == 0;
  if (totals.topics.unreadable() > 0 || has_stale_topics) {
    problems.push_back({ProblemKind::kReadsFail, "Cannot read the current state of some topics.",
                        "Follow the next step of each topic under \"Unread topics\"."});
  }
  if (totals.topics.pending > 0) {
    problems.push_back({ProblemKind::kNotReadYet,
                        fmt::format("Not read yet: {}.", counted(totals.topics.pending, "topic")),
                        "If that lasts for hours, check the latency of the metadata store, or add shards."});
  }
}

void add_reached_limits(const PublishedCluster& cluster, MonitoringProblems& problems) {
  if (const model::Untracked& untracked = cluster.result.snapshot->untracked; !untracked.is_empty()) {
    problems.push_back(
        {ProblemKind::kLimitReached,
         fmt::format("The memory limit is reached, so {} and {} are not monitored.", counted(untracked.topics, "topic"),
                     counted(untracked.subscriptions, "subscription")),
         "Raise memory.max_bytes, and restart Tidemark."});
  }
  if (cluster.state_damage.omitted_histories > 0) {
    problems.push_back({ProblemKind::kLimitReached,
                        fmt::format("The saved history of {} did not fit in memory at a start.",
                                    counted(cluster.state_damage.omitted_histories, "topic")),
                        "Raise memory.max_bytes, and restore the state file's backup as " +
                            manual_page("docs/runbooks/daemon.md#tidemarklimitreached") + " describes."});
  }
  for (const auto& [kind, count] : cluster.findings_without_series) {
    const auto& [rule, severity] = kind;
    // The alert about abandoned and suspect subscriptions reads the series of their groups instead.
    const bool needs_series = rule != name_of(model::State::kAbandoned) && rule != name_of(model::State::kSuspect);
    if (count == 0 || severity == model::Severity::kInfo || !needs_series) continue;
    problems.push_back({ProblemKind::kLimitReached,
                        fmt::format("The series limit is reached, so {} of the rule {} cannot raise an alert.",
                                    counted(count, "finding"), rule),
                        "Raise metrics.max_finding_series, and restart Tidemark. The Findings page lists them all."});
  }
}

void add_state_file_problems(const PublishedCluster& cluster, MonitoringProblems& problems) {
  if (!cluster.state_file_error.empty()) {
    problems.push_back({ProblemKind::kStateFile,
                        "Tidemark cannot write its state file.",
                        "Free space on its disk or fix its permissions before you restart Tidemark.",
                        {cluster.state_file_error}});
  }
  if (cluster.state_damage.was_damaged) {
    problems.push_back({ProblemKind::kStateFile,
                        "The state file was damaged or unreadable at a start, so some history may be lost.",
                        "Check the disk and the permissions. The log names the error and the backup of the file."});
  }
}

}  // namespace

std::string_view name_of(MonitoringProblem::Kind kind) {
  switch (kind) {
    case ProblemKind::kNoData:
      return "no_data";
    case ProblemKind::kReadsFail:
      return "reads_fail";
    case ProblemKind::kNotReadYet:
      return "not_read_yet";
    case ProblemKind::kLimitReached:
      return "limit_reached";
    case ProblemKind::kStateFile:
      break;
  }
  return "state_file";
}

std::vector<MonitoringProblem> list_monitoring_problems(const PublishedCluster& cluster, bool is_poll_overdue) {
  const monitor::PollResult& poll = cluster.result;
  MonitoringProblems problems;
  add_missing_polls(poll, is_poll_overdue, problems);
  add_unread_brokers(*poll.snapshot, problems);
  add_unread_bookies(*poll.snapshot, problems);
  if (poll.any_broker_responded()) add_failing_discovery(*poll.snapshot, problems);
  add_unread_topics(poll.evaluation->totals(), problems);
  add_reached_limits(cluster, problems);
  add_state_file_problems(cluster, problems);
  return problems;
}

}  // namespace tidemark::web
