#pragma once

#include <sys/stat.h>

#include <array>
#include <cstdint>
#include <string>

namespace tidemark {

// Changes when a file is written, replaced, created or deleted, or gets other permissions. All zero for a pipe, which
// cannot be read again, and for a file that cannot be looked up.
using FileStamp = std::array<std::int64_t, 6>;

inline FileStamp stamp_of(const std::string& path) {
  struct stat info{};
  if (::stat(path.c_str(), &info) != 0 || !(S_ISREG(info.st_mode) || S_ISDIR(info.st_mode))) return {};
  // Unlike the modification time, `cp -p` cannot preserve st_ctim.
  return {static_cast<std::int64_t>(info.st_ino),
          info.st_size,
          info.st_mtim.tv_sec,
          info.st_mtim.tv_nsec,
          info.st_ctim.tv_sec,
          info.st_ctim.tv_nsec};
}

}  // namespace tidemark
