#include "daemon/cleanup/daemon_history.h"

#include <fmt/format.h>

#include <utility>

#include "base/units.h"
#include "daemon/shared/cli/saved_state.h"
#include "history/state_file/state_file.h"

namespace tidemark::daemon {

DaemonHistory::DaemonHistory(std::string path, bool is_required, Duration poll_interval, const cleanup::Plan& plan)
    : path_(std::move(path)),
      is_required_(is_required),
      max_snapshot_age_(state_file::kMaxSaveInterval + 3 * poll_interval),
      loaded_fingerprint_(file_fingerprint()) {
  for (const auto* removal : plan.all_members()) {
    for (const auto& cursor : removal->cursors) topics_.insert(cursor.topic);
  }
}

Result<std::string> DaemonHistory::load() {
  if (path_.empty())
    return std::string("No state file of `tidemark serve` is used, so the checks rely on the brokers alone.");
  const auto fingerprint_before_read = file_fingerprint();
  history::History read;
  const auto state = load_saved_state(path_, read, [&](std::string_view topic) { return topics_.contains(topic); });
  if (state.folder_has_no_state_files && !is_required_)
    return state.outcome + ", so the daemon's history is not checked.";
  // Do not accept the previous snapshot, because only the damaged one may show that a consumer has returned.
  if (!state.loaded || state.damaged) {
    const auto problem = state.damaged ? path_ + ": the state file is damaged" : state.outcome + ". " + state.advice;
    return Error{
        Errc::kConfig,
        problem +
            ". Pass --state DIR if the daemon's history is elsewhere, or --set state.path= to continue without it."};
  }
  is_required_ = true;
  loaded_fingerprint_ = fingerprint_before_read;
  history_ = cleanup::RecordedActivity(read);
  complete_until_ms_ = state.complete_until_ms;
  if (const Result<void> recent = check_is_recent(); !recent) return recent.error();
  return std::string();
}

Result<const cleanup::RecordedActivity*> DaemonHistory::current() {
  if (file_fingerprint() != loaded_fingerprint_) {
    if (const auto loaded = load(); !loaded) return loaded.error();
  }
  if (const Result<void> recent = check_is_recent(); !recent) return recent.error();
  return &history_;
}

// A daemon that cannot write its file, for example on a full disk, may have seen a consumer return since the snapshot.
Result<void> DaemonHistory::check_is_recent() const {
  if (!complete_until_ms_) return {};
  const Duration age{SystemClock{}.now() - *complete_until_ms_};
  if (age <= max_snapshot_age_) return {};
  return Error{Errc::kConfig,
               fmt::format("{}: the daemon has not saved its history for {}, and may have seen a consumer since then. "
                           "Check that it is running and can write the file, or pass --set state.path= to continue "
                           "without the history.",
                           path_, format_duration(age))};
}

DaemonHistory::FileFingerprint DaemonHistory::file_fingerprint() const {
  namespace fs = std::filesystem;
  // Ignore file system errors. A missing file always yields the same fingerprint, which changes once the file exists.
  std::error_code ignored;
  return {fs::last_write_time(path_, ignored), fs::file_size(path_, ignored), fs::status(path_, ignored).permissions()};
}

}  // namespace tidemark::daemon
