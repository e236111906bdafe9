#pragma once

#include <set>
#include <string>

#include "config/settings.h"
#include "monitor/cluster_monitor.h"

namespace tidemark::daemon {

// Logs each problem of one cluster when it starts and when it ends, instead of after every poll. Not thread safe.
class PollLog {
 public:
  // Logs the request errors, size limit warnings and clock problems that started or ended in a poll, and newly expired
  // silences. Call after each poll of `monitor`.
  void update(const monitor::ClusterMonitor& monitor, const monitor::PollResult& result);

 private:
  void log_series_limit(const monitor::PollResult& result);
  // log_access_changes() logs the start, as a reason for missing data.
  void log_end_of_memory_limit(const model::Untracked& untracked);
  void log_problems(const collect::Problems& problems);
  // Covers the discovered bookies, whose failed requests are not in PollResult::problems.
  void log_unread_bookies(const monitor::PollResult& result);
  void log_outage(const std::string& cause);
  // Logs a changed access mode, new reasons for missing data, an untested Pulsar version and triggered topic loads.
  void log_access_changes(const monitor::PollResult& result);
  void log_clock_problems(const monitor::PollResult& result);

  std::string outage_;  // the cause in the previous poll; empty if there was no outage
  std::string cluster_;
  std::set<collect::ProblemKey> problems_;  // Keys of the PollResult::problems that have been logged.
  std::set<std::string> expired_silences_;
  inventory::AccessMode last_access_mode_ = inventory::AccessMode::kDirect;
  std::int64_t logged_topic_load_count_ = 0;
  std::size_t missing_data_note_count_ = 0;
  bool series_limit_logged_ = false;
  bool is_at_memory_limit_ = false;
  bool unread_bookies_logged_ = false;
  bool version_logged_ = false;
  bool clock_skew_logged_ = false;
};

}  // namespace tidemark::daemon
