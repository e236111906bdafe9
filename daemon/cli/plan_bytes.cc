#include "daemon/cli/plan_bytes.h"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <vector>

namespace tidemark::daemon {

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

}  // namespace tidemark::daemon
