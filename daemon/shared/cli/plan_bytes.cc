#include "daemon/shared/cli/plan_bytes.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>
#include <tuple>
#include <vector>

namespace tidemark::daemon {
namespace {

// Writes `bytes` to the open `file` and gives it the owner and mode of `original`. Sets errno on failure.
bool fill_replacement(int file, std::string_view bytes, const struct stat& original) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(file, bytes.data(), bytes.size());
    if (written < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  // Only root can give a file away, but any member of the file's group can keep the group.
  std::ignore = ::fchown(file, ::geteuid() == 0 ? original.st_uid : ::geteuid(), original.st_gid);
  return ::fchmod(file, original.st_mode & ALLPERMS) == 0 && ::fsync(file) == 0;
}

}  // namespace

Result<std::string> read_plan_bytes(const std::string& path) {
  constexpr std::size_t kMaxPlanBytes = std::size_t{1} << 30;  // about two million subscriptions
  const auto failure = [&] {
    return Error{Errc::kIo, path + ": cannot be read: " + std::generic_category().message(errno)};
  };
  std::ifstream file(path, std::ios::binary);
  if (!file) return failure();
  std::string bytes;
  if (std::error_code unknown; const std::uintmax_t size = std::filesystem::file_size(path, unknown))
    bytes.reserve(size <= kMaxPlanBytes ? size : 0);
  std::vector<char> piece(std::size_t{1} << 16);
  while (file) {
    file.read(piece.data(), std::ssize(piece));
    if (file.bad()) return failure();
    const auto size = static_cast<std::size_t>(file.gcount());
    if (bytes.size() + size > kMaxPlanBytes)
      return Error{Errc::kConfig, path + ": the plan exceeds 1 GiB; write one plan per tenant with --tenant"};
    bytes.append(piece.data(), size);
  }
  return bytes;
}

Result<void> rewrite_plan_bytes(const std::string& path, const std::string& bytes) {
  const auto failure = [&](int error_number) {
    return Error{Errc::kIo, path + ": cannot be written: " + std::generic_category().message(error_number)};
  };
  std::error_code unresolved;
  const std::string target = std::filesystem::canonical(path, unresolved);
  if (unresolved) return failure(unresolved.value());
  struct stat original{};
  if (::stat(target.c_str(), &original) != 0) return failure(errno);
  std::string temporary = target + ".XXXXXX";
  const int file = ::mkstemp(temporary.data());
  if (file < 0) return failure(errno);
  const bool is_replaced =
      fill_replacement(file, bytes, original) && std::rename(temporary.c_str(), target.c_str()) == 0;
  const int error_number = errno;
  ::close(file);
  if (is_replaced) return {};
  ::unlink(temporary.c_str());
  return failure(error_number);
}

}  // namespace tidemark::daemon
