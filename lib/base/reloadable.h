#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/file_stamp.h"
#include "base/result.h"

namespace tidemark {

// Notices changes to some files, including their replacement through a symbolic link. Not thread-safe.
class FileWatch {
 public:
  // Empty paths are ignored. A pipe never counts as changed.
  explicit FileWatch(std::vector<std::string> paths);

  // Returns whether a file has been written, replaced, created or deleted since the last call. Blocking.
  bool take_change();

  void log_reload() const;
  static void log_failed_reload(const Error& error);

 private:
  std::vector<std::string> paths_;
  std::vector<FileStamp> versions_;
};

// A value that comes from files, such as a token or a set of certificates, and follows their changes. Not thread-safe.
template <class T>
class Reloadable {
 public:
  // `load` reads the files at `paths`. Its errors are logged, so they must name the file and contain no secret.
  Reloadable(std::vector<std::string> paths, std::function<Result<T>()> load)
      : files_(std::move(paths)), load_(std::move(load)) {}

  // Returns the value, after loading it again if a file has changed. If that fails, as it does for a half-written file,
  // logs one warning, returns the previous value and tries again in the next call. Fails only if there is no previous
  // value. Blocking.
  Result<T> get() {
    const bool has_changed = files_.take_change();
    if (has_changed) is_current_ = false;
    if (value_ && is_current_) return *value_;
    Result<T> loaded = load_();
    is_current_ = loaded.has_value();
    if (value_ && !loaded) {
      if (has_changed) FileWatch::log_failed_reload(loaded.error());
      return *value_;
    }
    if (value_) files_.log_reload();
    if (loaded) value_ = *loaded;
    return loaded;
  }

  // Discards the value, so that get() cannot fall back to it.
  void forget() { value_.reset(); }

 private:
  FileWatch files_;
  std::function<Result<T>()> load_;
  std::optional<T> value_;
  bool is_current_ = false;  // `value_` has the files' latest content
};

}  // namespace tidemark
