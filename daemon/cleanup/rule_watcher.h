#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cleanup/apply/executor.h"
#include "daemon/cleanup/cleanup_settings.h"
#include "daemon/cleanup/plan_file.h"
#include "daemon/sources/source_reader.h"

namespace tidemark::daemon {

// Keeps the rules and the history of a cleanup current, because a review or a cleanup can take hours. It reads the
// configuration, the daemons and their files again, and notices an edit of the plan. Errors are kConfig. Not
// thread-safe.
class RuleWatcher {
 public:
  // `settings` and `file` must outlive the result. Reads no source yet.
  static Result<RuleWatcher> create(const CleanupSettings& settings, const PlanFile& file);

  // Leaves out the sources of other clusters from now on.
  void set_cluster(const history::ClusterIdentity& cluster) { cluster_ = cluster; }
  // Updates sources(), without their rules and histories. current() does so too.
  void find_sources();
  const Sources& sources() const { return sources_; }
  // True if the user has chosen to go without a daemon.
  bool has_declined_daemons() const { return reader_.names().daemons.empty(); }

  // Makes current() fail once one of the present daemons or state files is unavailable, or once one of `namespaces`
  // that is covered now is no longer covered.
  void hold_on_to_sources(const std::vector<std::string>& namespaces);

  // Returns the rules as of at most a second ago, and at once after a change of a file. The pointer is valid until the
  // next call. Fails if a file or an answer cannot be used, or if the plan was edited.
  Result<const cleanup::Rules*> current();
  // Makes the next current() read everything again.
  void expire() { read_ms_.reset(); }

  // Returns the lines, not escaped, that tell the user which sources are used.
  std::vector<std::string> describe() const;

 private:
  using SourceKey = std::pair<std::string, std::size_t>;  // location and position

  RuleWatcher(const CleanupSettings& settings, const PlanFile& file, SourceReader reader);
  std::vector<FileStamp> file_stamps() const;
  Result<void> refresh();
  Result<void> reread_own_files();
  Result<void> check_sources(TimeMs now) const;
  Result<void> read_histories();

  const PlanFile* file_;
  ClusterSettings own_;
  SourceReader reader_;
  history::ClusterIdentity cluster_;
  inventory::Filter places_;  // the plan's namespaces
  FileStamp config_stamp_;
  Sources sources_;
  std::map<std::string, Source::Kind> held_sources_;  // by location
  std::vector<std::string> held_namespaces_;
  std::map<SourceKey, std::pair<TimeMs, cleanup::RecordedActivity>> histories_;  // with the time of their last poll
  cleanup::Rules rules_;
  // These two are from the start of the last successful refresh().
  OptionalTime read_ms_;
  std::vector<FileStamp> read_stamps_;
};

}  // namespace tidemark::daemon
