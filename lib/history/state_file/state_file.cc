// A crash loses the polls since the last snapshot, and one of them may have seen a consumer. Subscriptions then keep
// their states and ages, but an age stays confirmed only if another source proves the gap. After a clean shutdown, a
// gap of up to 15 minutes counts as monitored.
//
// A failed write keeps both snapshots, and is retried after each poll. A file that needs a backup is never replaced
// until the backup exists. Data about consumers that the configuration no longer allows is erased from both snapshots,
// but not from backups.
#include "history/state_file/state_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "history/state_file/snapshot_file.h"

namespace tidemark::state_file {
namespace {

using Problem = LoadedState::Problem;

class FileDescriptor {
 public:
  explicit FileDescriptor(int descriptor) : descriptor_(descriptor) {}
  ~FileDescriptor() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  FileDescriptor(const FileDescriptor&) = delete;
  FileDescriptor& operator=(const FileDescriptor&) = delete;

  int get() const { return descriptor_; }
  int release() { return std::exchange(descriptor_, -1); }

 private:
  int descriptor_;
};

std::string previous_path(const std::string& path) { return path + ".previous"; }
std::string clean_marker_path(const std::string& path) { return path + ".clean"; }

int open_for_reading(const std::string& path) {
  return ::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);  // do not block if the path is a FIFO
}

bool sync_parent_directory(const std::string& path) {
  const auto folder = std::filesystem::path(path).replace_filename(".");
  const FileDescriptor opened(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return opened.get() >= 0 && ::fsync(opened.get()) == 0;
}

// Reads one snapshot, without a fallback.
LoadedState read_one_file(const std::string& path, const history::TopicFilter& wanted, std::size_t max_bytes,
                          history::Extent extent) {
  LoadedState loaded;
  const auto fail = [&](Problem problem, const Error& error) {
    loaded.problem = problem;
    loaded.error = error.at(path).text();
  };
  const FileDescriptor file(open_for_reading(path));
  if (file.get() < 0) {
    if (errno != ENOENT) fail(Problem::kUnreadable, errno_error("cannot be read"));
  } else if (Result<history::StateSnapshot> snapshot = read_snapshot(file.get(), wanted, max_bytes, extent)) {
    loaded.snapshot = std::move(*snapshot);
  } else {
    fail(snapshot.error().code() == Errc::kIo ? Problem::kUnreadable : Problem::kDamaged, snapshot.error());
  }
  return loaded;
}

// Reads the latest snapshot, or else the previous one. `has_crashed` is true if polls after the latest one may be lost.
// There is no fallback for a missing file, so that deleting it resets the history.
LoadedState read_with_fallback(const std::string& path, const history::TopicFilter& wanted, std::size_t max_bytes,
                               bool has_crashed, history::Extent extent = history::Extent::kWhole) {
  LoadedState loaded = read_one_file(path, wanted, max_bytes, extent);
  loaded.follows_crash = has_crashed;
  if (loaded.problem != Problem::kNone) {
    loaded.snapshot = read_one_file(previous_path(path), wanted, max_bytes, extent).snapshot;
    loaded.follows_crash = true;
  }
  return loaded;
}

// Returns the word for the name of a backup, or "" if the file needs none.
const char* backup_reason_for(Problem problem) {
  switch (problem) {
    case Problem::kNone:
      return "";
    case Problem::kUnreadable:
      return "unreadable";
    case Problem::kDamaged:
      return "damaged";
  }
  return "";
}

}  // namespace

LoadedState read_state_file(const std::string& path, const history::TopicFilter& wanted, history::Extent extent,
                            std::size_t max_bytes) {
  // The snapshot of a running daemon lacks its latest polls, just as after a crash.
  const bool has_shut_down = ::access(clean_marker_path(path).c_str(), F_OK) == 0;
  return read_with_fallback(path, wanted, max_bytes, /*has_crashed=*/!has_shut_down, extent);
}

// The size is used instead of a measured time, which would vary with the load on the machine.
Duration save_interval(std::size_t bytes) {
  constexpr std::size_t kMaxSmallHistoryBytes = 10'000'000;
  // A snapshot is written at roughly 100 MB per second, so this rate takes 1% of the time.
  constexpr std::size_t kBytesPerMillisecond = 1000;
  if (bytes <= kMaxSmallHistoryBytes) return Duration{0};
  const Duration interval{static_cast<std::int64_t>(bytes / kBytesPerMillisecond)};
  return std::min(interval, kMaxSaveInterval);
}

StateFile::~StateFile() { close(); }

void StateFile::close() {
  if (file_ >= 0) ::close(std::exchange(file_, -1));
}

LoadedState StateFile::load() {
  // Remove the marker before the first poll, because a crash may come before the first write.
  const bool has_shut_down = ::unlink(clean_marker_path(path()).c_str()) == 0 && sync_parent_directory(path());
  LoadedState loaded = read_with_fallback(path(), {}, options_.max_restored_bytes, /*has_crashed=*/!has_shut_down);
  if (loaded.problem != Problem::kNone) {
    backup_reason_ = backup_reason_for(loaded.problem);
    loaded.backup_path = link_or_rename_to_backup();
  } else if (loaded.snapshot && loaded.snapshot->omitted > 0) {
    backup_reason_ = "oversized";
    loaded.backup_path = link_or_rename_to_backup();
  } else if (loaded.snapshot) {
    backup_reason_.clear();
    file_ = open_for_reading(path());
  }
  return loaded;
}

// Creates a backup as a hard link, or by renaming if links are unsupported. The name contains the file's modification
// time, so backing up the same file twice creates only one backup.
std::string StateFile::link_or_rename_to_backup() {
  struct stat info{};
  if (::stat(path().c_str(), &info) != 0) {
    if (errno == ENOENT) backup_reason_.clear();
    return {};
  }
  auto stamp = format_iso8601(static_cast<TimeMs>(info.st_mtim.tv_sec) * 1000);
  std::erase_if(stamp, [](char c) { return c == ':' || c == '-'; });
  const auto prefix = fmt::format("{}.{}-{}", path(), backup_reason_, stamp);
  auto name = prefix;
  for (int other = 2; ::link(path().c_str(), name.c_str()) != 0; ++other) {
    struct stat on_disk{};
    if (errno != EEXIST) {
      if (::rename(path().c_str(), name.c_str()) != 0) return {};
      break;
    }
    if (::stat(name.c_str(), &on_disk) == 0 && on_disk.st_ino == info.st_ino) break;
    name = fmt::format("{}-{}", prefix, other);
  }
  backup_reason_.clear();
  return name;
}

// Another inode reveals a second writer, which is possible on file systems without locking.
Result<void> StateFile::check_ownership() const {
  struct stat on_disk{};
  struct stat open_file{};
  const bool exists = ::stat(path().c_str(), &on_disk) == 0;
  const bool is_open = file_ >= 0 && ::fstat(file_, &open_file) == 0;
  if (!exists || !is_open || on_disk.st_ino == open_file.st_ino) return {};
  return Error{Errc::kIo,
               "was modified by another process, so saving is suspended. "
               "Give each Tidemark instance its own state.path and restart"};
}

Result<void> StateFile::write(const history::StateSnapshot& snapshot) {
  if (auto owned = check_ownership(); !owned) return owned.error().at(path());
  ::unlink(clean_marker_path(path()).c_str());  // in case the disk was read-only during load()

  const std::string new_path = path() + ".new";
  FileDescriptor file(::open(new_path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640));
  if (file.get() < 0) return errno_error("cannot be written").at(path());
  if (auto replaced = replace_with(file.get(), new_path, snapshot); !replaced) {
    ::unlink(new_path.c_str());
    return replaced.error().at(path());
  }
  close();
  file_ = file.release();
  file_consumer_erasures_ = snapshot.history.consumer_erasures;
  if (!sync_parent_directory(path())) return errno_error("cannot be written").at(path());
  return {};
}

Result<void> StateFile::replace_with(int file, const std::string& new_path, const history::StateSnapshot& snapshot) {
  if (auto written = write_snapshot(file, snapshot, options_.max_bytes); !written) return written;
  if (::fdatasync(file) != 0) return errno_error("cannot be written");
  if (!backup_reason_.empty()) {
    backup_path_ = link_or_rename_to_backup();
    if (!backup_reason_.empty()) return errno_error("cannot be backed up, so it was not replaced");
  }
  keep_previous_snapshot(snapshot);
  if (::rename(new_path.c_str(), path().c_str()) != 0) return errno_error("cannot be written");
  return {};
}

// FILE gets a second name instead of being renamed, so that it exists at all times. Errors are ignored, because the new
// snapshot matters more than its fallback.
void StateFile::keep_previous_snapshot(const history::StateSnapshot& snapshot) const {
  const std::string previous = previous_path(path());
  if (snapshot.history.consumer_erasures != file_consumer_erasures_) {
    ::unlink(previous.c_str());
    return;
  }
  if (file_ < 0) return;  // FILE is missing or damaged
  ::unlink(previous.c_str());
  if (::link(path().c_str(), previous.c_str()) == 0) return;
  std::error_code ignored;
  std::filesystem::copy_file(path(), previous, ignored);  // some network file systems have no hard links
}

void StateFile::mark_clean_shutdown() {
  const FileDescriptor marker(::open(clean_marker_path(path()).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0640));
  if (marker.get() >= 0) sync_parent_directory(path());
}

}  // namespace tidemark::state_file
