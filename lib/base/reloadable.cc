#include "base/reloadable.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/log.h"

namespace tidemark {

FileWatch::FileWatch(std::vector<std::string> paths) : paths_(std::move(paths)) { std::erase(paths_, ""); }

bool FileWatch::take_change() {
  std::vector<FileStamp> current;
  for (const std::string& path : paths_) current.push_back(stamp_of(path));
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
