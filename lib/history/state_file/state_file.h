#pragma once
// Saves snapshots of a cluster's history, and reads them after a restart. state/state.proto has the format.
//
//   FILE           the latest snapshot; it is only ever replaced by a complete, synced file
//   FILE.previous  the snapshot before it, which is read if FILE is damaged
//   FILE.clean     exists if the daemon has shut down, and FILE includes its last poll
//
// File operations block without a timeout.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "base/result.h"
#include "base/time.h"
#include "history/state/state_stream.h"

namespace tidemark::state_file {

// The result of reading a state file.
struct LoadedState {
  enum class Problem { kNone, kUnreadable, kDamaged };

  // Empty if the file does not exist or no snapshot could be read. If there is a problem, this is the previous
  // snapshot.
  std::optional<history::StateSnapshot> snapshot;
  // True if polls after the snapshot may be lost. Call SavedHistory::mark_crash() before you use its history.
  bool follows_crash = false;
  Problem problem = Problem::kNone;
  std::string error;        // describes the problem, and names the file
  std::string backup_path;  // where StateFile::load() has kept the file aside; empty if it has not
};

// Reads the state file at `path` without changing anything, so its daemon may be running. See read_state_stream() for
// the other arguments. Thread-safe.
LoadedState read_state_file(const std::string& path, const history::TopicFilter& wanted = {},
                            history::Extent extent = history::Extent::kWhole, std::size_t max_bytes = SIZE_MAX);

inline constexpr Duration kMaxSaveInterval = std::chrono::minutes{5};

// Returns how often a history that uses `bytes` of memory should be saved: zero, for after every poll, or up to
// kMaxSaveInterval. Thread-safe.
Duration save_interval(std::size_t bytes);

// The daemon's access to the state file of one cluster. Not thread-safe.
class StateFile {
 public:
  struct Options {
    std::string path;
    std::int64_t max_bytes = 0;                 // of the file
    std::size_t max_restored_bytes = SIZE_MAX;  // of the topics in memory
  };

  explicit StateFile(Options options) : options_(std::move(options)) {}
  ~StateFile();
  StateFile(const StateFile&) = delete;
  StateFile& operator=(const StateFile&) = delete;

  // Reads the file, and backs it up if it has a problem or a part of it does not fit in memory. Call once, before the
  // first write().
  LoadedState load();

  // Replaces the file. No earlier snapshot with erased data about consumers is kept. Returns kIo if the disk
  // fails or another process has replaced the file, and kTooLarge if it would exceed Options::max_bytes.
  Result<void> write(const history::StateSnapshot& snapshot);

  // Records that no poll follows the last write(). If this fails, the next load() reports a crash.
  void mark_clean_shutdown();

  const std::string& path() const { return options_.path; }  // thread-safe
  // Returns and clears the path of the backup made by the last write, if any.
  std::string take_backup_path() { return std::exchange(backup_path_, {}); }

 private:
  // Returns kIo if another process has replaced the file.
  Result<void> check_ownership() const;
  // Writes and syncs the empty file `file`, whose path is `new_path`, and renames it to path().
  Result<void> replace_with(int file, const std::string& new_path, const history::StateSnapshot& snapshot);
  // Updates FILE.previous before FILE is replaced by `snapshot`.
  void keep_previous_snapshot(const history::StateSnapshot& snapshot) const;
  std::string link_or_rename_to_backup();
  void close();

  Options options_;
  // Descriptor of the last intact snapshot that was read or written, or -1. It stays open to detect whether another
  // process replaces the file.
  int file_ = -1;
  std::int64_t file_consumer_erasures_ = 0;  // SavedHistory::consumer_erasures of FILE
  // If not empty, the state file must be backed up before it is replaced. The text becomes part of the backup's name.
  std::string backup_reason_ = "replaced";
  std::string backup_path_;
};

}  // namespace tidemark::state_file
