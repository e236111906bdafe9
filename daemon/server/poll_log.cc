#include "daemon/server/poll_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "base/log.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "monitor/access_text.h"

namespace tidemark::daemon {

void PollLog::update(const monitor::ClusterMonitor& monitor, const monitor::PollResult& result) {
  cluster_ = monitor.name();
  log_series_limit(result);
  log_end_of_memory_limit(result.snapshot->untracked);
  log_problems(result.problems);
  log_unread_bookies(result);
  log_outage(result.evaluation->outage.value_or(results::Outage{}).cause);
  log_access_changes(result);
  log_clock_problems(result);
  for (const auto& message : monitor.expired_silences(result.snapshot->at_ms)) {
    if (expired_silences_.insert(message).second) log::warning("silences", message + " cluster=" + cluster_);
  }
}

void PollLog::log_series_limit(const monitor::PollResult& result) {
  if (!result.reached_series_limit || std::exchange(series_limit_logged_, true)) return;
  log::warning("limits",
               "Too many time series; trends of new topics, namespaces and disks are not tracked. Raise "
               "memory.max_bytes. cluster=" +
                   cluster_);
}

void PollLog::log_end_of_memory_limit(const model::Untracked& untracked) {
  const bool was_at_limit = std::exchange(is_at_memory_limit_, !untracked.is_empty());
  if (was_at_limit && !is_at_memory_limit_)
    log::info("limits", "All topics and subscriptions fit in the memory limit again. cluster=" + cluster_);
}

void PollLog::log_problems(const collect::Problems& problems) {
  for (const auto& [key, message] : problems) {
    if (problems_.insert(key).second) log::warning("poll", message + " cluster=" + cluster_);
  }
  std::erase_if(problems_, [&](const auto& key) {
    if (problems.contains(key)) return false;
    log::info("poll", fmt::format("Request recovered. cluster={} request=\"{} {}\"", cluster_,
                                  formats::escape_for_log(key.server), key.kind()));
    return true;
  });
}

void PollLog::log_unread_bookies(const monitor::PollResult& result) {
  const auto is_unread_without_error = [&](const model::BookieView& bookie) {
    const auto is_about_bookie = [&](const auto& problem) { return problem.first.server == bookie.name; };
    return !bookie.reachable && !bookie.problem.empty() && std::ranges::none_of(result.problems, is_about_bookie);
  };
  const std::vector<model::BookieView>& bookies = result.snapshot->bookies;
  if (std::ranges::all_of(bookies, &model::BookieView::reachable)) {
    if (std::exchange(unread_bookies_logged_, false))
      log::info("poll", "All bookies respond again. cluster=" + cluster_);
    return;
  }
  const auto first = std::ranges::find_if(bookies, is_unread_without_error);
  if (first == bookies.end() || unread_bookies_logged_) return;
  unread_bookies_logged_ = true;
  log::warning("poll",
               fmt::format("Cannot read a bookie's disk usage. If the bookie is running, check "
                           "clusters[].bookies.metrics_port. cluster={} bookie={} affected_bookies={} error=\"{}\"",
                           cluster_, first->name, std::ranges::count_if(bookies, is_unread_without_error),
                           formats::escape_for_log(first->problem)));
}

void PollLog::log_outage(const std::string& cause) {
  if (std::exchange(outage_, cause) != cause && !cause.empty()) log::warning("poll", cause + " cluster=" + cluster_);
}

void PollLog::log_access_changes(const monitor::PollResult& result) {
  if (std::exchange(last_access_mode_, result.access) != result.access) {
    log::info("poll", fmt::format("Selected access mode; `tidemark check` explains it. cluster={} mode={}", cluster_,
                                  name_of(last_access_mode_)));
  }
  const auto& missing_data_notes = result.snapshot->missing_data_notes;
  // Log why topics could not be read only when the number of reasons grows. Comparing the text would log in every poll,
  // because the text contains changing counts.
  if (std::exchange(missing_data_note_count_, missing_data_notes.size()) < missing_data_notes.size()) {
    for (const auto& gap : missing_data_notes)
      log::warning("poll", formats::escape_for_log(gap) + " cluster=" + cluster_);
  }
  if (const auto warning = monitor::version_warning(result.snapshot->version);
      warning && !std::exchange(version_logged_, true))
    log::warning("poll", *warning + " cluster=" + cluster_);
  const auto loads = result.snapshot->triggered_topic_loads;
  if (const auto added = loads - std::exchange(logged_topic_load_count_, loads); added > 0)
    log::info("poll", fmt::format("Requests caused topic loads. cluster={} topics={}", cluster_, added));
}

void PollLog::log_clock_problems(const monitor::PollResult& result) {
  if (const auto shift = result.clock_shift; shift != Duration{0}) {
    log::warning("clock", fmt::format("Shifted stored timestamps {} by {} after a system clock change. cluster={}",
                                      shift.count() > 0 ? "forward" : "back", format_duration(std::chrono::abs(shift)),
                                      cluster_));
  }
  const auto& brokers = result.snapshot->brokers;
  const auto is_skewed = [](const auto& broker) {
    return std::chrono::abs(broker.clock_offset) >= std::chrono::minutes{1};
  };
  const auto first = std::ranges::find_if(brokers, is_skewed);
  const bool skew = first != brokers.end();
  if (std::exchange(clock_skew_logged_, skew) == skew) return;
  if (!skew) return log::info("clock", "Broker clocks match the local clock again. cluster=" + cluster_);
  log::warning("clock", fmt::format("Broker clock is {} {} the local clock; correcting its timestamps. Check NTP on "
                                    "both hosts. cluster={} broker={} affected_brokers={}",
                                    format_duration(std::chrono::abs(first->clock_offset)),
                                    first->clock_offset.count() > 0 ? "ahead of" : "behind", cluster_, first->name,
                                    std::ranges::count_if(brokers, is_skewed)));
}

}  // namespace tidemark::daemon
