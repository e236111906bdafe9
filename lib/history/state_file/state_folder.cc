#include "history/state_file/state_folder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <boost/algorithm/string/replace.hpp>
#include <boost/crc.hpp>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/url.h"

namespace tidemark::state_file {
namespace {

// Leaves space for backup suffixes within the 255-byte file name limit.
constexpr std::size_t kMaxNameLength = 160;

// Returns a checksum suffix that keeps truncated file names distinct.
std::string checksum_suffix(std::string_view name) {
  boost::crc_32_type check;
  check.process_bytes(name.data(), name.size());
  return fmt::format("~{:08x}", check.checksum());
}

}  // namespace

Result<StateFolder> StateFolder::open(const std::string& path) {
  std::error_code failed;
  std::filesystem::create_directories(path, failed);
  const int folder = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  // A full or read-only disk must not prevent startup. Each failed write reports the problem instead.
  const bool disk_full_or_read_only =
      failed == std::errc::read_only_file_system || failed == std::errc::no_space_on_device;
  if (folder < 0 && disk_full_or_read_only) return StateFolder(path, -1, false);
  if (folder < 0) {
    const auto why = failed ? failed.message() : std::generic_category().message(errno);
    return Error{Errc::kIo,
                 fmt::format("{}: cannot be used as state.path: {}; choose a writable directory", path, why)};
  }
  // Lock a file instead of the directory, because NFS does not share directory locks between hosts.
  const int lock = ::openat(folder, "lock", O_RDWR | O_CREAT | O_CLOEXEC, 0640);
  ::close(folder);
  const bool locked = lock >= 0 && ::flock(lock, LOCK_EX | LOCK_NB) == 0;
  if (lock >= 0 && !locked && errno == EWOULDBLOCK) {
    ::close(lock);
    return Error{Errc::kIo,
                 fmt::format("{}: locked by another Tidemark process; give each instance its own state.path", path)};
  }
  return StateFolder(path, lock, locked);
}

StateFolder::~StateFolder() {
  if (lock_ >= 0) ::close(lock_);
}

StateFolder::StateFolder(StateFolder&& other) noexcept
    : path_(std::move(other.path_)), lock_(std::exchange(other.lock_, -1)), locked_(other.locked_) {}

// The cluster name is percent-encoded, so that the path cannot escape the state directory.
std::string StateFolder::state_file_path_in(const std::string& folder, std::string_view cluster) {
  auto name = urls::percent_encode(cluster);
  // Encode '~' too, because it introduces the checksum suffix of a truncated name.
  boost::replace_all(name, "~", "%7E");
  if (name.starts_with('.')) name.replace(0, 1, "%2E");
  if (name.size() > kMaxNameLength) name = name.substr(0, kMaxNameLength) + checksum_suffix(cluster);
  return fmt::format("{}/{}.state", folder, name);
}

std::string StateFolder::find_other_state_file(const std::string& file) {
  namespace fs = std::filesystem;
  const fs::path own(file);
  std::error_code error;
  for (fs::directory_iterator entry(own.parent_path(), error), end; entry != end; entry.increment(error)) {
    if (entry->path().extension() == ".state" && entry->path().filename() != own.filename()) return entry->path();
  }
  return {};
}

}  // namespace tidemark::state_file
