#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "base/result.h"
#include "base/time.h"
#include "cleanup/apply/recorded_activity.h"
#include "cleanup/plan.h"

namespace tidemark::daemon {

// The cursor history that `tidemark serve` has saved for a plan's topics. It is reloaded when the state file changes,
// because a review or a cleanup can take hours. Not thread-safe.
class DaemonHistory {
 public:
  // `path` is the state file, or empty if there is none. Unless `is_required` is set, a missing file is accepted if its
  // directory has no state files at all, as on a host without the daemon. `poll_interval` is the daemon's. `plan` must
  // outlive this object.
  DaemonHistory(std::string path, bool is_required, Duration poll_interval, const cleanup::Plan& plan);

  // Reads the state file, and returns a message for the user if no history is used, or else an empty string.
  // Returns kConfig if the
  // file is unreadable, damaged or outdated.
  Result<std::string> load();

  // Returns the daemon's history, after reloading the state file if it has changed. The pointer is valid until the next
  // call. Fails like load().
  Result<const cleanup::RecordedActivity*> current();

 private:
  using FileFingerprint = std::tuple<std::filesystem::file_time_type, std::uintmax_t, std::filesystem::perms>;
  FileFingerprint file_fingerprint() const;
  Result<void> check_is_recent() const;

  std::string path_;
  bool is_required_;
  Duration max_snapshot_age_;
  OptionalTime complete_until_ms_;  // see SavedState
  std::set<std::string_view> topics_;
  FileFingerprint loaded_fingerprint_;
  cleanup::RecordedActivity history_;
};

}  // namespace tidemark::daemon
