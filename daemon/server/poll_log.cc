#include "daemon/server/poll_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/log.h"
#include "base/units.h"
#include "daemon/monitor/access_text.h"
#include "formats/text/escape.h"

namespace tidemark::daemon {

void PollLog::update(const ClusterMonitor& monitor, const PollResult& result) {
  cluster_ = monitor.name();
  log_memory_limits(monitor.history_memory_usage(), result);
  log_problems(result.problems);
  log_outage(result.evaluation->outage.value_or(results::Outage{}).cause);
  log_access_changes(result);
  log_clock_problems(result);
  for (const auto& message : monitor.expired_silences(result.snapshot->at_ms)) {
    if (expired_silences_.insert(message).second) log::warning("silences", message + " cluster=" + cluster_);
  }
}

void PollLog::log_memory_limits(const report::HistoryUsage& use, const PollResult& result) {
  const auto& snapshot = *result.snapshot;
  const auto log_limit = [&](const char* limit, std::int64_t affected, const char* effect) {
    const auto reached = limits_reached_.find(limit);
    const bool logged = reached != limits_reached_.end();
    if (affected > 0) {
      limits_reached_[limit] = snapshot.at_ms;
      if (logged) return;
      log::warning("limits",
                   fmt::format("Memory limit reached; {}. Raise memory.max_bytes. limit={} affected={} cluster={}",
                               effect, limit, affected, cluster_));
    } else if (logged && Duration{snapshot.at_ms - reached->second} > std::chrono::hours{1}) {
      log::info("limits",
                fmt::format("Usage has been below the memory limit for an hour. limit={} cluster={}", limit, cluster_));
      limits_reached_.erase(reached);
    }
  };
  log_limit("history", use.untracked_cursors + use.untracked_topics,
            "new subscriptions and topics are evaluated without history");
  log_limit("removed", use.evicted, "evicting the oldest deleted subscriptions");
  log_limit("series", use.untracked_series, "trends of new topics, namespaces and disks are not tracked");
  std::int64_t topics = 0;
  for (const auto& [name, ns] : snapshot.namespaces) topics += ns.untracked_topics + ns.oversized_topics;
  log_limit("topics", topics, "new topics and topics with new subscriptions are not monitored");
  log_limit("findings", std::max(result.evaluation->omitted.topics, snapshot.deferred_inspections),
            "only the topics with the largest leaks are inspected and listed");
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

void PollLog::log_outage(const std::string& cause) {
  if (std::exchange(outage_, cause) != cause && !cause.empty()) log::warning("poll", cause + " cluster=" + cluster_);
}

void PollLog::log_access_changes(const PollResult& result) {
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
  if (const auto warning = version_warning(result.snapshot->version); warning && !std::exchange(version_logged_, true))
    log::warning("poll", *warning + " cluster=" + cluster_);
  const auto loads = result.snapshot->triggered_topic_loads;
  if (const auto added = loads - std::exchange(logged_topic_load_count_, loads); added > 0)
    log::info("poll", fmt::format("Requests caused topic loads. cluster={} topics={}", cluster_, added));
}

void PollLog::log_clock_problems(const PollResult& result) {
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
