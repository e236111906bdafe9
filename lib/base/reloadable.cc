#include "base/reloadable.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include "base/log.h"

namespace tidemark {

FileWatch::FileWatch(std::vector<std::string> paths) : paths_(std::move(paths)) { std::erase(paths_, ""); }

FileWatch::Version FileWatch::read_version(const std::string& path) {
  struct stat status{};
  const bool exists = stat(path.c_str(), &status) == 0;
  if (!exists || !S_ISREG(status.st_mode)) return {};
  return {.inode = status.st_ino,
          .bytes = status.st_size,
          .modified_seconds = status.st_mtim.tv_sec,
          .modified_nanoseconds = status.st_mtim.tv_nsec,
          .changed_seconds = status.st_ctim.tv_sec,
          .changed_nanoseconds = status.st_ctim.tv_nsec};
}

bool FileWatch::take_change() {
  std::vector<Version> current;
  for (const std::string& path : paths_) current.push_back(read_version(path));
  const bool has_changed = current != versions_;
  versions_ = std::move(current);
  return has_changed;
}

void FileWatch::log_reload() const {
  log::info("reload", fmt::format("File changed; using its new content. paths={}", fmt::join(paths_, ",")));
}

void FileWatch::log_failed_reload(const Error& error) {
  log::warning("reload",
               fmt::format("Changed file is invalid; keeping its previous content. error=\"{}\"", error.text()));
}

}  // namespace tidemark
